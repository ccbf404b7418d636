namespace FedActors.Runs.Local;

/// <summary>Trains in real time with all sites in this process, and keeps the rounds and the model in a directory.</summary>
internal sealed class InProcessTraining : TrainingBackend
{
    private readonly StoredRun _stored;
    private readonly bool _measuresContributions;

    private InProcessTraining(
        FederationOptions options, FederatedTask task, RunDirectory directory, bool measuresContributions, MessageSink messages)
    {
        (Options, Task, Directory) = (options, task, directory);
        _measuresContributions = measuresContributions;
        _stored = directory.Open(options, task.Shape, options.Data.IsTable ? task.Card.Schema : null, messages);
    }

    public override FederationOptions Options { get; }

    public override FederatedTask Task { get; }

    public RunDirectory Directory { get; }

    public override bool IsVirtualTime => false;

    public override string? PartitionSvg => Task.Picture?.ToSvg(site => Task.Table?.Examples.Names?[site]);

    public override int CommittedBefore => Directory.CommittedRounds;

    public override string ModelPath => Directory.ModelPath;

    /// <summary>Reads the run's settings and data, and opens its store.</summary>
    public static InProcessTraining Load(LocalJob job, ConfigSection root, InProcessOptions output, MessageSink messages)
    {
        FederationOptions options = SettingWarnings.Read(SettingPlace.Run, root, messages);
        RunDirectory directory = RunDirectory.Prepare(output, options.Name);
        options = KeepEarlierDefaults(options, directory.Earlier, job, root);
        options = options with { Threads = job.Overrides.Threads ?? options.Threads };
        job.NoteSimulatorSettings(root, messages);
        DownloadedImages.Require(options.Data, job.Overrides.DataDirectory, messages);
        FederatedTask task =
            FederatedTaskFactory.Create(KeepEarlierLayout(options, directory.Earlier), job.Overrides.DataDirectory);
        task.Processes?.Output.Heard = messages.RelayTrainerOutput;
        return new InProcessTraining(options, task, directory, output.MeasuresContributions, messages);
    }

    public override UnscoredRun Train(RunLog log, CancellationToken stop)
    {
        Task.Rest?.Fetch();
        ContributionMeter? meter = _measuresContributions ? ContributionMeter.For(Options, Task, _stored.Models.Find) : null;
        RunEnd end = InProcessFederation.Run(Options, Task, _stored, _stored.Models, log, stop, meter);
        Sha256Digest final = log.Best?.Model ?? end.Model;
        int round = log.Best?.Round.Value ?? end.CommittedRounds;
        RunSummary summary = log.Summarise(Options.Name, Options.Run, end, events: 0, Options.ThreadCount);
        Directory.PublishModel(_stored, final, Task.Card with { Round = round, Partial = summary.Partial }, Task.Rest);
        ModelVector? model = stop.IsCancellationRequested ? null : _stored.Models.Find(final);
        return new UnscoredRun(Options.Run, Task, log, end, summary, model)
        {
            Contributions = meter,
            Personal = new PersonalModels(Options.Run, end.CommittedRounds, _stored.MemoryOf),
            WithholdsSiteScores = Options.Run.WithholdsLosses,
        }.WithShares(log.Sites.Fleet);
    }

    public override (RunEnd End, ModelVector? Model) TrainFold(FederatedTask fold, RunLog log, CancellationToken stop)
    {
        var models = new MemoryModelStore();
        RunEnd end = InProcessFederation.Run(Options, fold, new MemoryJournal(), models, log, stop);
        return (end, models.Find(log.Best?.Model ?? end.Model));
    }

    public override void Finish() => Task.Processes?.Finish();

    public override void Dispose()
    {
        using (Task.Processes)
        {
            _stored.Dispose();
        }
    }

    /// <summary>The release that began a resumed run may have had other defaults, which the run keeps.</summary>
    private static FederationOptions KeepEarlierDefaults(
        FederationOptions options, EarlierStart? earlier, LocalJob job, ConfigSection root)
    {
        if (earlier?.Epochs is { } epochs && epochs != options.Run.Local.Epochs && !root.HasValue("training.epochs"))
        {
            options = FederationReader.ReadAlone(job.LoadForProcess($"training.epochs={epochs}"));
        }

        // Code for Flower and NVFlare has a default deadline of its own.
        return root.HasValue("run.deadline") ? options : AdaptedClients.AsBegun(options, earlier?.Configuration);
    }

    /// <summary>A resumed run keeps the columns, the test rows and the tensors with which it began.</summary>
    private static FederationOptions KeepEarlierLayout(FederationOptions options, EarlierStart? earlier)
    {
        DataOptions data = options.Data with { Split = earlier?.Split ?? options.Data.Split };
        if (earlier is not null && data.IsTable)
        {
            data = data with { AgreedSchema = earlier.Columns ?? data.AgreedSchema, Csv = data.Csv with { KeepsOrder = true } };
        }

        return options with { Data = data, Model = options.Model with { Layout = earlier?.Layout } };
    }
}
