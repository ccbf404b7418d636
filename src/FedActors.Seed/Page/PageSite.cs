namespace FedActors.Seed.Page;

/// <summary>A site as the dashboard shows it.</summary>
/// <param name="State">The site's state, as printed by <c>fedactors members</c>.</param>
/// <param name="Since">The time at which the site connected or disconnected.</param>
/// <param name="Asked">The number of rounds in which the site was selected; null if sampling is secret.</param>
/// <param name="Counted">The number of the site's updates that were aggregated; null if sampling is secret.</param>
/// <param name="Tasks">
/// The site's recent tasks, each as round, duration in seconds and outcome (0 counted, 1 late, 2 lost, 3 declined, 4 refused).
/// </param>
/// <param name="Judged">The site's values of the chart's metric, as pairs of round and value.</param>
internal sealed record PageSite(
    int Client, string Name, string State, DateTimeOffset? Since, long? Examples, int? Asked, int? Counted, IReadOnlyList<double[]> Tasks, IReadOnlyList<double[]> Judged)
{
    public required SiteStatus Status { get; init; }

    /// <summary>The median duration of the site's recent tasks; null if it has had none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? TaskSeconds { get; init; }

    /// <summary>Whether the site had a task in the round that is not committed yet, and gave no update.</summary>
    [JsonIgnore]
    public bool HasMissedOpenRound { get; init; }

    [JsonIgnore]
    public bool IsStraggler { get; init; }

    /// <inheritdoc cref="SiteShare.SlowCause"/>
    [JsonIgnore]
    public SlowCause? SlowCause { get; init; }

    [JsonIgnore]
    public bool HasOutage { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRegion { get; init; }

    /// <inheritdoc cref="TimelineRow.IsLate"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLate { get; init; }

    /// <summary>The site's shares of the data and of the counted work. Sent to operators only.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double?[]? Shares { get; init; }

    /// <summary>
    /// The number of test rows in the site's latest evaluation, or null if the site has not disclosed that number.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? TestRows { get; init; }

    /// <inheritdoc cref="MemberRow.SilentSince"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? SilentSince { get; init; }

    /// <inheritdoc cref="MemberRow.Objection"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Objection { get; init; }
}
