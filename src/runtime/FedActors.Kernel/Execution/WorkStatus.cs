namespace FedActors.Core.Execution;

/// <summary>How a work item ended.</summary>
internal enum WorkStatus
{
    /// <summary>The work returned a result.</summary>
    Completed,

    /// <summary>The work threw an exception.</summary>
    Failed,

    /// <summary>The work was cancelled before or while it ran.</summary>
    Cancelled,

    /// <summary>The work never ran, because the pool's queue was full or no thread could be started.</summary>
    Rejected,
}
