using System.Globalization;
using System.Text.Json;
using Contracts;
using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Regions;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Training;
using FedActors.Core.Vectors;
using FedActors.Data.Options;
using FedActors.Federation.Configuration;
using FedActors.Federation.Tasks;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>
/// Tries settings in small configurations and observes their effect on each host, independently of their declared scopes.
/// </summary>
internal sealed class SettingTrials : IDisposable
{
    private const string Base = """
        run { rounds = 3, cohort = 5 }
        data { source = blobs, centres = 6, blobs { features = 4, classes = 4, examples = 40, test-examples = 10, separation = 1 } }
        threads = 1
        """;

    private const string Table = "data { source = csv, csv { file = table.csv, label = y } }", Masks = "training.clip-norm = 10, run.cohort = 6";
    private const string Private = "privacy { mechanism = central, noise-multiplier = 2, accountant = rdp, epsilon = 100 }";

    // These contexts are only parsed, because running them needs files or programs that may be missing.
    private static readonly string[] Unrun =
    [
        "data.source = idx", "data.source = pictures, model.kind = cnn", "data.source = text, partition.kind = natural", "model.kind = python",
        "model { kind = module, assembly = a.dll }", "model.kind = python, trainer.sandbox.installed-code = true",
        "data.source = none, model.kind = flower", "data.source = none, model.kind = nvflare",
        "data { source = csv, csv { file = a.xlsx, label = y } }",
        "data { source = sql, sql { driver = sqlite, query = q, label = y } }",
        "analysis.kind = describe, data.source = declared", "model.kind = trees, data.source = declared",
    ];

    private static readonly Dictionary<string, string[]> Examples = new()
    {
        ["data.csv.shared-values"] = ["{ z = [up] }"], ["data.sql.shared-values"] = ["{ z = [up] }"],
        ["model.hidden"] = ["[3]"], ["model.layers"] = ["[\"dense 4\"]"], ["model.from"] = ["first.safetensors"],
        ["data.schema"] = ["{ label = y, columns = [{ name = a, kind = number }] }"],
        ["data.agreed-schema"] = ["{ label = y, classes = [no, yes], columns = [{ name = a, kind = number }] }"],
        ["analysis.kind"] = ["describe, data.source = declared"],
        ["analyses"] = ["{ one.kind = describe }, data.source = declared"],
        ["analysis.reference"] = ["{ z = up }"], ["analysis.levels"] = ["{ z = [up, down] }"],
        ["model.trees.edges"] = ["{ a = [0, 1] }"], ["model.trees.levels"] = ["{ z = [up, down] }"],
        ["person-privacy.bounds"] = ["{ a = [0, 1] }"], ["person-privacy.levels"] = ["{ z = [up, down] }"],
        ["data.csv.file"] = ["other.csv"], ["data.where"] = ["\"a > 0\""], ["data.declared.picture"] = ["[1, 4, 4]"],
        ["data.cell-min"] = ["90"],
        ["data.time-column"] = ["a"], ["data.time-format"] = ["\"%y\", data.time-column = a"],
        ["training.parameters"] = ["[\"*.bias\"]"], ["training.class-weights"] = ["[1, 2, 3, 4]"], ["strategy.name"] = ["fedadam"],
        ["data.regression"] = ["true"], ["data.csv.header"] = ["false"], ["compression.error-feedback"] = ["true"], ["privacy.accountant"] = ["pld", "rdp"],
        ["privacy.adaptive-clip.enabled"] = ["true, privacy.adaptive-clip.count-noise = 5"], ["aggregation.krum.attackers"] = ["4", "1"], ["aggregation.multi-krum.attackers"] = ["3"],
        ["aggregation.bulyan.attackers"] = ["2", "1"], ["privacy.mechanism"] = ["central, privacy { noise-multiplier = 9, accountant = rdp }"],
        ["data.table"] = ["{ a { role = unused } }"], ["line"] = ["{ first = a, predecessor = a }"],
        ["data.derive"] = ["{ c = \"a * b\" }"], ["data.column-order"] = ["[z, b, a]"], ["model.settings"] = ["{ gamma = 2 }"],
        ["trainer.settings"] = ["{ gamma = 2 }"], ["model.named-code"] = ["{ name = a.dll }"],
        ["trainer.waived-protections"] = ["[noise]"], ["trainer.sandbox.wrapper"] = ["[env], trainer.sandbox.kind = wrapper"],
        ["data.source"] = ["none, model.kind = none"], ["model.kind"] = ["mlp, model.hidden = [4]"],
        ["run.best-by"] = ["loss", "auc", "r2"], ["run.best-direction"] = ["min, run.best-by = loss"], ["run.target"] = ["50, run.best-by = loss"],
        ["fleet.sites"] = ["[{ name = a, speed = 3 }]"],
        ["concurrent.runs"] = ["[{ name = b, settings.training.epochs = 50 }]"],
        ["faults.script"] = ["[{ at = 0 s, kind = centre-cut, share = 0.5, duration = 9 s }]"],
    };

