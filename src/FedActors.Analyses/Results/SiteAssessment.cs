namespace FedActors.Analyses.Results;

/// <summary>The facts behind a site's answer to "Was it worth joining?". They never leave the site.</summary>
/// <param name="Recommended">The best of this run's models for the site.</param>
internal sealed record SiteAssessment(SiteModelKind Recommended)
{
    /// <summary>Why the site has only the global model; null if it has a combined one.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the scores are from training rows. Only results of earlier releases have such scores.</summary>
    public bool IsCrossValidated { get; init; }

    /// <summary>Null if the site had no model before.</summary>
    public EarlierComparison? Earlier { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<SiteModelKind>))]
internal enum SiteModelKind
{
    [JsonStringEnumMemberName("global")]
    Global,

    [JsonStringEnumMemberName("own")]
    Own,

    [JsonStringEnumMemberName("combined")]
    Combined,

    [JsonStringEnumMemberName("personalised")]
    Personalised,
}

/// <summary>The recommended model beside the one that the site has from an earlier run.</summary>
/// <param name="Rows">The number of rows that neither model was trained on.</param>
/// <param name="ShouldSwitch">Null if the models cannot be compared.</param>
internal sealed record EarlierComparison(string Run, int Rows, bool? ShouldSwitch, IReadOnlyList<string> DriftedColumns);
