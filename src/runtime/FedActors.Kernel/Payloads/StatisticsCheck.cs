namespace FedActors.Core.Payloads;

/// <summary>What an automatic run knows of how the averaged statistics of batch normalisation fit its sites.</summary>
/// <param name="Due">The next round in which the sites compare those statistics with their own.</param>
internal sealed record StatisticsCheck(int Due)
{
    /// <summary>The last conclusive comparison; null until there is one.</summary>
    public StatisticsLosses? Latest { get; init; }

    /// <summary>The moving average of the logarithm of the two losses' ratio.</summary>
    public double Misfit { get; init; }

    /// <summary>The round since which the sites' own statistics are clearly better; null if they are not.</summary>
    public int? OwnSince { get; init; }

    /// <summary>The last or next round that keeps the weights and only refreshes the statistics; null if there is none.</summary>
    public int? RefreshesIn { get; init; }

    /// <summary>Null unless the run has tried to freeze the statistics.</summary>
    public FreezingTrial? Freezing { get; init; }

    [JsonIgnore]
    public bool IsFrozen => Freezing is { State: not FreezingState.Abandoned };

    /// <summary>The last comparison, if the sites' own statistics are clearly better.</summary>
    [JsonIgnore]
    public StatisticsLosses? InFavourOfOwn => OwnSince is null ? null : Latest;
}

/// <summary>One model's pooled validation loss with the averaged statistics, and with each site's own.</summary>
internal sealed record StatisticsLosses(double Averaged, double Own);

/// <param name="After">The last round before the statistics were frozen.</param>
/// <param name="Misfit">The <see cref="StatisticsCheck.Misfit"/> after that round.</param>
/// <param name="Before">The comparison of that round.</param>
internal sealed record FreezingTrial(int After, double Misfit, StatisticsLosses Before)
{
    public FreezingState State { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<FreezingState>))]
internal enum FreezingState
{
    [JsonStringEnumMemberName("trying")]
    Trying,

    [JsonStringEnumMemberName("kept")]
    Kept,

    [JsonStringEnumMemberName("abandoned")]
    Abandoned,
}
