#if FEDACTORS_PLANTED_BUG

namespace FedActors.Core;

/// <summary>
/// Deliberate bugs, used to verify that chaos tests detect them. They are compiled only into a special test build, and only one
/// is enabled at a time.
/// </summary>
internal enum PlantedBug
{
    None,

    /// <summary>The journal accepts records from a stale epoch.</summary>
    EpochNotFenced,

    /// <summary>A resumed aggregator continues from the initial model.</summary>
    ResumeForgetsModel,

    /// <summary>A round closes without a quorum once every selected client has finished or dropped out.</summary>
    QuorumOnlyAtDeadline,

    /// <summary>A late update is counted although the same work has been requested again, so it is counted twice.</summary>
    LateCountsAgain,

    /// <summary>The sum from a failed attempt at a round is carried into the next attempt.</summary>
    SumOutlivesAttempt,

    /// <summary>A standby that takes over from a failed leader keeps that leader's epoch.</summary>
    TakeOverKeepsEpoch,

    /// <summary>A new leader overlooks the last committed round when it reads the journal.</summary>
    LeaderReadsStale,

    /// <summary>An aggregator keeps adding and answering updates after its seed node has stepped down.</summary>
    StepDownIgnored,

    /// <summary>A site does not resend a late update after the sum that contained it is lost in a failover.</summary>
    LentIsForgotten,

    /// <summary>A site reuses one training result for every run that has a task with the same round and slot.</summary>
    TrainingsKeyedWithoutRun,

    /// <summary>A seed node pauses all runs while any one run is paused.</summary>
    PauseHoldsAllRuns,

    /// <summary>A seed node stops all runs when any one run fails.</summary>
    FailureStopsAllRuns,

    /// <summary>The training queue starts one more task than it has slots.</summary>
    OneSlotTooMany,

    /// <summary>The training queue prefers the run that has used the most training time.</summary>
    BusiestRunFirst,

    /// <summary>A run starts although another run that shares its privacy budget is in progress.</summary>
    PrivacyTurnsIgnored,

    /// <summary>A run ignores other runs' entries in the population's privacy ledger.</summary>
    LedgerForgetsOtherRuns,

    /// <summary>The scheduler forgets its other time-outs when one has passed.</summary>
    TimerNotRestarted,

    /// <summary>A run keeps waiting although the sites that it needs have declined.</summary>
    LostSitesAwaited,

    /// <summary>A run counts disconnected sites as lost.</summary>
    OutageCountsAsLoss,

    /// <summary>A waiting run keeps the place of the queued runs.</summary>
    WaitingRunBlocksQueue,

    /// <summary>A new leader starts a failed run again.</summary>
    FailedRunRestarts,

    /// <summary>The scheduler gives out one more place than it has.</summary>
    OnePlaceTooMany,

    /// <summary>The scheduler prefers the run that was submitted last.</summary>
    NewestRunFirst,

    /// <summary>A run gets the default address although another run has it.</summary>
    DefaultAddressShared,

    /// <summary>A new leader counts the sites that declined a run under the previous leader.</summary>
    ExclusionsForgotten,

    /// <summary>A withdrawn approval still covers the narrower versions of its project.</summary>
    WithdrawalSparesNarrowerVersions,

    /// <summary>A site answers on the day after a project's last day.</summary>
    ProjectEndsADayLate,

    /// <summary>A trusted researcher's code still runs after the steward has withdrawn its digest.</summary>
    TrustOverrulesWithdrawal,

    /// <summary>A site trusts another key that has a trusted researcher's name.</summary>
    TrustGoesByName,

    /// <summary>A run whose site hangs has the same claim to a privacy budget as a run that enough sites have accepted.</summary>
    HungRunKeepsBudget,

    /// <summary>A site performs the steps of a run that still awaits its approval.</summary>
    ApprovalNotAwaited,

    /// <summary>A site stays in a sub-run after the leader has moved on.</summary>
    StepNeverSuperseded,

    /// <summary>A repeated answer to a follow-up is added again.</summary>
    FollowUpCountsTwice,

    /// <summary>The answer to an earlier follow-up is added to the current one.</summary>
    LateFollowUpCounts,

    /// <summary>A follow-up has no time-out.</summary>
    FollowUpWaitsForEver,

    /// <summary>A site masks a repeated follow-up again.</summary>
    FollowUpMaskedTwice,

    /// <summary>A site answers the follow-ups of a task that a newer one has replaced.</summary>
    FollowUpOfOlderTask,

    /// <summary>A sum that wrapped in its narrow ring is committed.</summary>
    WrappedSumCommitted,

    /// <summary>The repetition of a wrapped sum is unmasked although a site has dropped out.</summary>
    RepetitionLosesSites,

    /// <summary>An automatic run does not protect what a departed site has taught.</summary>
    DepartedSiteForgotten,

    /// <summary>After a site has joined or caught up, any model replaces the best one.</summary>
    BestModelLost,
}

internal static class PlantedBugs
{
    public static PlantedBug Selected { get; set; }
}
#endif
