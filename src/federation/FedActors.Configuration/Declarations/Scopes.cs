namespace FedActors.Configuration.Declarations;

/// <summary>
/// Commonly used scopes, which state where a setting takes effect. Setting declarations combine them with <c>&amp;</c> and
/// <c>|</c>.
/// </summary>
internal static class Scopes
{
    public static SettingScope Everywhere { get; } = SettingScope.Of(SettingPlace.AnyFile);

    /// <summary>The scope of settings that the run's leader determines and sends to nodes and regions.</summary>
    public static SettingScope TheRun { get; } = SettingScope.Of(SettingPlace.RunFile);

    /// <summary>The scope of settings that a region chooses for its own rounds.</summary>
    public static SettingScope RunOrRegion { get; } = SettingScope.Of(SettingPlace.RunFile | SettingPlace.Region);

    /// <summary>The scope of settings for timeouts and lost connections, which do not apply to a single-process run.</summary>
    public static SettingScope OverNetwork { get; } =
        SettingScope.Of(SettingPlace.Simulate | SettingPlace.Seed | SettingPlace.Start | SettingPlace.Region);

    /// <summary>The scope of settings that apply to the processes that train models.</summary>
    public static SettingScope Trainers { get; } = SettingScope.Of(SettingPlace.Run | SettingPlace.Simulate | SettingPlace.Node);

    public static SettingScope Nodes { get; } = SettingScope.Of(SettingPlace.Node);

    public static SettingScope Stored { get; } = SettingScope.Of(SettingPlace.Store);

    /// <summary>The scope of run file settings that are sent to the sites when the sites hold the data.</summary>
    public static SettingScope SentToSites => SettingScope.Of(SettingPlace.Seed | SettingPlace.Start) & Source(DataSource.Declared);

    /// <summary>The scope of settings that apply when a process reads a table itself.</summary>
    public static SettingScope OwnTable => Source(DataSource.Csv, DataSource.Sql);

    public static SettingScope When(string words, Func<FederationOptions, bool> holds) => SettingScope.When(words, use => holds(use.Options));

    /// <summary>Returns a scope that applies if the setting at <paramref name="path"/> has one of the given values.</summary>
    public static SettingScope When<T>(string path, Func<FederationOptions, T?> get, params T[] values)
        where T : struct, Enum => When(Either(path, values), options => get(options) is { } value && values.Contains(value));

    /// <summary>
    /// Returns a scope that applies if the setting at the given path has one of the given values. Use it for settings that are
    /// not part of the run's options.
    /// </summary>
    public static SettingScope Written<T>(string path, T usual, params T[] values)
        where T : struct, Enum => SettingScope.When(Either(path, values), use => values.Contains(use.Root.Choice(path, usual)));

    /// <summary>Returns a scope that applies unless the file switches something off with this value.</summary>
    public static SettingScope Unless(string path, string value) => SettingScope.When(
        $"no {path} = {value}", use => !value.Equals(use.Root.String(path, ""), StringComparison.OrdinalIgnoreCase));

    public static SettingScope Model(params ModelKind[] kinds) => When("model.kind", o => o.Model.Kind, kinds);

    public static SettingScope Source(params DataSource[] sources) => When("data.source", o => o.Data.Source, sources) with
    {
        Advice = use => use.Options.Data.Source != DataSource.Declared || use.Place == SettingPlace.Node || sources.Contains(DataSource.Declared) ? null
            : "With data.source = declared the sites hold the data, so put this setting in each node's file. A run selects a "
                + "site's table with data.set.",
    };

    /// <summary>Whether a node with these options lets each run determine the model and the selection of data.</summary>
    public static bool FollowsRun(FederationOptions node) => node.Data is { Centres: 1 } and ({ IsTable: true } or { Source: DataSource.Pictures });

    private static string Either<T>(string path, T[] values)
        where T : struct, Enum
    {
        string[] names = [.. values.Select(SettingType.Kebab)];
        return $"{path} = {(names.Length == 1 ? names[0] : $"{string.Join(", ", names[..^1])} or {names[^1]}")}";
    }
}
