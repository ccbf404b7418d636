namespace FedActors.Core.Rounds;

/// <summary>Why a run ended.</summary>
public enum RunEndReason
{
    /// <summary>All rounds are committed.</summary>
    RoundsDone,

    /// <summary>The target accuracy or loss was reached.</summary>
    TargetReached,

    /// <summary>The best model has not improved for the number of rounds set by the run's patience.</summary>
    NoImprovement,

    /// <summary>The time budget is spent.</summary>
    TimeSpent,

    /// <summary>One more round would exceed the privacy budget.</summary>
    BudgetSpent,

    /// <summary>A stop was requested.</summary>
    Stopped,

    /// <summary>Too many consecutive attempts at a round failed.</summary>
    Failed,

    /// <summary>Another aggregator holds a newer epoch.</summary>
    SteppedDown,
}
