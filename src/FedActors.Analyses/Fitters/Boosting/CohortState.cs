namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>What one growing model knows about the sites of a study that may change them.</summary>
/// <param name="Rows">The training rows of the cohort that was counted last.</param>
/// <param name="Classes">The same by class; empty for regression.</param>
/// <param name="KnownRows">The training rows of all cohorts. It is an estimate if a join coincided with another change.</param>
internal sealed record CohortState(long Rows, long[] Classes, long KnownRows)
{
    /// <summary>Whether the present cohort has given its <see cref="CohortCensus"/>.</summary>
    public bool IsCounted { get; init; }

    /// <inheritdoc cref="CohortCensus.ScoredRows"/>
    public long ScoredRows { get; init; }

    /// <summary>The sites that have been in a cohort of these trees; null before the first change.</summary>
    public string[]? Sites { get; init; }

    /// <summary>The cohort of the last census; null before the first change.</summary>
    public string[]? CountedSites { get; init; }

    /// <summary>What has happened since the last census.</summary>
    public CohortEvents Events { get; init; }

    public bool HasAbsentSites { get; init; }

    /// <summary>The iteration that was growing at the last change; null before the first change.</summary>
    public int? ChangedAt { get; init; }

    /// <inheritdoc cref="TrainingState.IterationsMin"/>
    public int IterationsMin { get; init; }

    /// <summary>One for each output; null before the first change.</summary>
    public CohortIntercept[]? Outputs { get; init; }

    /// <summary>
    /// What the sites add to their margins, by iteration and output, with the newest last; null before the first change. A site
    /// that restarts needs the earlier ones for the gradients of the growing trees.
    /// </summary>
    public float[][]? Intercepts { get; init; }

    /// <summary>The share of each correction of the intercepts that enters the model.</summary>
    public double ModelShare { get; init; }

    /// <summary>Null unless one shift has replaced another.</summary>
    public ShiftWeights? Shift { get; init; }
}

[Flags]
internal enum CohortEvents
{
    None = 0,
    Joined = 1,

    /// <summary>No site has stayed.</summary>
    Replaced = 2,
}

/// <param name="Own">How the cohort's labels differ from those of all sites. It never enters the model.</param>
/// <param name="Exclusion">Rules out a class of which the cohort has no rows, so that the trees do not unlearn it.</param>
/// <param name="Lift">Raises a class that the model has never seen to its share of the rows. The next tree takes it over.</param>
/// <param name="IsNew">Whether the class has had such a lift.</param>
internal readonly record struct CohortIntercept(float Own, float Exclusion, float Lift, bool IsNew);

/// <summary>The factor of each output's leaves in the exported model, for the iterations of the last shift.</summary>
internal sealed record ShiftWeights(int From, float[] Weights);
