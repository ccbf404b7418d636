namespace FedActors.Core.Execution;

/// <summary>A unit of work in a pool. Exactly one of its methods is called, exactly once.</summary>
internal interface IWorkItem
{
    /// <summary>Runs the work on the calling thread. Never throws; a failure is reported as an outcome.</summary>
    void Execute();

    /// <summary>Abandons the work without running it, because the pool's queue overflowed or the pool was closed.</summary>
    void Discard();
}
