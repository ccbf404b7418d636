using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Simulation.Scenarios;

/// <summary>A scenario file with everything it needs, read and checked.</summary>
internal sealed class Scenario
{
    private Scenario(FederationOptions options, ClusterOptions cluster, FederatedTask task)
    {
        Options = options;
        Cluster = cluster;
        Federated = task;
        Task = new ClusterTask
        {
            Centres = task.Centres,
            ExamplesOf = task.ExamplesOf,
            ExpectedExamplesOf = task.ExpectedExamplesOf,
            TrainerOf = task.TrainerOf,
            MisledTrainerOf = options.DrawsUpdates ? null : task.MisledTrainerOf,
            InitialModel = task.InitialModel,
            Strategy = task.Strategy,
            Strategies = options.Strategy.Catalogue,
            Evaluator = task.Evaluator,
            IsSynthetic = options.DrawsUpdates,
            Configuration = options.Configuration,
        };
        PartitionSvg = task.Picture?.ToSvg();
        DataLines = task.DataLines;
    }

    public string Name => Options.Name;

    public int Threads => Cluster.Threads;

    /// <summary>Who holds what, as SVG; null where the scenario has no data.</summary>
    public string? PartitionSvg { get; }

    /// <summary>What was read from a table, in a few lines; none where there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; }

    public FederationOptions Options { get; }

    public ClusterOptions Cluster { get; }

    public ClusterTask Task { get; }

    internal FederatedTask Federated { get; }

    public RunOptions Run => Cluster.Run;

    /// <summary>When the run starts; zero for the scenario's own.</summary>
    public TimeSpan StartsAt { get; private init; }

    /// <summary>The runs beside the scenario's own, in the order of their starts; each is the scenario of that run alone.</summary>
    public IReadOnlyList<Scenario> Concurrent { get; private init; } = [];

    public IReadOnlyList<Scenario> Runs => field ??= [this, .. Concurrent];

    /// <summary>Each task has a stream of its own, so that neither threads nor the order of training change a bit. Protects nothing.</summary>
    private static TrainingSecrets Seeded { get; } = new(
        task => new SeededSecrets(task.RunSeed, task.Round.Value, task.Client.Value));

    /// <summary>Reads a scenario's file, applies the overrides, loads its data.</summary>
    /// <param name="like">Another scenario, whose data serve where both say the same of data and model; null for none.</param>
    /// <exception cref="HoconException">A setting is wrong or unknown.</exception>
    /// <exception cref="Core.MalformedInputException">The data is missing or damaged.</exception>
    public static Scenario Load(string path, ScenarioOverrides overrides, Scenario? like = null)
    {
        IReadOnlyList<ScenarioRunOptions> runs = ReadRuns(path, overrides);
        Scenario Create(int index, params IReadOnlyList<Scenario> concurrent)
        {
            FederationOptions options = runs[index].Options;
            FederatedTask task = like?.Runs.ElementAtOrDefault(index) is { } same && DataOf(options) == DataOf(same.Options)
                ? same.Federated.WithStrategyOf(options)
                : FederatedTaskFactory.Create(options, overrides.DataDirectory, Seeded);
            return new Scenario(options, runs[index].Cluster, task) { StartsAt = runs[index].StartsAt, Concurrent = concurrent };
        }

        return Create(0, [.. Enumerable.Range(1, runs.Count - 1).Select(index => Create(index))]);
    }

    /// <summary>The same world with other examples.</summary>
    public Scenario With(FederatedTask task) => new(Options, Cluster, task);

    /// <summary>All that decides examples, model and measure, as text.</summary>
    private static string DataOf(FederationOptions options)
    {
        HoconObject settings = HoconDocument.ParseText(EffectiveConfiguration.Json(options), "(effective configuration)");
        return string.Join('\n', ((string[])["seed", "threads", "model", "data", "partition", "training.synthetic", "run.examples-max"])
            .Select(path => settings.TryFind(path, out HoconValue? value) ? value.ToString() : ""));
    }

