namespace FedActors.Core.Rounds;

/// <summary>Why a run ended.</summary>
public enum RunEndReason
{
    /// <summary>All rounds are committed.</summary>
    RoundsDone,

    /// <summary>The target accuracy or loss was reached.</summary>
    TargetReached,

    /// <summary>The best model has not improved for the configured number of rounds (early stopping).</summary>
    NoImprovement,

    /// <summary>The run's time limit has expired.</summary>
    TimeSpent,

    /// <summary>One more round would exceed the privacy budget.</summary>
    BudgetSpent,

    /// <summary>A stop was requested.</summary>
    Stopped,

    /// <summary>Too many consecutive attempts at a round failed.</summary>
    Failed,

    /// <summary>Another aggregator has taken over with a newer epoch.</summary>
    SteppedDown,
}