    private readonly TemporaryDirectory _directory = new();
    private readonly Dictionary<string, SettingUse> _uses = [];

    public SettingTrials()
    {
        foreach ((string name, int step) in new[] { ("table.csv", 7), ("other.csv", 11) })
        {
            File.WriteAllLines(Path.Combine(_directory.Path, name), ["a,b,z,y", .. Enumerable.Range(0, 240).Select(
                row => FormattableString.Invariant($"{(row * step % 23 / 4.0) - 2},{(row % 40 == 3 ? "" : row % 7)},{(row % 3 == 0 ? "up" : "down")},{(row * step % 23 > 9 ? "yes" : "no")}"))]);
        }

        SeedTask task = SeedTask.Create(TabularSettings.Reader.ReadText($"{Base}\nmodel.initialisation = pytorch", "first model"));
        File.WriteAllBytes(Path.Combine(_directory.Path, "first.safetensors"), SafetensorsWriter.ToArray(task.InitialModel()));
    }

    /// <summary>Configurations that together meet every condition. The first meets as few as possible.</summary>
    public static IReadOnlyList<string> Contexts { get; } =
    [
        "", "model { kind = mlp, hidden = [8] }", "model { kind = mlp, hidden = [8], normalisation = group }", Table,
        "data.source = declared, model.kind = logistic", "data.source = none, model.kind = none", "data.source = synthetic, data.synthetic { features = 4, classes = 3, examples-max = 60 }",
        "data { source = linear, linear { features = 3, examples = 20, test-examples = 5 } }, model.kind = linear", "training.optimizer = adam", "training.example-privacy { noise-multiplier = 1 }",
        "training.example-privacy { noise-multiplier = 1, mechanism = ftrl }, training.epochs = 4", "run.late = carry",
        "run { deadline = auto, rounds = 12 }, devices.compute { median = 20, slow-share = 0.3 }",
        "run { adaptive-deadline.enabled = true, task-sizing.enabled = true }", "strategy.schedule { kind = linear }", "compression.values = int8",
        $"{Masks}, aggregation.encryption = secagg", Private, $"{Private}, privacy.adaptive-clip {{ enabled = true, count-noise = 5 }}",
        .. Each("dirichlet pathological shards quantity", kind => $"partition.kind = {kind}"), "partition { kind = quantity, distribution = power-law }",
        $"{Table}, data.csv.key = a, partition.kind = continuous",
        .. Each("polynomial hinge", by => $"run {{ mode = fedbuff, fedbuff {{ buffer = 2, staleness = {by} }} }}"),
        .. Each("polynomial hinge", by => $"run {{ mode = fedasync, fedasync.staleness = {by} }}"),
        .. Each("power-of-choice fedcs oort", name => $"selection.name = {name}, run.cohort = 2"),
        .. Each("trimmed-mean krum multi-krum bulyan geometric-median centered-clipping norm-clipping", rule => $"aggregation.rule = {rule}, data.centres = 12, run.cohort = 12"),
        .. TabularSettings.Reader.RunReference.Entries.Single(entry => entry.Name == "strategy").Inner.Where(entry => entry.IsSection && entry.Name != "schedule")
            .Select(entry => $"strategy.name = {entry.Name}, model {{ kind = mlp, hidden = [4, 4], normalisation = layer }}"),
        .. Each("log-normal pareto", kind => string.Join(", ", Each("compute upload download", device => $"devices.{device} {{ distribution = {kind}, slow-share = 0.5 }}"))),
        "devices { availability = day-night, period = 2 s }", "membership.initial = 2", "faults.vanish.probability = 0.5", "faults.attack.kind = sign-flip",
        "concurrent.runs = [{ name = b, settings.training.epochs = 50 }]",
        $"{Masks}, aggregation.encryption = paillier", .. Unrun,
    ];

    public void Dispose() => _directory.Dispose();

