namespace FedActors.Configuration;

/// <summary>
/// Reads a federated run from a configuration. Every setting has a default and a range. An invalid value causes a
/// <see cref="HoconException"/> that gives the location, the setting, the allowed values and the fix.
/// </summary>
internal static class FederationReader
{
    public static IReadOnlyList<string> SimulatorSections { get; } =
        ["cluster", "devices", "network", "membership", "faults", "concurrent", "table", "fleet"];

    /// <summary>
    /// Reads a configuration that contains only a run. Simulator sections are skipped and unknown settings are rejected.
    /// </summary>
    /// <param name="strategies">The strategies that the run may name without an assembly; null for the built-in ones.</param>
    public static FederationOptions ReadAlone(ConfigSection root, StrategyCatalogue? strategies = null)
    {
        FederationOptions options = Read(root, rules: null, strategies);
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>Reads a run that will be submitted to a cluster, which has its own strategies installed.</summary>
    /// <param name="own">What the submitting program has installed; null for nothing.</param>
    public static FederationOptions ReadForCluster(ConfigSection root, StrategyCatalogue? own = null)
    {
        FederationOptions options = ReadAlone(root, (own ?? StrategyCatalogue.Open) with { IsOpen = true });
        return options with { Strategy = options.Strategy.WithoutAssembly() };
    }

    /// <summary>
    /// Reads a run from text alone: this opens no file, loads no assembly, and uses neither includes nor the environment.
    /// </summary>
    /// <param name="source">The name of the source in error messages.</param>
    public static FederationOptions ReadText(string text, string source, StrategyCatalogue? strategies = null) =>
        ReadAlone(new(HoconDocument.ParseText(text, source)), strategies ?? StrategyCatalogue.Open);

    /// <summary>
    /// Reads settings that <see cref="EffectiveConfiguration"/> has written, such as those in a store. A run from a host's own
    /// file loads its <c>strategy.assembly</c> again. A submitted run is read as by <see cref="ReadText"/>.
    /// </summary>
    /// <param name="strategies">The installed strategies, if this process is to lead the run.</param>
    public static FederationOptions ReadStored(string text, string source, StrategyCatalogue? strategies = null)
    {
        HoconObject settings = HoconDocument.ParseText(text, source);
        bool isLocal = !new ConfigSection(settings).HasValue("run.started-by");
        return ReadAlone(new(settings) { IsLocal = isLocal }, strategies ?? StrategyCatalogue.Open);
    }

    /// <inheritdoc cref="ReadStored(string, string, StrategyCatalogue)"/>
    public static FederationOptions ReadStored(RegisteredRun run, StrategyCatalogue? strategies = null) =>
        ReadStored(run.Settings, $"settings of run {run.RunId}", strategies);

    /// <summary>Reads the settings of a run. The caller then reads its own sections and rejects unknown settings.</summary>
    /// <param name="rules">If given, receives the conflicts of a training run, which the caller reports with its own.</param>
    public static FederationOptions Read(ConfigSection root, SettingRules? rules = null, StrategyCatalogue? strategies = null) =>
        Read(root, TableTraining.Usual, rules, strategies);

    /// <summary>Reads a configuration that contains only a study on the sites' own tables.</summary>
    public static StudyOptions ReadStudy(ConfigSection root)
    {
        StudyOptions options = StudyRun.Read(root, StudyRun.Usual(root, isLocal: false));
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>
    /// Reads an analysis run for a process that holds the tables of all sites. Every analysis method that the run uses must be
    /// installed in that process.
    /// </summary>
    /// <param name="sites">The sites of a simulated folder, which have their own tables.</param>
    public static StudyOptions ReadLocalStudy(ConfigSection root, params IReadOnlyList<RehearsedSite> sites)
    {
        StudyOptions options = StudyRun.Read(root, StudyRun.Usual(root, isLocal: true)) with { Rehearsed = sites };
        StudyReader.RequireInstalled(root, options);
        return options.Data.IsTable || options.ReadsSiteData ? options : throw root.Error("data",
            "found no table. To run in one process, set data.source = csv and list each site's file in data.csv.files, or "
            + "specify one file in data.csv.file and its site column in data.csv.key. To use the tables on the sites' nodes "
            + "instead, run fedactors start.");
    }

    /// <summary>Reads a seed node's run settings with the defaults of earlier releases.</summary>
    internal static FederationOptions ReadAsEarlierSeed(ConfigSection root, StrategyCatalogue? strategies = null) =>
        Read(root, TableTraining.EarlierForSeed, rules: null, strategies);

    /// <summary>
    /// Reads the settings that a node shares with the run. The node uses all of its data unless <c>data.centres</c> partitions
    /// it. Run settings that a node does not use are still read and validated, so that one file can configure both the run and
    /// the node.
    /// </summary>
    internal static TrainingOptions ReadForNode(ConfigSection root, StrategyCatalogue? strategies = null)
    {
        FederationOptions usual = FederationSettings.Defaults;
        usual = usual with { Data = usual.Data with { Centres = 1, RunMayNameLabel = true } };
        return TrainingReader.ReadForNode(root, Install(usual, strategies));
    }

    private static FederationOptions Install(FederationOptions usual, StrategyCatalogue? strategies) =>
        strategies is null ? usual : usual with { Strategy = usual.Strategy with { Catalogue = strategies } };

    /// <summary>Decides the kind of the run.</summary>
    /// <param name="chooseDefaults">Returns the defaults of a training.</param>
    private static FederationOptions Read(
        ConfigSection root, Func<ConfigSection, FederationOptions> chooseDefaults, SettingRules? rules,
        StrategyCatalogue? strategies) => StudyRun.IsIn(root)
        ? StudyRun.Read(root, Install(StudyRun.Usual(root, isLocal: false), strategies))
        : TrainingReader.Read(root, Install(chooseDefaults(root), strategies), rules);
}
