namespace FedActors.Core.Rounds;

/// <summary>The timers of a run.</summary>
public enum RunTimer
{
    /// <summary>The open round stops waiting for stragglers.</summary>
    Deadline,

    /// <summary>Unacknowledged tasks are resent.</summary>
    Resend,

    /// <summary>A failed round or an unconfirmed commit is retried.</summary>
    Retry,

    /// <summary>The run's time limit has expired.</summary>
    Budget,

    /// <summary>Members that have been silent for too long are declared lost.</summary>
    Silence,

    /// <summary>Members that have not reconnected within the grace period are declared lost.</summary>
    Reconnect,

    /// <summary>The current stage of secure aggregation stops waiting for replies.</summary>
    Masking,

    /// <summary>
    /// An asynchronous run with secure aggregation resends unacknowledged tasks and checks whether enough sites have finished.
    /// </summary>
    Training,

    /// <summary>After a failover, the run stops waiting for the last round's cohort.</summary>
    Reconvene,

    /// <summary>A region declines the parent run's task if it has not yet been able to start a round for that task.</summary>
    TaskAbove,
}
