namespace FedActors.Core.Lifecycle;

/// <summary>The facts from a run's settings and journal that its life cycle depends on.</summary>
internal sealed record RunPlan(IReadOnlyList<RunStep> Steps)
{
    /// <summary>The sites that must all take part; empty if any sites will do.</summary>
    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>The smallest number of sites that satisfies the quorum and the masks.</summary>
    public int SitesMin { get; init; } = 1;

    /// <inheritdoc cref="ShortStart.CountFewest"/>
    public int? FewestSites { get; init; }

    public TimeSpan? WaitMax { get; init; }

    /// <inheritdoc cref="RunOptions.SetupWaitMax"/>
    public TimeSpan? SetupWaitMax { get; init; }

    /// <summary>The population whose privacy budget the run spends, or null.</summary>
    public string? Population { get; init; }

    /// <summary>Whether the run has a committed round.</summary>
    public bool HasRounds { get; init; }

    /// <summary>Whether a parent federation decides when the run ends.</summary>
    public bool FollowsParent { get; init; }

    /// <summary>Whether the last model is scored even if the run fails. This needs a host that has the sites' data.</summary>
    public bool ScoresAfterFailure { get; init; }

    public static IReadOnlyList<RunStep> OfAnalysis { get; } = [RunStep.FixCohort, RunStep.Compute];

    public static IReadOnlyList<RunStep> OfTraining(bool agreesOnColumns, bool validates, bool scores) =>
    [
        .. agreesOnColumns ? [RunStep.Describe, RunStep.SumColumns] : (RunStep[])[],
        .. validates ? [RunStep.Validate] : (RunStep[])[],
        RunStep.Train,
        .. scores ? [RunStep.Score] : (RunStep[])[],
    ];
}

/// <summary>A step of a run. A new leader begins with the first step, and each step skips the work that is stored.</summary>
internal enum RunStep
{
    Describe,
    SumColumns,
    Validate,
    Train,

    /// <summary>Scores the final model. This step follows the run's end and cannot change its outcome.</summary>
    Score,
    FixCohort,
    Compute,
}
