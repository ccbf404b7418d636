using System.Text.Json.Nodes;
using static FedActors.Configuration.Declarations.Scopes;
using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Sections;

/// <summary>The settings of <c>strategy</c>. Those of single strategies are declared where each strategy reads them.</summary>
internal static class StrategySettings
{
    private static readonly SettingScope Curve = When(
        "strategy.schedule.kind", o => o.Strategy.Schedule.Kind, ScheduleKind.Step, ScheduleKind.Exponential, ScheduleKind.Linear, ScheduleKind.Cosine);

    private static readonly SettingSection<LearningRateSchedule> Schedule = new SettingSection<LearningRateSchedule>()
        .Set("kind", OneOf<ScheduleKind>(), o => o.Kind,
            "constant; step: falls to factor after every so many rounds; exponential: the same evenly; linear, cosine: reach factor after so many rounds and stay; settle: reaches a fiftieth in the last round, whatever rounds and factor are, so that the last models are a mean of many. settle for tables, where the file has no training.epochs.").CountsAlways()
        .Set("rounds", Whole(1, 1_000_000), o => o.Rounds, "So many rounds.").CountsAlways().In(Curve)
        .Set("factor", Number(above: 0, max: 1), o => o.Factor, "What is left of the rate by then.").CountsAlways().In(Curve)
        .Set("warm-up", Whole(0, 1_000_000), o => o.WarmUp,
            "So many rounds at the beginning the rate rises evenly, which keeps adaptive steps from jumping.").CountsAlways();

    public static SettingSection<StrategyOptions> Section { get; } = new SettingSection<StrategyOptions>()
        .Set("name", Text, o => o.Name,
            "fedavg: centres train and send what changed, the server takes the mean weighted by examples. fedsgd: centres send one gradient, the server takes the "
            + "step. For centres whose data differ: fedprox, scaffold, fednova. For a server that steps better than by the mean: fedavgm, fedadagrad, fedadam, "
            + "fedyogi. For centres that shall be served evenly: qfedavg. For a model that adapts to each centre: reptile, perfedavg. For models of the centres' own "
            + "beside the global one: ditto; with layers of their own: fedper (the last ones), fedbn (model.normalisation).").CountsAlways()
            .In(TheRun)
        .Set("server-learning-rate", Number(above: 0, max: 1e6).OrNull(1), o => o.ServerLearningRate,
            $"The server's step size; null is 1, with fedsgd training.learning-rate, {OtherRates()}.").CountsAlways()
            .In(TheRun)
        .Section("schedule", Schedule, o => o.Schedule, "How that step size changes from round to round.").CountsWhen(o => o.Schedule.Kind != ScheduleKind.Constant || o.Schedule.WarmUp > 0)
            .In(TheRun)
        .Set("reduction", OneOf<FedSgdReduction>(), o => o.Reduction,
            "With fedsgd, gradients are averaged by examples (mean) or added up (sum); all others know mean only.").CountsAlways()
            .In(TheRun)
        .Set("assembly", TextOrNull, o => o.Assembly,
            "A .dll with strategies of your own (docs/STRATEGIES.md); each node that takes part names it too. Its code runs in the seed and in the nodes.").CountsNever()
            .In(Everywhere)
        .Several(ReadStrategies, WriteStrategies, DescribeStrategies).In(TheRun);

    private static StrategyOptions ReadStrategies(ConfigSection section, StrategyOptions options)
    {
        StrategyCatalogue catalogue = StrategyCatalogue.BuiltIn;
        if (options.Assembly is not null)
        {
            options = options with { Assembly = Path.GetFullPath(Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf("assembly")), options.Assembly)) };
            try
            {
                catalogue = StrategyAssembly.Load(options.Assembly, catalogue);
            }
            catch (MalformedInputException error)
            {
                throw section.Error("assembly", error.Message);
            }
        }

        string[] names = [.. catalogue.Names, StrategyOptions.FedSgdName];
        return names.Contains(options.Name)
            ? options with
            {
                Catalogue = catalogue,
                Settings = [.. catalogue.Names.Select(name => TermsOf(catalogue, new SectionSettings(section, name), name)).Where(terms => terms.Settings.Count > 0)],
            }
            : throw section.Error("name", $"found \"{options.Name}\"; wanted is one of {string.Join(", ", names)}, or one of your own with strategy.assembly.");
    }

    /// <summary>What other strategies would have been set to makes no other run of it.</summary>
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
        .Select(alike => string.Create(CultureInfo.InvariantCulture, $"with {string.Join(" and ", alike)} {alike.Key}")));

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

/// <summary>A strategy's settings in its section of a configuration.</summary>
/// <param name="strategies">The section <c>strategy</c>.</param>
/// <param name="name">The strategy's name, which is its section's: asked for only where there is something to read.</param>
internal sealed class SectionSettings(ConfigSection strategies, string name) : IStrategySettings
{
    public double Number(string setting, double fallback, double min, double max) => strategies.Section(name).Double(setting, fallback, min, max);

    public int Whole(string setting, int fallback, int min, int max) => strategies.Section(name).Int(setting, fallback, min, max);

    public bool Flag(string setting, bool fallback) => FlagOf(strategies.Section(name), setting, fallback);

    /// <summary>An effective configuration has a flag as the number that tasks name.</summary>
    public static bool FlagOf(ConfigSection section, string setting, bool fallback) =>
        section.String(setting, "") is "0" or "1" ? section.Int(setting, 0) == 1 : section.Bool(setting, fallback);

    public IReadOnlyList<string> Patterns(string setting, string sentence)
    {
        IReadOnlyList<string> patterns = strategies.Section(name).Strings(setting, []);
        return patterns.FirstOrDefault(pattern => pattern.Length == 0 || pattern.Contains(' ', StringComparison.Ordinal)) is not { } flawed ? patterns
            : throw strategies.Section(name).Error(setting, $"found \"{flawed}\"; wanted are names of tensors, with * for any text, for example [\"head.*\"].");
    }

    public double ServerRate(double fallback) => fallback;
}

/// <summary>Gives a strategy its defaults and notes what it asks for, so that people can read of it.</summary>
internal sealed class DescribedSettings : IStrategySettings
{
    private readonly List<SettingEntry> _entries = [];

    public IReadOnlyList<SettingEntry> Entries => _entries;

    /// <summary>The server's learning rate where none is set.</summary>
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
