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

    /// <summary>The run's time budget is spent.</summary>
    Budget,

    /// <summary>Members that have been silent for too long are declared lost.</summary>
    Silence,

    /// <summary>Members that have not reconnected within the grace period are declared lost.</summary>
    Reconnect,

    /// <summary>The current stage of secure aggregation stops waiting for replies.</summary>
    Masking,

    /// <summary>A masked asynchronous run resends unacknowledged tasks and checks whether enough sites have finished.</summary>
    Training,

    /// <summary>After a failover, the run stops waiting for the last round's cohort.</summary>
    Reconvene,

    /// <summary>A region reports that it has not yet started the parent run's task.</summary>
    TaskAbove,
}
