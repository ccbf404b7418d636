namespace FedActors.Core.Execution;

/// <summary>Runs long work on behalf of actors.</summary>
public interface IWorkPool
{
    /// <summary>Queues the item in FIFO order. A full pool discards this item or an older one.</summary>
    void Queue(IWorkItem item);
}