    /// <summary>Reads and checks the settings without loading any data; gives those of the scenario's own run.</summary>
    public static (FederationOptions Options, ClusterOptions Cluster) ReadOptions(string path, ScenarioOverrides overrides)
    {
        ScenarioRunOptions own = ReadRuns(path, overrides)[0];
        return (own.Options, own.Cluster);
    }

    /// <summary>The settings of all runs, in the order of their starts.</summary>
    public static IReadOnlyList<ScenarioRunOptions> ReadRuns(string path, ScenarioOverrides overrides)
    {
        ScenarioRunOptions own = Read(path, ConfigurationLoader.Load(path, SettingsOf(overrides)), TimeSpan.Zero);
        ScenarioRunOptions[] concurrent = [.. own.Root.SectionList("concurrent.runs").Zip(own.Cluster.ScriptedRuns)
            .Select(run => Read(path, ScriptedRun.Configuration(own.Root, run.First), run.Second.At)).OrderBy(run => run.StartsAt)];
        int sites = own.Options.Data.Centres;
        return concurrent.FirstOrDefault(run => run.Options.Data.Centres != sites) is { } other
            ? throw other.Root.Error(
                "data.centres", $"found {other.Options.Data.Centres} in run {other.Options.Name}; all runs have the same {sites} sites. "
                    + "Use run.cohort to ask fewer.")
            : [own, .. concurrent];
    }

    /// <summary>What the file and the overrides set without effect in that place, for all the runs that have it.</summary>
    /// <exception cref="HoconException">A setting is wrong, unknown, or refused there.</exception>
    public static IneffectiveSetting[] Ineffective(string path, ScenarioOverrides overrides, SettingPlace place = SettingPlace.Simulate)
    {
        SettingFile? world = place == SettingPlace.Simulate ? ScenarioSettings.Reference : null;
        (ConfigSection Root, IneffectiveSetting[] Found)[] runs =
            [.. ReadRuns(path, overrides).Select(run => (run.Root, IneffectiveSettings.In(place, run.Root, run.Options, world)))];
        return
        [
            .. runs.SelectMany(run => run.Found).DistinctBy(setting => (setting.Path, setting.Origin)).Where(setting => runs.All(
                run => run.Root.OriginOf(setting.Path) != setting.Origin || run.Found.Any(found => found.Path == setting.Path))),
        ];
    }

    private static ScenarioRunOptions Read(string path, ConfigSection root, TimeSpan startsAt)
    {
        FederationOptions options = FederationReader.Read(root);
        StudyRun.RequireTraining(root, options);
        ClusterOptions cluster = ScenarioReader.Read(root, options, Path.GetDirectoryName(Path.GetFullPath(path)) ?? ".");
        HostSettings.RejectUnknown(root);
        return new ScenarioRunOptions(root, options, cluster with { Run = cluster.Run.Validated() }, startsAt);
    }

    /// <summary>The overrides as <c>path=value</c>.</summary>
    public static List<string> SettingsOf(ScenarioOverrides overrides)
    {
        (string Name, string Value)[] own = [("seed", $"{overrides.Seed}"), ("run.rounds", $"{overrides.Rounds}"), ("threads", $"{overrides.Threads}")];
        return [.. overrides.Settings, .. own.Where(setting => setting.Value != "").Select(setting => $"{setting.Name}={setting.Value}")];
    }
}

/// <summary>One run of a scenario file, read and checked.</summary>
internal sealed record ScenarioRunOptions(ConfigSection Root, FederationOptions Options, ClusterOptions Cluster, TimeSpan StartsAt);

/// <summary>What the command line changes about a scenario's file.</summary>
internal sealed record ScenarioOverrides
{
    /// <summary>The run seed, where it is to differ from the file's.</summary>
    public ulong? Seed { get; init; }

    public int? Rounds { get; init; }

    /// <summary>Threads for training and evaluation; null takes all cores. Never changes a result.</summary>
    public int? Threads { get; init; }

    public string? DataDirectory { get; init; }

    /// <summary>Settings as <c>path=value</c>, in order; later ones win.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];
}
