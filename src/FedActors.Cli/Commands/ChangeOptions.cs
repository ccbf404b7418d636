namespace FedActors.Cli.Commands;

/// <summary>Command-line options that override run file settings in the training commands.</summary>
internal sealed class ChangeOptions(string seed, string data = "Override the data set's directory.")
{
    public Option<ulong?> Seed { get; } = Options.Seed(seed);

    public Option<int?> Rounds { get; } = Options.Count("--rounds", "Override the number of rounds.");

    public Option<int?> Threads { get; } = Options.Count("--threads", "The number of threads for training and evaluation; does "
        + "not affect the result. Default: all cores.");

    public Option<string?> Data { get; } = Options.Text("--data", "DIR", data);

    public IReadOnlyList<Option> Chosen => [Seed, Rounds, Threads, Data, Options.Set];

    /// <summary><c>--contributions</c> needs each site's update, so the default masks yield to it.</summary>
    public static ScenarioOverrides AdmitContributions(ParseResult parsed, string path, ScenarioOverrides overrides)
    {
        const string Encryption = "aggregation.encryption";
        if (!parsed.GetValue(Options.Contributions))
        {
            return overrides;
        }

        ConfigSection root = ConfigurationLoader.Load(path, Scenario.SettingsOf(overrides));
        bool hasDefaultMasks = !root.HasValue(Encryption) && !StudyRun.IsIn(root)
            && Scenario.ReadOptions(path, overrides).Options.Run.Encryption is not null;
        return hasDefaultMasks ? overrides with { Settings = [.. overrides.Settings, $"{Encryption}=none"] } : overrides;
    }

    /// <summary>Adds the default model of a run file. <c>--contributions</c> needs rounds, and a folder has its model.</summary>
    /// <param name="resumed">Where a begun run is kept, whose model stays; null for a new run.</param>
    public static ScenarioOverrides ChooseModel(
        ParseResult parsed, string path, ScenarioOverrides overrides, InProcessOptions? resumed = null)
    {
        FederationReader reader = TabularSettings.Reader;
        List<string> changes = Scenario.SettingsOf(overrides);
        if (overrides.Folder is not null || parsed.GetValue(Options.Contributions)
            || DefaultModel.ChooseForFile(reader, path, changes, SettingPlace.Simulate) is not [var model])
        {
            return overrides;
        }

        bool trainsInRounds = resumed is not null
            && RunDirectory.FindStored(resumed, reader.Read(ConfigurationLoader.Load(path, changes)).Name) is { } begun
            && reader.ReadStored(begun).Kind.TrainsInRounds;
        return trainsInRounds ? overrides : overrides with { Implied = [.. overrides.Implied, model] };
    }

    /// <summary>Makes a new run of a file ask for the time column of a series. <c>init</c> has chosen it for a folder.</summary>
    public static ScenarioOverrides AskAboutSeries(string path, ScenarioOverrides overrides)
    {
        ConfigSection Load(string[] more) => ConfigurationLoader.Load(path, [.. Scenario.SettingsOf(overrides), .. more]);
        string[] asking = overrides.Folder is null ? RunDefaults.AskAboutSeries(TabularSettings.Reader, Load) : [];
        return overrides with { Implied = [.. overrides.Implied, .. asking] };
    }

    public ScenarioOverrides Of(ParseResult parsed) => new()
    {
        Seed = parsed.GetValue(Seed),
        Rounds = parsed.GetValue(Rounds),
        Threads = parsed.GetValue(Threads),
        DataDirectory = parsed.GetValue(Data),
        Settings = parsed.GetValue(Options.TensorBoard) is { } directory ? [.. parsed.Settings, HoconDocument.Assignment("export.tensorboard", directory)] : parsed.Settings,
    };
}
