namespace FedActors.Analyses.Fitters.Contests.States;

/// <summary>The steps of a contest, by the numbers that queries and checkpoints give them.</summary>
internal enum ContestStage
{
    Survey,
    Census,
    Edges,
    Products,
    Penalties,
    LinearRefit,
    TreeRace,
    Comparison,
    TreeRefit,
    Done,

    /// <summary>Comes before the survey.</summary>
    LabelRange,

    /// <summary>Interrupts a later stage, to count the rows of sites that have missed the census.</summary>
    Admission,

    /// <summary>Interrupts a linear stage, to evaluate its fits at another cohort.</summary>
    Handover,

    /// <summary>Comes before the census of a forecast.</summary>
    Season,

    /// <summary>Comes last in a forecast.</summary>
    Challenge,
}