    /// <summary>Returns non-default values for a setting, derived from its declaration.</summary>
    public static IEnumerable<string> ValuesOf(string path, SettingEntry entry)
    {
        string type = entry.Type, usual = entry.Default;
        bool isNumber = double.TryParse(usual, CultureInfo.InvariantCulture, out double number);
        string[] values = Examples.GetValueOrDefault(path) ?? (
            type.StartsWith("true or false", StringComparison.Ordinal) ? ["true", "false"]
            : type.StartsWith("whole number", StringComparison.Ordinal) ? ["2", "1", "3", "0", .. isNumber ? [$"{number * 2}"] : Array.Empty<string>()]
            : type.StartsWith("number", StringComparison.Ordinal) ? ["0.3", "0.01", "2", "0.9", "50"]
            : type.StartsWith("duration", StringComparison.Ordinal) ? ["20 ms", "3 s", "100 s"]
            : type.StartsWith("size", StringComparison.Ordinal) ? ["2 GiB"]
            : type.StartsWith("value or list", StringComparison.Ordinal) ? ["z"]
            : type.StartsWith("list of whole", StringComparison.Ordinal) ? ["[2, 3]"]
            : type.StartsWith("list of texts", StringComparison.Ordinal) ? ["[b]", "[\"2\"]", "[\"layers.0.*\"]"]
            : path.EndsWith("spellings", StringComparison.Ordinal) ? ["{ up = down }"]
            : path.EndsWith("categories", StringComparison.Ordinal) ? ["[{ column = z, values = [up, down, aside] }]"]
            : type.Contains("text", StringComparison.Ordinal) || type.Contains("file", StringComparison.Ordinal) || type.Contains("directory", StringComparison.Ordinal) ? ["z", "b"]
            : type.Contains("character", StringComparison.Ordinal) || type.Contains('"', StringComparison.Ordinal) ? ["\",\""]
            : [.. type.Split(", ").Where(choice => !choice.Contains(' ', StringComparison.Ordinal))]);
        return values.Where(value => value != usual || Examples.ContainsKey(path)).Select(value => $"{path} = {value}");
    }

    /// <summary>Whether the context is trained, as opposed to only parsed.</summary>
    public static bool IsRun(string context) => !Unrun.Contains(context) && !context.Contains("paillier", StringComparison.Ordinal);

    /// <summary>Reads a configuration as the given host does.</summary>
    /// <returns>Null if the configuration is rejected.</returns>
    public Reading? Read(SettingPlace place, string context, string settings)
    {
        string own = place switch
        {
            SettingPlace.Node => "node { seeds = [\"https://seed.example\"], centre = 1 }",
            SettingPlace.Region => "seed-node.upstream = \"https://seed.example\"",
            SettingPlace.Seed => "seed-node.models-kept = 10",
            _ => "",
        };
        string path = Path.Combine(_directory.Path, "trial.conf");

        // Some file systems write a file to disk at once if it is overwritten, but not if it is new.
        File.Delete(path);
        File.WriteAllText(path, $"{Base}\n{context}\n{settings}\n{own}\n");
        return Unless(() =>
        {
            ConfigSection root = ConfigurationLoader.Load(path, []);
            return place switch
            {
                SettingPlace.Simulate => new Reading(Scenario.Ineffective(path, new()), () => Options(Scenario.ReadOptions(path, new())), () => Simulated(path)),
                SettingPlace.Node when TabularSettings.Reader.ReadNode(root) is var node => new Reading(node.Ineffective, () => OfNode(node.Federation), () => Trained(node)),
                SettingPlace.Seed when TabularSettings.Reader.ReadSeed(root) is var seed => new Reading(seed.Ineffective, () => Options(seed.Federation), () => Led(seed.Federation)),
                SettingPlace.Region when TabularSettings.Reader.ReadSeed(root) is var seed => new Reading(seed.Ineffective, () => OfRegion(seed.Federation), null),
                _ => TabularSettings.Reader.ReadAlone(root) is var run
                    ? new Reading(IneffectiveSettings.In(place, root, run), () => Options(run), place == SettingPlace.Start ? () => Led(run) : null) : null,
            };
        });
    }

    /// <summary>Returns the description of a context against which scopes are evaluated.</summary>
    public SettingUse Use(SettingPlace place, string context)
    {
        if (!_uses.TryGetValue(context, out SettingUse? use))
        {
            var root = new ConfigSection(HoconDocument.ParseText($"{Base}\n{context}", "context"));
            _uses[context] = use = new SettingUse(place, TabularSettings.Reader.Read(root), root);
        }

        return use with { Place = place };
    }

