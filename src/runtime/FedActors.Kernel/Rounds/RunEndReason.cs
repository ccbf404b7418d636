namespace FedActors.Core.Rounds;

/// <summary>Why a run ended.</summary>
internal enum RunEndReason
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

    /// <summary>The run waited for longer than its limit. What it has computed so far is a partial result.</summary>
    WaitExpired,

    /// <summary>The sites will unmask no further sum. What the run has computed so far is a partial result.</summary>
    UnmaskingsSpent,
}

internal static class RunEndReasons
{
    /// <summary>Whether the run ended before its work was done, and delivers the best result that it has, if any.</summary>
    public static bool IsCutShort(this RunEndReason reason) => reason is RunEndReason.WaitExpired or RunEndReason.UnmaskingsSpent;
}
