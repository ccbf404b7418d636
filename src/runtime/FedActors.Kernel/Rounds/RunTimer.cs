namespace FedActors.Core.Rounds;

/// <summary>The timers of a run.</summary>
internal enum RunTimer
{
    /// <summary>When this timer fires, the open round stops waiting for stragglers.</summary>
    Deadline,

    /// <summary>When this timer fires, unacknowledged tasks are resent.</summary>
    Resend,

    /// <summary>When this timer fires, a failed round or an unconfirmed commit is retried.</summary>
    Retry,

    /// <summary>Fires when the run's time limit expires.</summary>
    Budget,

    /// <summary>When this timer fires, members that have been silent for too long are declared lost.</summary>
    Silence,

    /// <summary>When this timer fires, members that have not reconnected within the grace period are declared lost.</summary>
    Reconnect,

    /// <summary>When this timer fires, the current stage of secure aggregation stops waiting for replies.</summary>
    Masking,

    /// <summary>
    /// When this timer fires, an asynchronous run with secure aggregation resends unacknowledged tasks and checks whether
    /// enough sites have finished.
    /// </summary>
    Training,

    /// <summary>When this timer fires, a new leader stops waiting for the last round's cohort to reconnect.</summary>
    Reconvene,

    /// <summary>When this timer fires, a region that has not been able to start a round declines the parent run's task.</summary>
    TaskAbove,

    /// <summary>When this timer fires, automatic pacing reconsiders whom the run waits for.</summary>
    Pace,

    /// <summary>When this timer fires, a round stops waiting for the answers to a follow-up query, and commits.</summary>
    FollowUp,
}
