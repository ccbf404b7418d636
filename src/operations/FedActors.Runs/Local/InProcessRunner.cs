namespace FedActors.Runs.Local;

/// <summary>Executes runs in real time with all sites in this process.</summary>
/// <param name="output">Where a run keeps its rounds and models; null to store nothing.</param>
internal sealed class InProcessRunner(LocalKinds kinds, InProcessOptions? output, MessageSink messages) : Runner
{
    public override LocalRunHandle Start(RunJob job, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        LocalJob local = LocalJob.From(job);
        ConfigSection root = local.LoadForProcess();
        return kinds.Find(root).StartInProcess(local, root, output, messages);
    }
}
