namespace FedActors.Analyses.StudyResults;

/// <summary>A result that has not left the site.</summary>
internal sealed record SiteResult(string Run, AnalysisResult Result)
{
    /// <summary>The time at which the result was stored.</summary>
    public DateTimeOffset? Time { get; init; }
}
