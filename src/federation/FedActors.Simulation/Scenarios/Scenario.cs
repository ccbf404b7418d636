using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Simulation.Scenarios;

/// <summary>A parsed and validated scenario file, with its data loaded.</summary>
internal sealed class Scenario
{
    public Scenario(FederationOptions options, ClusterOptions cluster, FederatedTask task)
    {
        Options = options;
        bool permits = cluster.PermitsOwnSums && options.Rehearsed.All(site => site.Rules.PermitsOwnSumsInTraining);
        Cluster = FleetReader.Place(FleetReader.KeepAway(cluster, task.Declining) with { PermitsOwnSums = permits }, task.Centres,
            options.Rehearsed is [] ? task.SiteNames : [.. options.Rehearsed.Select(site => site.Name)]);
        Federated = task;
        task.Processes?.FindKnownName = NameOf;
        task.Processes?.Limits.FindMemory = site => Cluster.Devices.Sites.GetValueOrDefault(site)?.Machine.Memory;
        Task = new ClusterTask
        {
            Centres = task.Centres,
            ExamplesOf = task.ExamplesOf,
            ExpectedExamplesOf = task.ExpectedExamplesOf,
            ExamplesPerClassOf = task.CountClasses,
            TrainerOf = task.TrainerOf,
            MisledTrainerOf = options.DrawsUpdates ? null : task.MisledTrainerOf,
            InitialModel = task.InitialModel,
            Strategy = task.Strategy,
            Strategies = options.Strategy.Catalogue,
            Evaluator = task.Evaluator,
            IsSynthetic = options.DrawsUpdates,
            Configuration = options.Configuration,
        };
        DataLines = task.DataLines;
    }

    public string Name => Options.Name;

    public int Threads => Cluster.Threads;

    /// <summary>An SVG chart of how the examples are distributed over the sites; null if the scenario has no data.</summary>
    public string? PartitionSvg => Federated.ChartPartition?.Invoke().ToSvg(site => NameOf(site) ?? Federated.SiteNames?[site]);

    /// <summary>A few lines that summarise the table that was read; empty if there is no table.</summary>
    public IReadOnlyList<string> DataLines { get; }

    public FederationOptions Options { get; }

    public ClusterOptions Cluster { get; }

    public ClusterTask Task { get; }

    internal FederatedTask Federated { get; }

    public RunOptions Run => Cluster.Run;

    /// <summary>The run's start time; zero for the scenario's main run.</summary>
    public TimeSpan StartsAt { get; private init; }

    /// <summary>
    /// The additional runs, ordered by start time. Each is represented as a scenario that contains only that run.
    /// </summary>
    public IReadOnlyList<Scenario> Concurrent { get; private init; } = [];

    public IReadOnlyList<Scenario> Runs => field ??= [this, .. Concurrent];

    /// <summary>
    /// A seeded source of randomness with one stream per task, so that results do not depend on the number of threads or the
    /// training order. It is not cryptographically secure.
    /// </summary>
    private static TrainingSecrets Seeded { get; } = new(
        task => new SeededSecrets(task.RunSeed, task.Round.Value, task.Client.Value));

    /// <summary>Reads a scenario file, applies the overrides and loads the data.</summary>
    /// <param name="like">
    /// Another scenario, whose data is reused if both have the same data and model settings; null for none.
    /// </param>
    /// <exception cref="HoconException">A setting is wrong or unknown.</exception>
    /// <exception cref="Core.MalformedInputException">The data is missing or damaged.</exception>
    public static Scenario Load(string? path, ScenarioOverrides overrides, Scenario? like = null)
    {
        IReadOnlyList<ScenarioRunOptions> runs = ReadRuns(path, overrides);
        Scenario Create(int index, params IReadOnlyList<Scenario> concurrent)
        {
            FederationOptions options = runs[index].Options;
            FederatedTask task = like?.Runs.ElementAtOrDefault(index) is { } same && DataOf(options) == DataOf(same.Options)
                ? same.Federated.WithStrategyOf(options)
                : CreateTask(options, overrides, Seeded);
            return new Scenario(options, runs[index].Cluster, task) { StartsAt = runs[index].StartsAt, Concurrent = concurrent };
        }

        return Create(0, [.. Enumerable.Range(1, runs.Count - 1).Select(index => Create(index))]);
    }

    public IEnumerable<string> FleetLines => Cluster.Devices.SlowLines(Options.Seed, Task.Centres);

    public string? NameOf(int site) =>
        Options.Rehearsed.ElementAtOrDefault(site)?.Name ?? Cluster.Devices.Sites.GetValueOrDefault(site)?.Name;

    /// <summary>Like <see cref="NameOf"/>, but every site has a name.</summary>
    public string NameSite(int site) => NameOf(site) ?? Federated.SiteNames?[site] ?? $"site {site}";