    /// <summary>Returns the computed value, or null if the input is rejected.</summary>
    public static T? Unless<T>(Func<T?> compute)
        where T : class
    {
        try
        {
            return compute();
        }
        catch (Exception error) when (error is HoconException or MalformedInputException or ArgumentException)
        {
            return null;
        }
    }

    private static IEnumerable<string> Each(string words, Func<string, string> line) => words.Split(' ').Select(line);

    private static string Options(FederationOptions run) => $"{EffectiveConfiguration.Json(run)} {run.Data.Sql.Connection} {run.Data.Sql.ConnectionFile}";

    private static string Options((FederationOptions Run, ClusterOptions World) read) =>
        $"{Options(read.Run)} {ScenarioSettings.Section.Write(read.World, ScenarioSettings.Defaults, isIdentity: false).ToJsonString()}";

    private static string OfRegion(FederationOptions own) => Options(own with { Run = RegionOptions.Of(own.Run) with { Privacy = own.Run.Privacy } });

    /// <summary>A node ignores the round options, because its tasks specify how to train.</summary>
    private static string OfNode(FederationOptions own) => Options(own with
    {
        Run = FederationSettings.Defaults.Run with { ExamplesMax = own.Run.ExamplesMax, Local = new LocalTraining { ClipNorm = own.Run.Local.ClipNorm } },
        Strategy = new StrategyOptions { Assembly = own.Strategy.Assembly },
        Export = new ExportOptions(),
    });

    private static string Simulated(string path)
    {
        RunSummary summary = ScenarioRun.Run(Scenario.Load(path, new()), new RunLog(() => 0), CancellationToken.None, surveysCentres: false).Summary;
        return $"{summary.Scenario} {summary.ModelDigest} {summary.VirtualSeconds} {summary.Loss} {summary.EndReason} {summary.Best}";
    }

    /// <summary>Returns the node's update for a fixed task.</summary>
    private static string Trained(NodeOptions node)
    {
        NodeTask task = NodeTask.Create(node, new ClientId(1));
        float[] model = [.. Enumerable.Range(0, task.Shape.Dimension).Select(i => MathF.Sin(i) / 4)], update = new float[model.Length];
        task.Trainer.Train(new TrainingTask(1, new RoundNumber(1), new ClientId(1), new LocalTraining()), model, update, CancellationToken.None);
        return $"{Sha256Digest.Of(update)} {task.Trainer.Examples} {task.ClipNorm} {task.Evaluator?.Evaluate(model)}";
    }

    /// <summary>Returns the options that a seed node passes to its aggregator and sends to the nodes.</summary>
    private static string Led(FederationOptions run)
    {
        if (run is StudyOptions)
        {
            return Options(run);
        }

        SeedTask task = SeedTask.Create(run);
        ModelVector first = task.InitialModel();
        float[] model = [.. Enumerable.Range(0, first.Dimension).Select(i => MathF.Sin(i) / 4)];
        FederationOptions rounds = FederationSettings.Defaults with { Run = run.Run, Strategy = run.Strategy with { Settings = [run.Strategy.Terms] } };
        return $"{Options(rounds)} {run.Run.RunId} {run.Run.Seed} {run.Run.Population} {run.Run.HeartbeatInterval} {run.TrainerKind} {run.Model.Design} {ModelFile.Digest(first)} "
            + $"{task.Evaluator?.Evaluate(model)} {(run.Data.Source == DataSource.Declared ? $"{JsonSerializer.Serialize(run.Data.RequestForSites)} {run.Data.Schema?.Label.Name} {FindFlaw(run)}" : "")}";
    }

    /// <summary>Returns the seed node's refusal if no site describes its table, so that the declared shape applies.</summary>
    private static string? FindFlaw(FederationOptions run) => Record.Exception(() => ModelFit.Require(run, schema: null))?.Message;

    /// <param name="Options">The options that the host retains.</param>
    /// <param name="Outcome">The host's behaviour, or null if it is not observed.</param>
    internal sealed record Reading(IReadOnlyList<IneffectiveSetting> Warnings, Func<string> Options, Func<string>? Outcome)
    {
        /// <summary>Whether there is a warning about the setting or an enclosing section.</summary>
        public bool WarnsOf(string path) => Warnings.Any(warning => $"{path}.".StartsWith($"{warning.Path}.", StringComparison.Ordinal));
    }
}
