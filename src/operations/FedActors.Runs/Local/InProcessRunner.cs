namespace FedActors.Runs.Local;

/// <summary>Executes runs in real time with all sites in this process, and stores their rounds and models on disk.</summary>
internal sealed class InProcessRunner(InProcessOptions options, MessageSink messages) : Runner
{
    public override LocalRunHandle Start(RunJob job, CancellationToken cancellation = default)
    {
        cancellation.ThrowIfCancellationRequested();
        LocalJob local = LocalJob.From(job);
        ConfigSection root = local.LoadForProcess();
        if (!StudyRun.IsIn(root))
        {
            return new LocalTrainingRun(() => InProcessTraining.Load(local, root, options, messages), messages)
            {
                ProgressPath = options.ProgressPath,
            };
        }

        if (options.ProgressPath is not null && !StudyRun.TrainsModel(root))
        {
            throw new UsageException("--progress reports the scores of a training run and does not apply to an analysis run. "
                + "Use --json for machine-readable results.");
        }

        LocalStudyRun.RefuseContributions(options.MeasuresContributions);
        return new InProcessStudy(local, root, options, messages);
    }
}
