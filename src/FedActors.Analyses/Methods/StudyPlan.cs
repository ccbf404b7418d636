namespace FedActors.Analyses.Methods;

/// <summary>
/// The analyses of a run, as its file states them. It is part of the description that sites approve, and each site builds the
/// computations from its own copy. All analyses use the same rows: those that are complete in every column that one needs.
/// </summary>
internal sealed record StudyPlan(IReadOnlyList<AnalysisSpec> Analyses)
{
    /// <summary>How models are validated; null if they are not.</summary>
    public ValidationPlan? Validation { get; init; }

    /// <summary>The reference level of a category, by column. Without one it is the first level in ordinal order.</summary>
    public IReadOnlyDictionary<string, string>? References { get; init; }

    /// <summary>The levels of a category, by column, where the run states them.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Levels { get; init; }
}

/// <summary>One analysis of a run.</summary>
/// <param name="Name">Its key in <c>analyses</c>; its kind if it is the run's <c>analysis</c>.</param>
internal sealed record AnalysisSpec(string Name, string Kind, IReadOnlyDictionary<string, IReadOnlyList<string>> Settings);

/// <summary>The run's <c>validation</c> settings.</summary>
internal sealed record ValidationPlan
{
    /// <summary>How many folds each site divides its rows into; 0 for none.</summary>
    public int Folds { get; init; }

    /// <summary>The column that gives each row's fold; null to draw folds from the run's seed.</summary>
    public string? FoldColumn { get; init; }

    public bool LeaveOneSiteOut { get; init; }
}
