using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>The <c>strategy</c> section. Each strategy declares its settings in the code that reads them.</summary>
internal static class StrategySettings
{
    private static readonly SettingScope Curve = When(
        "strategy.schedule.kind", o => o.Strategy.Schedule.Kind, ScheduleKind.Step, ScheduleKind.Exponential, ScheduleKind.Linear, ScheduleKind.Cosine);

    private static readonly SettingSection<LearningRateSchedule> Schedule = new SettingSection<LearningRateSchedule>()
        .Set("kind", OneOf<ScheduleKind>(), o => o.Kind,
            "How the server's learning rate decays. constant: no decay. step: the rate is multiplied by schedule.factor once "
            + "per period of schedule.rounds. exponential: the same decay, applied smoothly. linear, cosine: the rate falls to "
            + "schedule.factor times the full rate over schedule.rounds, then stays constant. settle: the rate falls to 1/50 "
            + "of the full rate by the last round, which averages out noise in the final model; schedule.rounds and "
            + "schedule.factor are ignored. For tabular data the default is settle, unless training.epochs is set.")
            .CountsAlways()
        .Set("rounds", Whole(1, 1_000_000), o => o.Rounds, "The length of the decay period in rounds.").CountsAlways().In(Curve)
        .Set("factor", Number(above: 0, max: 1), o => o.Factor,
            "The fraction of the rate that remains after one decay period.")
            .CountsAlways().In(Curve)
        .Set("warm-up", Whole(0, 1_000_000), o => o.WarmUp,
            "The number of initial rounds over which the rate rises linearly. This prevents large early steps with adaptive "
            + "optimisers.")
            .CountsAlways();

    public static SettingSection<StrategyOptions> Section { get; } = new SettingSection<StrategyOptions>()
        .Set("name", Text with { Read = ReadName }, o => o.Name,
            "The federated strategy. fedavg: sites train and send their changes, and the server takes the mean weighted by "
            + "examples. fedsgd: sites send one gradient, and the server takes the step. For non-IID data: fedprox, scaffold, "
            + "fednova. With a server optimiser: fedavgm, fedadagrad, fedadam, fedyogi. For fairness across sites: qfedavg. "
            + "For a model that each site fine-tunes: reptile, perfedavg. For personal models in addition to the global one: "
            + "ditto. For layers that stay at each site: fedper (the last layers), fedbn (model.normalisation).")
            .CountsAlways().In(TheRun)
        .Set("server-learning-rate", Number(above: 0, max: 1e6).OrNull(1), o => o.ServerLearningRate,
            "The server's learning rate. If null, the rate depends on the strategy: the value of training.learning-rate with "
            + $"fedsgd, {OtherRates()}, and 1 otherwise.").CountsAlways()
            .In(TheRun)
        .Section("schedule", Schedule, o => o.Schedule,
            "How the server's learning rate changes over the rounds.")
            .CountsWhen(o => o.Schedule.Kind != ScheduleKind.Constant || o.Schedule.WarmUp > 0)
            .In(TheRun)
        .Set("reduction", OneOf<FedSgdReduction>(), o => o.Reduction,
            "How fedsgd combines the sites' gradients. mean: an average weighted by the number of examples. sum: the total of "
            + "the gradients. All other strategies support only mean.")
            .CountsAlways().In(TheRun)
        .Set("assembly", TextOrNull, o => o.Assembly,
            "The path of a .dll that contains your own strategies (docs/reference/strategies.md). It installs them in the "
            + "process that reads this file, so set it in the file of every seed node and node. A run that is started there "
            + "needs only the name.")
            .CountsNever().In(Everywhere)
        .Several(ReadStrategies, WriteStrategies, DescribeStrategies).In(TheRun);

    /// <summary>Reads a strategy's name in any letter case. Every catalogue has only lower-case names.</summary>
    public static string ReadName(ConfigSection section, string name, string usual) =>
        section.String(name, usual).ToLowerInvariant();

    /// <param name="options">Its catalogue has the strategies that this process has installed.</param>
    private static StrategyOptions ReadStrategies(ConfigSection section, StrategyOptions options)
    {
        if (options.Assembly is not null)
        {
            options = LoadAssembly(section, options);
        }

        string[] names = [.. options.Catalogue.Names, StrategyOptions.FedSgdName];
        if (!names.Contains(options.Name))
        {
            string nearest = SuggestName(options.Name, names);
            options = options.Catalogue.IsOpen
                ? options with { Catalogue = RemoteStrategy.AddToCatalogue(options.Catalogue, section, options.Name) }
                : throw section.Error("name", $"found \"{options.Name}\"; expected one of {string.Join(", ", names)}, or your "
                    + $"own strategy from strategy.assembly{(section.IsLocal ? "" : " in the seed node's configuration")}."
                    + nearest);
        }

        // Only the reader's own caller may allow a stand-in, so the options do not pass that on.
        options = options with { Catalogue = options.Catalogue with { IsOpen = false } };
        StrategyTerms[] all = [.. options.Catalogue.Names
            .Where(name => options.Assembly is not null || options.IsPortable(name))
            .Select(name => TermsOf(options.Catalogue, new SectionSettings(section, name), name))];
        return options with { Settings = [.. all.Where(terms => terms.Settings.Count > 0)] };
    }

    private static string SuggestName(string name, string[] names)
    {
        if (name == SettingType.Kebab(RunMode.Fedbuff) || name == SettingType.Kebab(RunMode.Fedasync))
        {
            return $" For asynchronous training, set run.mode = {name} instead.";
        }

        return Names.Nearest(name, names) is { } near ? $" Did you mean {near}?" : "";
    }

