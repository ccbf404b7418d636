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
}
