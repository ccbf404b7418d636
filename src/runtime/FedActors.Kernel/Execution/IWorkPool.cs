namespace FedActors.Core.Execution;

/// <summary>Executes long-running work on behalf of actors.</summary>
internal interface IWorkPool
{
    /// <summary>Queues the item in FIFO order. A full pool discards this item or an older one.</summary>
    void Queue(IWorkItem item);
}