    private static StrategyOptions LoadAssembly(ConfigSection section, StrategyOptions options)
    {
        var file = LocalFile.Of(section, "assembly", "this setting refers to executable code, which a seed node loads only from "
            + "its own configuration. Remove it from the run, and set it in the file of every seed node and node.");
        try
        {
            StrategyCatalogue inCode = (options.Catalogue.BeforeAssembly ?? options.Catalogue) with { IsOpen = false };
            StrategyCatalogue loaded = StrategyAssembly.Load(file, inCode) with { BeforeAssembly = inCode };
            return options with { Assembly = file.Path, Catalogue = loaded };
        }
        catch (MalformedInputException error)
        {
            throw section.Error("assembly", error.Message);
        }
    }

    /// <summary>The run identity includes only the settings of the selected strategy.</summary>
    private static JsonObject WriteStrategies(StrategyOptions options, bool isIdentity) => new(options.Settings
        .Where(terms => terms.Name == options.Name || !isIdentity)
        .Select(terms => KeyValuePair.Create<string, JsonNode?>(terms.Name, new JsonObject(terms.Settings.Select(each => KeyValuePair.Create<string, JsonNode?>(
            each.Name, each.Patterns is { } patterns ? new JsonArray([.. patterns.Split(' ').Select(pattern => (JsonNode)pattern)]) : each.Value))))));

    private static IReadOnlyList<SettingEntry> DescribeStrategies() =>
    [
        .. StrategyCatalogue.BuiltIn.Names.Select(name => new SettingEntry(name, "", "", "", Described(name).Entries)
            .Within(When($"strategy.name = {name}", o => o.Strategy.Name == name))).Where(entry => entry.Inner.Count > 0),
    ];

    private static string OtherRates() => string.Join(", ", StrategyCatalogue.BuiltIn.Names.GroupBy(name => Described(name).Rate).Where(alike => alike.Key != 1).OrderByDescending(alike => alike.Key)
        .Select(alike => string.Create(CultureInfo.InvariantCulture, $"{alike.Key} with {string.Join(" and ", alike)}")));

    private static DescribedSettings Described(string name)
    {
        var described = new DescribedSettings();
        TermsOf(StrategyCatalogue.BuiltIn, described, name);
        return described;
    }

    private static StrategyTerms TermsOf(StrategyCatalogue catalogue, IStrategySettings settings, string name)
    {
        catalogue.Create(name, settings, out StrategyTerms terms);
        return terms;
    }
}

/// <summary>Reads a strategy's settings from its section of a configuration.</summary>
/// <param name="strategies">The <c>strategy</c> section.</param>
/// <param name="name">
/// The name of the strategy and of its section. The section is accessed only if the strategy reads a setting.
/// </param>
internal sealed class SectionSettings(ConfigSection strategies, string name) : IStrategySettings
{
    private ConfigSection Own => strategies.Section(strategies.IsStated(name) ? name : FindSpelling());

    public double Number(string setting, double fallback, double min, double max) => Own.Double(setting, fallback, min, max);

    public int Whole(string setting, int fallback, int min, int max) => Own.Int(setting, fallback, min, max);

    public bool Flag(string setting, bool fallback) => FlagOf(Own, setting, fallback);

    /// <summary>Reads a flag, also accepting 0 and 1, which is how tasks and effective configurations represent flags.</summary>
    public static bool FlagOf(ConfigSection section, string setting, bool fallback) =>
        section.String(setting, "") is "0" or "1" ? section.Int(setting, 0) == 1 : section.Bool(setting, fallback);

    public IReadOnlyList<string> Patterns(string setting, string sentence)
    {
        IReadOnlyList<string> patterns = Own.Strings(setting, []);
        return patterns.FirstOrDefault(pattern => pattern.Length == 0 || pattern.Contains(' ', StringComparison.Ordinal)) is not { } flawed ? patterns
            : throw Own.Error(setting,
                $"found \"{flawed}\"; expected tensor names, with * for any characters, for example [\"head.*\"].");
    }

    public double ServerRate(double fallback) => fallback;

    private string FindSpelling() =>
        strategies.Value.Fields.Keys.FirstOrDefault(key => key.Equals(name, StringComparison.OrdinalIgnoreCase)) ?? name;
}

/// <summary>Supplies default values to a strategy and records which settings the strategy reads, for the documentation.</summary>
internal sealed class DescribedSettings : IStrategySettings
{
    private readonly List<SettingEntry> _entries = [];

    public IReadOnlyList<SettingEntry> Entries => _entries;

    /// <summary>The strategy's default server learning rate.</summary>
    public double Rate { get; private set; }

    public double Number(string name, double fallback, double min, double max, string sentence) => Note(name, SettingType.Number(min, max), fallback, sentence);

    public int Whole(string name, int fallback, int min, int max, string sentence) => Note(name, SettingType.Whole(min, max), fallback, sentence);

    public bool Flag(string name, bool fallback, string sentence) => Note(name, SettingType.Flag, fallback, sentence);

    public IReadOnlyList<string> Patterns(string name, string sentence) => Note(name, SettingType.Texts, [], sentence);

    public double Number(string name, double fallback, double min, double max) => Number(name, fallback, min, max, "");

    public int Whole(string name, int fallback, int min, int max) => Whole(name, fallback, min, max, "");

    public bool Flag(string name, bool fallback) => Flag(name, fallback, "");

    public double ServerRate(double fallback) => Rate = fallback;

    private T Note<T>(string name, SettingType<T> type, T fallback, string sentence)
    {
        _entries.Add(new SettingEntry(name, sentence, type.Words, type.Text(fallback), [])
        {
            IsDefault = fallback is bool flag ? section => SectionSettings.FlagOf(section, name, flag) == flag : type.Matcher(name, fallback),
        });
        return fallback;
    }
}
