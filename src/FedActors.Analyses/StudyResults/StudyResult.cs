namespace FedActors.Analyses.StudyResults;

/// <summary>The result of a run of analyses. Its JSON is what the run's last record names.</summary>
internal sealed record StudyResult(Study Study, Participants Participants, IReadOnlyList<AnalysisResult> Analyses)
{
    /// <summary>Whether it is the cross-validation of a trained model. Its participants are only the held-out rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOfTraining { get; init; }
}

/// <summary>Which rows the analyses use. A count is null if the disclosure threshold or a site's policy withholds it.</summary>
/// <param name="Analysed">The complete rows of all sites.</param>
/// <param name="Incomplete">The rows that are left out because a needed value is missing.</param>
internal sealed record Participants(long Analysed, long? Incomplete)
{
    public IReadOnlyList<SiteParticipants> Sites { get; init; } = [];

    /// <summary>How many rows lack each needed column; columns that no row lacks are not listed.</summary>
    public IReadOnlyDictionary<string, long?> Missing { get; init; } = new Dictionary<string, long?>();
}

internal sealed record SiteParticipants(string Site, long? Analysed, long? Incomplete)
{
    /// <summary>Whether the site leaves out some complete rows, so that this study and an earlier one do not differ by a few.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HoldsBack { get; init; }
}
