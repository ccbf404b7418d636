namespace FedActors.Cli.Live;

/// <summary>Trains a scenario file's run on real processes, and scores its model on the scenario's test examples.</summary>
/// <param name="output">The directory for the logs, the model and the measured scenario.</param>
/// <param name="port">The seed node's port; null for any free port.</param>
internal sealed class LiveTraining(
    Scenario scenario, string path, ScenarioOverrides overrides, string output, int? port, Func<LivePlan, LiveRun> prepare)
    : TrainingBackend
{
    public const string ModelName = "model.safetensors", MeasuredName = "measured.conf";

    private readonly string[] _sites =
        [.. Enumerable.Range(0, scenario.Task.Centres).Select(site => scenario.NameOf(site) ?? $"site-{site}")];

    // The seed node exports the metrics.
    public override FederationOptions Options { get; } = scenario.Options with { Run = scenario.Run, Export = new() };

    public override FederatedTask Task => scenario.Federated;

    public override bool IsVirtualTime => false;

    public override string? PartitionSvg => scenario.PartitionSvg;

    public override IEnumerable<string> FleetLines => scenario.FleetLines;

    public override IReadOnlyList<FleetSite> Fleet => scenario.Cluster.Fleet.Sites;

    public override string ModelPath => Path.Combine(output, ModelName);

    public override UnscoredRun Train(RunLog log, CancellationToken stop)
    {
        // The person who plays the file holds the data of all its sites, and the seed node too.
        string[] siteSettings = [.. RunSettings(), "node.policy.permissions+=unmasked-updates"];
        var plan = new LivePlan(scenario.Cluster, _sites) { SeedSettings = SeedSettings(), SiteSettings = siteSettings };
        using var federation = new TemporaryFederation("live", output, TemporaryFederation.Include(path), _sites, port);
        LocalFederation local = federation.Local;
        if (scenario.Options.Model is { IsKnownToSites: true, From: null })
        {
            string first = Path.Combine(local.Root, ModelName);
            ModelFirstCommand.Write(local.NodeFileOf(_sites[0]), [.. plan.NodeSettings(0, default)], first);
            plan = plan with { SeedSettings = [.. plan.SeedSettings, $"model.from={HoconText.Quoted(first)}"] };
        }

        string? stuck = prepare(plan).Play(federation, Save, stop);
        string place = Path.Combine(local.KitOf(LocalFederation.SeedName), "store");
        using FederationStore store = StoreFactory.Open(Arguments.Options.Store($"sqlite:{place}"), new StoreOptions());
        return Result(store, log, stuck);
    }

    public override (RunEnd End, ModelVector? Model) TrainFold(FederatedTask fold, RunLog log, CancellationToken stop) =>
        throw new InvariantBrokenException("A live plan has accepted cross-validation.");

    private string[] SeedSettings()
    {
        FederationOptions options = scenario.Options;
        string[] run =
            [.. RunSettings(), $"name={HoconText.Quoted(scenario.Name)}", $"run.members-min={scenario.Run.MembersMin}"];
        if (!options.Model.IsOfProcess || options.Model.IsKnownToSites)
        {
            return run;
        }

        // A seed node loads no data for a TorchSharp network, so it is told their shape.
        ExampleSet examples = ExampleSources.Require(options, overrides.DataDirectory).Train[0];
        return
        [
            .. run, .. ListDeclinedDefaults(options), "data.source=declared", "partition=null",
            $"data.declared.classes={examples.ClassCount}",
            examples.Picture is { } picture ? $"data.declared.picture=[{InvariantText.Join(',', picture.ToArray())}]"
                : $"data.declared.features={examples.FeatureCount}",
        ];
    }

    /// <summary>Declared data have defaults that the scenario's own data may not have.</summary>
    private static IEnumerable<string> ListDeclinedDefaults(FederationOptions options) =>
    [
        .. options.IsAutomatic ? (string[])[] : ["training.automatic=false"],
        .. options.Run.AutomaticCompression ? (string[])[] : ["compression.automatic=false"],
        .. options.Run.Encryption is null ? ["aggregation.encryption=none"] : (string[])[],
    ];

    private string[] RunSettings() =>
    [
        .. Scenario.SettingsOf(overrides), $"data.centres={_sites.Length}",
        .. overrides.DataDirectory is { } directory ? [DataSetting(directory)] : (string[])[],
    ];

    private string DataSetting(string directory) => scenario.Options.Data.Source switch
    {
        DataSource.Idx => $"data.idx.directory={HoconText.Quoted(Path.GetFullPath(directory))}",
        DataSource.Csv => $"data.csv.file={HoconText.Quoted(Path.GetFullPath(scenario.Options.Data.Csv.PathIn(directory)))}",
        _ => throw new UsageException("with --live, --data applies only to IDX and CSV files. Name the data in the scenario."),
    };

    private void Save(ClusterConnection connection, RunStatus run)
    {
        string model = Path.Combine(output, ModelName), measured = Path.Combine(output, MeasuredName);
        bool isMeasured = run.Committed > 0 && scenario.Run.Privacy?.Mechanism != PrivacyMechanism.Central;

        // An earlier file that this run replaces must stay until then, because the new one gets its access.
        if (run.Committed == 0)
        {
            LiveOutput.SetModelAside(output);
        }

        if (!isMeasured)
        {
            File.Delete(measured);
        }

        if (run.Committed > 0)
        {
            string tensors = connection.Ask(
                async client => await client.DownloadBesideAsync(await client.ModelAsync(run.RunId), model, default));
            try
            {
                scenario.Federated.Card.CopyTo(tensors, model);
            }
            finally
            {
                DurableFile.Discard(tensors);
            }
        }

        if (isMeasured)
        {
            ResultFiles.Write(measured, connection.Ask(client => client.ScenarioAsync(run.RunId)).Settings);
        }
    }

    private UnscoredRun Result(FederationStore store, RunLog log, string? stuck)
    {
        IReadOnlyList<RoundRecord> records = store.OpenJournal(new SeedIncarnation("reader", Guid.Empty)).Read(scenario.Name);
        FleetEstimate fleet = store.Steering.FleetOf(scenario.Name) ?? new();
        var history = new ClusterHistory(records, fleet, StoredTimeline.Read(store, scenario.Name).Timeline);
        history.Replay(log);
        LifecycleState.Ended? ended = store.Records.Find(scenario.Name)?.End;
        var end = new RunEnd(
            ended?.Reason ?? RunEndReason.Failed, records.Count, records is [.., var last] ? last.NextModel : default,
            stuck ?? ended?.Detail ?? "");
        RunSummary summary = history.Complete(log.Summarise(scenario.Name, scenario.Run, end, events: 0, scenario.Threads));
        ModelVector? model = store.Blobs.Find(log.Best?.Model ?? end.Model) is { } file
            ? new WeightsFile(file).Read(scenario.Federated.Shape) : null;
        return new UnscoredRun(scenario.Run, scenario.Federated, log, end, summary, model)
            .WithShares(fleet, site => _sites[site]);
    }
}
