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

    /// <summary>Each task has a stream of its own, so that neither threads nor the order of training change a bit. Protects nothing.</summary>
    private static TrainingSecrets Seeded { get; } = new(
        task => new SeededSecrets(task.RunSeed, task.Round.Value, task.Client.Value));

    /// <summary>Reads a scenario's file, applies the overrides, loads its data.</summary>
    /// <param name="like">Another scenario, whose data serve where both say the same of data and model; null for none.</param>
    /// <exception cref="HoconException">A setting is wrong or unknown.</exception>
    /// <exception cref="Core.MalformedInputException">The data is missing or damaged.</exception>
    public static Scenario Load(string path, ScenarioOverrides overrides, Scenario? like = null)
    {
        (FederationOptions options, ClusterOptions cluster) = ReadOptions(path, overrides);
        return new Scenario(options, cluster, like is not null && DataOf(options) == DataOf(like.Options)
            ? like.Federated.WithStrategyOf(options)
            : FederatedTaskFactory.Create(options, overrides.DataDirectory, Seeded));
    }

    /// <summary>All that decides examples, model and measure, as text.</summary>
    private static string DataOf(FederationOptions options)
    {
        HoconObject settings = HoconDocument.ParseText(EffectiveConfiguration.Json(options), "(effective configuration)");
        return string.Join('\n', ((string[])["seed", "threads", "model", "data", "partition", "training.synthetic", "run.examples-max"])
            .Select(path => settings.TryFind(path, out HoconValue? value) ? value.ToString() : ""));
    }

    /// <summary>Reads and checks the settings without loading any data.</summary>
    public static (FederationOptions Options, ClusterOptions Cluster) ReadOptions(string path, ScenarioOverrides overrides) =>
        ReadOptions(path, ConfigurationLoader.Load(path, SettingsOf(overrides)));

    /// <summary>What the file and the overrides set without effect in that place.</summary>
    /// <exception cref="HoconException">A setting is wrong, unknown, or refused there.</exception>
    public static IneffectiveSetting[] Ineffective(string path, ScenarioOverrides overrides, SettingPlace place = SettingPlace.Simulate)
    {
        ConfigSection root = ConfigurationLoader.Load(path, SettingsOf(overrides));
        return IneffectiveSettings.In(place, root, ReadOptions(path, root).Options, place == SettingPlace.Simulate ? ScenarioSettings.Reference : null);
    }

    private static (FederationOptions Options, ClusterOptions Cluster) ReadOptions(string path, ConfigSection root)
    {
        FederationOptions options = FederationReader.Read(root);
        ClusterOptions cluster = ScenarioReader.Read(root, options, Path.GetDirectoryName(Path.GetFullPath(path)) ?? ".");
        HostSettings.RejectUnknown(root);
        return (options, cluster with { Run = cluster.Run.Validated() });
    }

    private static List<string> SettingsOf(ScenarioOverrides overrides)
    {
        (string Name, string Value)[] own = [("seed", $"{overrides.Seed}"), ("run.rounds", $"{overrides.Rounds}"), ("threads", $"{overrides.Threads}")];
        return [.. overrides.Settings, .. own.Where(setting => setting.Value != "").Select(setting => $"{setting.Name}={setting.Value}")];
    }
}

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
