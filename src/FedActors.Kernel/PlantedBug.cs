#if FEDACTORS_PLANTED_BUG

namespace FedActors.Core;

/// <summary>
/// Deliberate bugs, compiled only into the test build that verifies that chaos runs detect them. One is enabled at a time.
/// </summary>
internal enum PlantedBug
{
    None,

    /// <summary>The journal accepts records from a stale epoch.</summary>
    EpochNotFenced,

    /// <summary>A resumed aggregator continues from the initial model.</summary>
    ResumeForgetsModel,

    /// <summary>A round closes without a quorum once all its slots have settled.</summary>
    QuorumOnlyAtDeadline,

    /// <summary>A late update is counted although the same work has been requested again, so it is counted twice.</summary>
    LateCountsAgain,

    /// <summary>The sum of a failed attempt is carried into the next attempt.</summary>
    SumOutlivesAttempt,

    /// <summary>A standby that takes over from a failed leader keeps that leader's epoch.</summary>
    TakeOverKeepsEpoch,

    /// <summary>A new leader reads the journal without its last round.</summary>
    LeaderReadsStale,

    /// <summary>An aggregator keeps adding and answering updates after its seed node has stepped down.</summary>
    StepDownIgnored,

    /// <summary>A site does not offer a late update again after a failover has lost the sum that contained it.</summary>
    LentIsForgotten,

    /// <summary>A site gives a finished training to every run that has a task with the same round and slot.</summary>
    TrainingsKeyedWithoutRun,

    /// <summary>A seed node pauses all runs while one is paused.</summary>
    PauseHoldsAllRuns,

    /// <summary>A seed node stops all runs when one fails.</summary>
    FailureStopsAllRuns,

    /// <summary>The training queue starts one task more than it has slots.</summary>
    OneSlotTooMany,

    /// <summary>The training queue prefers the run that has trained most.</summary>
    BusiestRunFirst,

    /// <summary>A run starts although another run of its privacy population is in progress.</summary>
    PrivacyTurnsIgnored,

    /// <summary>A run counts only its own entries of the population's ledger.</summary>
    LedgerForgetsOtherRuns,
}

internal static class PlantedBugs
{
    public static PlantedBug Selected { get; set; }
}
#endif
