namespace FedActors.Core.Execution;

/// <summary>How a work pool handles a new item when its queue is full.</summary>
internal enum WorkOverflow
{
    /// <summary>Discards the new item; its outcome is <see cref="WorkStatus.Rejected"/>.</summary>
    Reject,

    /// <summary>Discards the oldest waiting item in favour of the new one.</summary>
    DropOldest,
}
