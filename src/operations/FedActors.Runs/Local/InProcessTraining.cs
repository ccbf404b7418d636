namespace FedActors.Runs.Local;

/// <summary>Trains in real time with all sites in this process. A directory, if any, keeps the rounds and the model.</summary>
internal sealed class InProcessTraining : TrainingBackend
{
    private readonly StoredRun? _stored;
    private readonly bool _measuresContributions;

    private InProcessTraining(
        FederationOptions options, FederatedTask task, RunDirectory? directory, bool measuresContributions, MessageSink messages)
    {
        (Options, Task, Directory) = (options, task, directory);
        _measuresContributions = measuresContributions;
        _stored = directory?.Open(options, task.Shape, HasColumns(options) ? task.Card.Schema : null, messages);
    }

    public override FederationOptions Options { get; }

    public override FederatedTask Task { get; }

    /// <summary>Null if the run stores nothing.</summary>
    public RunDirectory? Directory { get; }

    public override bool IsVirtualTime => false;

    public override string? PartitionSvg => Task.ChartPartition?.Invoke().ToSvg(site => Task.SiteNames?[site]);

    public override int CommittedBefore => Directory?.CommittedRounds ?? 0;

    public override string? ModelPath => Directory?.ModelPath;

    /// <summary>Reads the run's settings and data, and opens its store.</summary>
    public static InProcessTraining Load(LocalJob job, ConfigSection root, InProcessOptions? output, MessageSink messages)
    {
        ScenarioOverrides given = job.Overrides;
        FederationOptions options = Read(job, root);
        SettingWarnings.Report(IneffectiveSettings.In(SettingPlace.Run, root, options), messages, output?.Resumes != true);
        RunDirectory? directory = output is null ? null : RunDirectory.Prepare(output, options.Name);
        job.NoteSimulatorSettings(root, messages);
        DownloadedImages.Require(options.Data, given.DataDirectory, messages);
        (options, FederatedTask task) = LoadTask(job, options, root, directory?.Earlier);
        if (task.Declining is [_, ..] declining)
        {
            // No fault names a site here, so the others can take new numbers.
            IReadOnlyList<string> lines = task.DataLines;
            task.Processes?.Dispose();
            job = job with { Overrides = given with { Sites = [.. given.Sites.ExceptBy(declining, site => site.Name)] } };
            root = job.LoadForProcess();
            (options, task) = LoadTask(job, Read(job, root), root, directory?.Earlier);
            task = task with { DataLines = lines };
        }

        task.Processes?.Output.Heard = messages.RelayTrainerOutput;
        return new InProcessTraining(options, task, directory, output?.MeasuresContributions == true, messages);
    }

    public override UnscoredRun Train(RunLog log, CancellationToken stop)
    {
        Task.Rest?.Fetch();
        ILocalJournal journal = _stored ?? (ILocalJournal)new MemoryJournal();
        IModelStore models = _stored?.Models ?? new MemoryModelStore();
        ContributionMeter? meter = _measuresContributions ? ContributionMeter.For(Options, Task, models.Find) : null;
        log.NameSite = site => Options.Rehearsed.ElementAtOrDefault(site)?.Name ?? $"site {site}";
        RunEnd end = InProcessFederation.Run(Options, Task, journal, models, log, stop, meter);
        Sha256Digest final = log.Best?.Model ?? end.Model;
        int round = log.Best?.Round.Value ?? end.CommittedRounds;
        RunSummary summary = log.Summarise(Options.Name, Options.Run, end, events: 0, Options.ThreadCount);
        ModelCard card = Task.Card with
        {
            Round = round, Partial = summary.Partial, NeedsSiteStatistics = log.NeedsSiteStatistics == true,
        };
        Directory?.PublishModel(_stored!, final, card, Task.Rest);

        // An interrupted command must end at once, and has stored its model. A program gets the model that it has so far.
        bool scores = Directory is null ? end.CommittedRounds > 0 : !stop.IsCancellationRequested;
        ModelVector? model = scores ? models.Find(final) : null;
        if (model is not null && summary.Partial is null && File.Exists(ModelPath) && Task.Sites is ProcessSites sites)
        {
            sites.RequireFile(model, ModelPath);
        }

        return new UnscoredRun(Options.Run, Task, log, end, summary, model)
        {
            Contributions = meter,
            Personal = new PersonalModels(Options.Run, end.CommittedRounds, journal.MemoryOf),
            WithholdsSiteScores = Options.Run.WithholdsLosses,
        }.WithShares(log.Sites.Fleet, site => Options.Rehearsed.ElementAtOrDefault(site)?.Name);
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
            _stored?.Dispose();
        }
    }

    private static bool HasColumns(FederationOptions options) =>
        options.Data is { IsTable: true } or { Source: DataSource.Pictures } || options.ReadsSiteData;

    private static FederationOptions Read(LocalJob job, ConfigSection root) =>
        Scenario.AddSites(job.Overrides.Reader.ReadAlone(root, job.Overrides.Installed), job.Overrides.Sites);

    private static (FederationOptions, FederatedTask) LoadTask(
        LocalJob job, FederationOptions options, ConfigSection root, EarlierStart? earlier)
    {
        options = KeepEarlierDefaults(options, earlier, job, root);
        options = options with { Threads = job.Overrides.Threads ?? options.Threads };
        var secrets = new TrainingSecrets(_ => SystemRandomness.Instance);
        return (options, Scenario.CreateTask(KeepEarlierLayout(options, earlier), job.Overrides, secrets));
    }

    /// <summary>The release that began a resumed run may have had other defaults, which the run keeps.</summary>
    private static FederationOptions KeepEarlierDefaults(
        FederationOptions options, EarlierStart? earlier, LocalJob job, ConfigSection root)
    {
        string[] kept = ListChangedDefaults(options, earlier, root);
        options = kept is [] ? options : Read(job, job.LoadForProcess(kept));
        if (earlier?.Epochs is { } epochs && epochs != options.Run.Local.Epochs && !root.HasValue("training.epochs"))
        {
            options = Read(job, job.LoadForProcess([.. kept, $"training.epochs={epochs}"]));
        }

        // Code for Flower and NVFlare has a default deadline of its own.
        return root.HasValue("run.deadline") ? options : AdaptedClients.AsBegun(options, earlier?.Configuration);
    }

    private static string[] ListChangedDefaults(FederationOptions options, EarlierStart? earlier, ConfigSection root)
    {
        if (earlier is not { Choices: [_, ..] begun })
        {
            return [];
        }

        var written = new ConfigSection(HoconDocument.ParseText(EffectiveConfiguration.Json(options), "the run"));
        return [.. begun.Except(EarlierStart.ListChoices(written)).Where(choice => !root.HasValue(choice.Path))
            .Select(choice => $"{choice.Path}={choice.Value}")];
    }

    /// <summary>A resumed run keeps the columns, the test rows and the tensors with which it began.</summary>
    private static FederationOptions KeepEarlierLayout(FederationOptions options, EarlierStart? earlier)
    {
        options = options with
        {
            Data = options.Data with { Split = earlier?.Split ?? options.Data.Split },
            Model = options.Model with { Layout = earlier?.Layout },
        };
        return earlier is null || !HasColumns(options) ? options : options with { Data = options.Data.Resume(earlier.Columns) };
    }
}
