namespace FedActors.Runs.Local;

/// <summary>Trains in real time with all sites in this process, and stores nothing.</summary>
internal sealed class MemoryTraining(FederationOptions options, FederatedTask task, MessageSink messages) : TrainingBackend
{
    public override FederationOptions Options => options;

    public override FederatedTask Task => task;

    public override bool IsVirtualTime => false;

    public override string? PartitionSvg => null;

    /// <summary>Reads the run's settings and data.</summary>
    public static MemoryTraining Load(LocalJob job, ConfigSection root, MessageSink messages)
    {
        ScenarioOverrides given = job.Overrides;
        FederationOptions options = Scenario.AddSites(FederationReader.ReadAlone(root, given.Installed), given.Sites);
        SettingWarnings.Report(IneffectiveSettings.In(SettingPlace.Run, root, options), messages);
        job.NoteSimulatorSettings(root, messages);
        DownloadedImages.Require(options.Data, given.DataDirectory, messages);
        var secrets = new TrainingSecrets(_ => SystemRandomness.Instance);
        return new MemoryTraining(options, Scenario.CreateTask(options, given, secrets), messages);
    }

    public override UnscoredRun Train(RunLog log, CancellationToken stop)
    {
        task.Processes?.Output.Heard = messages.RelayTrainerOutput;
        task.Rest?.Fetch();
        var journal = new MemoryJournal();
        (RunEnd end, ModelVector? model) = Train(task, journal, log, stop);
        RunSummary summary = log.Summarise(options.Name, options.Run, end, events: 0, options.ThreadCount);
        return new UnscoredRun(options.Run, task, log, end, summary, end.CommittedRounds > 0 ? model : null)
        {
            Personal = new PersonalModels(options.Run, end.CommittedRounds, journal.MemoryOf),
            WithholdsSiteScores = options.Run.WithholdsLosses,
        }.WithShares(log.Sites.Fleet, site => options.Rehearsed.ElementAtOrDefault(site)?.Name);
    }

    public override (RunEnd End, ModelVector? Model) TrainFold(FederatedTask fold, RunLog log, CancellationToken stop) =>
        Train(fold, new MemoryJournal(), log, stop);

    public override void Finish() => task.Processes?.Finish();

    public override void Dispose() => task.Processes?.Dispose();

    private (RunEnd End, ModelVector? Model) Train(FederatedTask rows, MemoryJournal journal, RunLog log, CancellationToken stop)
    {
        var models = new MemoryModelStore();
        RunEnd end = InProcessFederation.Run(options, rows, journal, models, log, stop);
        return (end, models.Find(log.Best?.Model ?? end.Model));
    }
}
