#if FEDACTORS_PLANTED_BUG

namespace FedActors.Core;

/// <summary>Bugs that exist only in the test build which shows that chaos runs find them; one at a time is selected.</summary>
internal enum PlantedBug
{
    None,

    /// <summary>The journal takes records of an epoch that no longer leads.</summary>
    EpochNotFenced,

    /// <summary>An aggregator that resumes goes on from the first model.</summary>
    ResumeForgetsModel,

    /// <summary>A round all of whose slots have settled closes without its quorum.</summary>
    QuorumOnlyAtDeadline,

    /// <summary>A late update counts although the same work is asked for again, and counts again then.</summary>
    LateCountsAgain,

    /// <summary>The sum of a failed attempt goes on into the next one.</summary>
    SumOutlivesAttempt,

    /// <summary>A standby that takes over from a leader that is gone keeps its epoch.</summary>
    TakeOverKeepsEpoch,

    /// <summary>A new leader reads the journal without its last round.</summary>
    LeaderReadsStale,

    /// <summary>An aggregator whose seed leads no more folds and answers on.</summary>
    StepDownIgnored,

    /// <summary>A centre does not offer a late update again whose sum was lost with its leader.</summary>
    LentIsForgotten,

    /// <summary>A site gives a finished training to every run that has a task with the same round and slot.</summary>
    TrainingsKeyedWithoutRun,

    /// <summary>A seed pauses all runs while one is paused.</summary>
    PauseHoldsAllRuns,

    /// <summary>A seed stops all runs when one fails.</summary>
    FailureStopsAllRuns,

    /// <summary>The training queue starts one task more than it has slots.</summary>
    OneSlotTooMany,

    /// <summary>The training queue prefers the run that has trained most.</summary>
    BusiestRunFirst,

    /// <summary>A run begins although another run of its privacy population is under way.</summary>
    PrivacyTurnsIgnored,

    /// <summary>A run counts only its own entries of the population's ledger.</summary>
    LedgerForgetsOtherRuns,
}

internal static class PlantedBugs
{
    public static PlantedBug Selected { get; set; }
}
#endif