    /// <summary>Returns a copy of this scenario with a different task.</summary>
    public Scenario With(FederatedTask task) => new(Options, Cluster, task);

    /// <summary>Loads the data of a run, or of its sites.</summary>
    public static FederatedTask CreateTask(FederationOptions options, ScenarioOverrides overrides, TrainingSecrets secrets) =>
        options.Rehearsed is []
            ? FederatedTask.Create(
                options with { Data = options.Data with { HoldsAllSites = true } }, overrides.DataDirectory, secrets)
            : overrides.Rehearse!(options, overrides, secrets);

    /// <summary>Returns all settings that determine the examples, the model and the evaluator, as text.</summary>
    private static string DataOf(FederationOptions options)
    {
        HoconObject settings = HoconDocument.ParseText(EffectiveConfiguration.Json(options), "(effective configuration)");
        return string.Join('\n', ((string[])["seed", "threads", "model", "data", "partition", "training.synthetic", "run.examples-max"])
            .Select(path => settings.TryFind(path, out HoconValue? value) ? value.ToString() : ""));
    }

    /// <summary>Reads and validates the settings of the scenario's main run, without loading any data.</summary>
    public static (FederationOptions Options, ClusterOptions Cluster) ReadOptions(string path, ScenarioOverrides overrides)
    {
        ScenarioRunOptions own = ReadRuns(path, overrides)[0];
        return (own.Options, own.Cluster);
    }

    /// <summary>Reads the settings of all runs, ordered by start time.</summary>
    /// <exception cref="HoconException">Lists every setting that is wrong or unknown.</exception>
    public static IReadOnlyList<ScenarioRunOptions> ReadRuns(string? path, ScenarioOverrides overrides)
    {
        try
        {
            return ReadAllRuns(path, overrides);
        }
        catch (HoconException error)
        {
            throw ListErrors(error, path, overrides);
        }
    }

    /// <summary>Adds a scenario's other errors to the one that a reader has found. The run may be of any kind.</summary>
    public static HoconException ListErrors(HoconException found, string? path, ScenarioOverrides overrides)
    {
        ConfigSection root = ConfigurationLoader.Load(path, SettingsOf(overrides));
        try
        {
            root = CountFleet(root, path, overrides);
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            // The default number of sites stands in for that of a faulty fleet.
            root = ConfigurationLoader.Load(path, SettingsOf(overrides));
        }

        return ScenarioErrors.Complete(found, root, copy =>
        {
            FederationReader reader = overrides.Reader;
            if (reader.FindKind(copy) is { } kind)
            {
                FederationOptions run =
                    overrides.Sites is [] ? kind.ReadSimulated(copy, reader.Defaults) : kind.Read(copy, reader.Defaults);
                ScenarioReader.ReadForQueries(copy, run, FindDirectory(path));
                return;
            }

            Read(path, copy, TimeSpan.Zero, overrides);
        });
    }

    /// <summary>Returns the configuration with as many sites as its fleet lists, unless it states their number.</summary>
    private static ConfigSection CountFleet(ConfigSection root, string? path, ScenarioOverrides overrides) =>
        !root.HasValue("data.centres") && FleetReader.Read(root).Count is > 0 and var named
            ? ConfigurationLoader.Load(path, [.. SettingsOf(overrides), $"data.centres={named}"])
            : root;

    private static ScenarioRunOptions[] ReadAllRuns(string? path, ScenarioOverrides overrides)
    {
        ConfigSection root = CountFleet(ConfigurationLoader.Load(path, SettingsOf(overrides)), path, overrides);
        ScenarioRunOptions own = Read(path, root, TimeSpan.Zero, overrides);
        ScenarioRunOptions[] concurrent = [.. own.Root.SectionList("concurrent.runs").Zip(own.Cluster.ScriptedRuns)
            .Select(run => Read(path, ScriptedRun.Configuration(own.Root, run.First), run.Second.At, overrides))
            .OrderBy(run => run.StartsAt)];
        int sites = own.Options.Data.Centres;
        return concurrent.FirstOrDefault(run => run.Options.Data.Centres != sites) is { } other
            ? throw other.Root.Error(
                "data.centres", $"found {other.Options.Data.Centres} in run {other.Options.Name}, but all runs must have the "
                    + $"same {sites} sites. Use run.cohort to select fewer.")
            : [own, .. concurrent];
    }

    /// <summary>
    /// Returns the settings, from the file or the overrides, that have no effect on any of the runs that they apply to. The
    /// result depends on the command that runs the scenario.
    /// </summary>
    /// <exception cref="HoconException">
    /// A setting is invalid, unknown, or not allowed for the command that runs the scenario.
    /// </exception>
    public static IneffectiveSetting[] Ineffective(
        string? path, ScenarioOverrides overrides, SettingPlace place = SettingPlace.Simulate)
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

