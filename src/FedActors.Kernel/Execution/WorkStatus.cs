namespace FedActors.Core.Execution;

/// <summary>How a piece of work ended.</summary>
public enum WorkStatus
{
    /// <summary>It returned a result.</summary>
    Completed,

    /// <summary>It threw.</summary>
    Failed,

    /// <summary>It was cancelled before or while it ran.</summary>
    Cancelled,

    /// <summary>The work pool's queue was full, or the system gave it no thread, so it never ran.</summary>
    Rejected,
}
