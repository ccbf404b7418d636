namespace FedActors.Analyses.Methods;

/// <summary>
/// The analyses that a run file specifies. The plan is part of the description that sites approve, and each site builds the
/// computations from its own copy. All analyses use the same rows: the rows that are complete in every column that any analysis
/// needs.
/// </summary>
internal sealed record StudyPlan(IReadOnlyList<AnalysisSpec> Analyses)
{
    /// <summary>The validation settings, or null if models are not validated.</summary>
    public ValidationPlan? Validation { get; init; }

    /// <summary>The reference level of each category, by column. The default is the first level in ordinal order.</summary>
    public IReadOnlyDictionary<string, string>? References { get; init; }

    /// <summary>The levels that the run file declares, by column.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Levels { get; init; }
}

/// <summary>One analysis of a run.</summary>
/// <param name="Name">The analysis's key in <c>analyses</c>, or its kind if it is the run's single <c>analysis</c>.</param>
internal sealed record AnalysisSpec(string Name, string Kind, IReadOnlyDictionary<string, IReadOnlyList<string>> Settings);

/// <summary>The run's <c>validation</c> settings.</summary>
internal sealed record ValidationPlan
{
    /// <summary>The number of folds that each site divides its rows into, or 0 for none.</summary>
    public int Folds { get; init; }

    /// <summary>The column that gives each row's fold, or null to draw folds from the run's random seed.</summary>
    public string? FoldColumn { get; init; }

    public bool LeaveOneSiteOut { get; init; }
}
