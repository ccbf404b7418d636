namespace FedActors.Runs.Local;

/// <summary>Executes runs in real time with all sites in this process, and stores nothing.</summary>
internal sealed class MemoryRunner(MessageSink messages) : Runner
{
    public override LocalRunHandle Start(RunJob job, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        LocalJob local = LocalJob.From(job);
        ConfigSection root = local.LoadForProcess();
        if (StudyRun.IsIn(root))
        {
            return new MemoryStudy(local, root, messages);
        }

        return new LocalTrainingRun(() => MemoryTraining.Load(local, root, messages), messages) { NameSite = local.NameSite };
    }
}