    private static ScenarioRunOptions Read(string? path, ConfigSection root, TimeSpan startsAt, ScenarioOverrides overrides)
    {
        var rules = new SettingRules();
        FederationOptions options = AddSites(overrides.Reader.Read(root, rules, overrides.Installed), overrides.Sites);
        TrainingReader.Require(root, options);
        ClusterOptions cluster = ScenarioReader.Read(root, options, FindDirectory(path), rules, overrides);
        HostSettings.RejectUnknown(root);
        return new ScenarioRunOptions(root, options, cluster with { Run = cluster.Run.Validated() }, startsAt);
    }

    /// <summary>Adds what only the sites' settings name: their data, their trainer and their installed code.</summary>
    public static FederationOptions AddSites(FederationOptions run, IReadOnlyList<RehearsedSite> sites)
    {
        if (sites is not [{ Own: var first }, ..])
        {
            return run;
        }

        run = run.Reader.Module.FitDefaults(run, first);
        ModelOptions installed = first.Model.IsKnownToSites ? first.Model : run.Model;
        return run with
        {
            Rehearsed = sites,
            Trainer = first.Trainer with { ComparesAlone = first.Trainer.ComparesAlone || run.Trainer.ComparesAlone },
            Model = run.Model with { Script = installed.Script, Assembly = installed.Assembly, Class = installed.Class },
        };
    }

    /// <summary>Returns the directory against which a scenario's relative paths are resolved.</summary>
    public static string FindDirectory(string? path) => path is null ? "." : Path.GetDirectoryName(Path.GetFullPath(path))!;

    /// <summary>Returns the overrides as <c>path=value</c> strings.</summary>
    public static List<string> SettingsOf(ScenarioOverrides overrides)
    {
        (string Name, string Value)[] own = [("seed", $"{overrides.Seed}"), ("run.rounds", $"{overrides.Rounds}"), ("threads", $"{overrides.Threads}")];
        string[] ofFolder = overrides.Sites is [] ? [] : [$"data.centres={overrides.Sites.Count}"];
        return
        [
            .. overrides.Implied, .. overrides.Settings, .. ofFolder,
            .. own.Where(setting => setting.Value != "").Select(setting => $"{setting.Name}={setting.Value}"),
        ];
    }
}

/// <summary>One run of a scenario file, parsed and validated.</summary>
internal sealed record ScenarioRunOptions(ConfigSection Root, FederationOptions Options, ClusterOptions Cluster, TimeSpan StartsAt);

/// <summary>Command-line overrides for the settings in a scenario file.</summary>
internal sealed record ScenarioOverrides
{
    /// <summary>The random seed; null uses the one in the scenario file.</summary>
    public ulong? Seed { get; init; }

    public int? Rounds { get; init; }

    /// <summary>The number of threads for training and evaluation; null uses all cores. It never affects results.</summary>
    public int? Threads { get; init; }

    public string? DataDirectory { get; init; }

    /// <summary>The folder from <c>init</c> whose run file is simulated, or null.</summary>
    public string? Folder { get; init; }

    /// <summary>The sites of <see cref="Folder"/> that take part.</summary>
    public IReadOnlyList<RehearsedSite> Sites { get; init; } = [];

    /// <summary>Loads a training run for <see cref="Sites"/>, with the code of their nodes.</summary>
    public Func<FederationOptions, ScenarioOverrides, TrainingSecrets, FederatedTask>? Rehearse { get; init; }

    /// <summary>
    /// The directory in which the sites of <see cref="Folder"/> keep their ledgers from one rehearsal to the next; null to
    /// begin with empty ones. This is not a setting.
    /// </summary>
    public string? Ledgers { get; init; }

    /// <summary>The strategies, selections and rules that a program has registered; null for none.</summary>
    public StrategyCatalogue? Installed { get; init; }

    /// <summary>Reads the run's settings.</summary>
    public FederationReader Reader { get; init; } = TabularSettings.Reader;

    /// <summary>Copies of these overrides share it.</summary>
    public KnownTraces Traces { get; } = new();

    /// <summary>What a program has scripted for the simulator.</summary>
    public IReadOnlyList<Cue> Cues { get; init; } = [];

    /// <summary>Adds faults to the stated ones, or removes some, before anything is derived from them.</summary>
    public Func<ClusterOptions, ClusterOptions> ChooseFaults { get; init; } = stated => stated;

    /// <inheritdoc cref="VanishOptions.Interval"/>
    public TimeSpan? VanishInterval { get; init; }

    /// <summary>Settings that the command has chosen. <see cref="Settings"/> override them, and no hint repeats them.</summary>
    public IReadOnlyList<string> Implied { get; init; } = [];

    /// <summary>Settings in the form <c>path=value</c>. Later entries override earlier ones.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];
}
