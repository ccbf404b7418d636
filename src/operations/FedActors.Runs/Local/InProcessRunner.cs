namespace FedActors.Runs.Local;

/// <summary>Executes runs in real time with all sites in this process.</summary>
/// <param name="output">Where a run keeps its rounds and models; null to store nothing.</param>
internal sealed class InProcessRunner(InProcessOptions? output, MessageSink messages) : Runner
{
    public override LocalRunHandle Start(RunJob job, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        LocalJob local = LocalJob.From(job);
        ConfigSection root = local.LoadForProcess();
        if (!StudyRun.IsIn(root))
        {
            return new LocalTrainingRun(() => InProcessTraining.Load(local, root, output, messages), messages)
            {
                ProgressPath = output?.ProgressPath, NameSite = local.NameSite,
            };
        }

        if (output?.ProgressPath is not null && !StudyRun.TrainsModel(root))
        {
            throw new UsageException("--progress reports the scores of a training run and does not apply to an analysis run. "
                + "Use --json for machine-readable results.");
        }

        LocalStudyRun.RefuseContributions(output?.MeasuresContributions == true);
        return new InProcessStudy(local, root, output, messages);
    }
}
