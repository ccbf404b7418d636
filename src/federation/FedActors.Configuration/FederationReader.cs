using System.Text.Json.Nodes;

namespace FedActors.Configuration;

/// <summary>
/// Reads a federated run from a configuration. Every setting has a default and a range. An invalid value causes a
/// <see cref="HoconException"/> that gives the location, the setting, the allowed values and the fix.
/// </summary>
/// <param name="kinds">The installed kinds of run. A file that none of them recognises trains in rounds.</param>
internal sealed class FederationReader(ISettingsModule module, IReadOnlyList<IKindSettings> kinds) : ISettingsWriter
{
    /// <summary>The reader of a process without a module, which only trains in rounds.</summary>
    public static FederationReader Plain { get; } = new(new NoModule(), []);

    public static IReadOnlyList<string> SimulatorSections { get; } =
        ["cluster", "devices", "network", "membership", "faults", "concurrent", "table", "fleet"];

    public ISettingsModule Module => module;

    public IReadOnlyList<IKindSettings> Kinds => kinds;

    /// <summary>The general defaults, for options that code creates and this reader is to write.</summary>
    public FederationOptions Defaults => field ??= Install(FederationSettings.Defaults, strategies: null);

    /// <summary>The top-level settings that the module and the kinds add.</summary>
    public SettingSection<FederationOptions> Added => field ??= kinds.Aggregate(
        new SettingSection<FederationOptions>().With(module.RunSection, o => o, (_, v) => v),
        (all, kind) => all.With(kind.Section, o => o, (_, v) => v));

    public SettingSection<NodeOptions> NodeSection => field ??= NodeSettings.CreateSection(module.NodeSection);

    public SettingFile RunReference => field ??= ReferenceConfiguration.DescribeRun(Section);

    public SettingFile NodeReference => field ??= ReferenceConfiguration.DescribeNode(NodeSection);

    private SettingSection<FederationOptions> Section => field ??= FederationSettings.CreateSection(Added, module.ModelSection);

    /// <summary>Returns a reader that also knows this kind of run.</summary>
    public FederationReader With(IKindSettings kind) => new(module, [.. kinds, kind]);

    /// <summary>Returns the kind that recognises the file, or null if the file trains in rounds.</summary>
    public IKindSettings? FindKind(ConfigSection root) => kinds.FirstOrDefault(kind => kind.IsIn(root));

    /// <summary>
    /// Reads a configuration that contains only a run. Simulator sections are skipped and unknown settings are rejected.
    /// </summary>
    /// <param name="strategies">The strategies that the run may name without an assembly; null for the built-in ones.</param>
    public FederationOptions ReadAlone(ConfigSection root, StrategyCatalogue? strategies = null)
    {
        FederationOptions options = Read(root, rules: null, strategies);
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>Reads a run that will be submitted to a cluster, which has its own strategies installed.</summary>
    /// <param name="own">What the submitting program has installed; null for nothing.</param>
    public FederationOptions ReadForCluster(ConfigSection root, StrategyCatalogue? own = null)
    {
        FederationOptions options = ReadAlone(root, (own ?? StrategyCatalogue.Open) with { IsOpen = true });
        return options with { Strategy = options.Strategy.WithoutAssembly() };
    }

    /// <summary>
    /// Reads a run from text alone: this opens no file, loads no assembly, and uses neither includes nor the environment.
    /// </summary>
    /// <param name="source">The name of the source in error messages.</param>
    public FederationOptions ReadText(string text, string source, StrategyCatalogue? strategies = null) =>
        ReadAlone(new(HoconDocument.ParseText(text, source)), strategies ?? StrategyCatalogue.Open);

    /// <summary>
    /// Reads settings that <see cref="EffectiveConfiguration"/> has written, such as those in a store. A run from a host's own
    /// file loads its <c>strategy.assembly</c> again. A submitted run is read as by <see cref="ReadText"/>.
    /// </summary>
    /// <param name="strategies">The installed strategies, if this process is to lead the run.</param>
    public FederationOptions ReadStored(string text, string source, StrategyCatalogue? strategies = null)
    {
        HoconObject settings = HoconDocument.ParseText(text, source);
        bool isLocal = !new ConfigSection(settings).HasValue("run.started-by");
        return ReadAlone(new(settings) { IsLocal = isLocal }, strategies ?? StrategyCatalogue.Open);
    }

    /// <inheritdoc cref="ReadStored(string, string, StrategyCatalogue)"/>
    public FederationOptions ReadStored(RegisteredRun run, StrategyCatalogue? strategies = null) =>
        ReadStored(run.Settings, $"settings of run {run.RunId}", strategies);

    /// <summary>Reads a stored run, or returns null if another release has written settings that cannot be read.</summary>
    public FederationOptions? FindStored(RegisteredRun run)
    {
        try
        {
            return ReadStored(run);
        }
        catch (Exception error) when (error is HoconException or MalformedInputException)
        {
            return null;
        }
    }

    /// <summary>Reads the settings of a run. The caller then reads its own sections and rejects unknown settings.</summary>
    /// <param name="rules">If given, receives the conflicts of a training run, which the caller reports with its own.</param>
    public FederationOptions Read(ConfigSection root, SettingRules? rules = null, StrategyCatalogue? strategies = null) =>
        Read(root, module.ChooseDefaults, rules, strategies);

    /// <summary>Reads a seed node's run settings with the defaults of earlier releases.</summary>
    public FederationOptions ReadAsEarlierSeed(ConfigSection root, StrategyCatalogue? strategies = null) =>
        Read(root, module.ChooseEarlierDefaults, rules: null, strategies, isAsStated: true);

    /// <summary>Reads a run that has begun without the defaults that <see cref="FederationOptions.IsAsStated"/> names.</summary>
    public FederationOptions ReadAsStated(ConfigSection root, StrategyCatalogue? strategies = null) =>
        Read(root, module.ChooseDefaults, rules: null, strategies, isAsStated: true);

    /// <summary>
    /// Reads the settings that a node shares with the run. The node uses all of its data unless <c>data.centres</c> partitions
    /// it. Run settings that a node does not use are still read and validated, so that one file can configure both the run and
    /// the node.
    /// </summary>
    public TrainingOptions ReadForNode(ConfigSection root, StrategyCatalogue? strategies = null)
    {
        FederationOptions usual = FederationSettings.Defaults;
        usual = usual with { Data = usual.Data with { Centres = 1, RunMayNameLabel = true } };
        return TrainingReader.ReadForNode(root, Install(usual, strategies));
    }

    /// <summary>Reads what a file states, before the rules of its kind of run complete it.</summary>
    /// <param name="usual">The defaults.</param>
    /// <param name="isOpen">Whether the file may name selections and rules that this process has not installed.</param>
    public FederationOptions ReadStated(ConfigSection root, FederationOptions usual, bool isOpen)
    {
        FederationOptions options = module.CompleteStated(root, Section.Read(root, AdaptedClients.Defaults(root, usual)));
        options = options with { Run = TimeoutSettings.Read(root, options.Run) };
        return OwnMethods.Resolve(root, options, isOpen);
    }

    public JsonObject Write(FederationOptions options, bool isIdentity) =>
        Section.Write(options, FederationSettings.Defaults, isIdentity);

    private FederationOptions Install(FederationOptions usual, StrategyCatalogue? strategies) => usual with
    {
        Writer = this,
        Sources = module.Sources,
        Strategy = usual.Strategy with { Catalogue = strategies ?? usual.Strategy.Catalogue },
    };

    /// <param name="chooseDefaults">Returns the defaults of a training.</param>
    private FederationOptions Read(
        ConfigSection root, Func<ConfigSection, FederationOptions> chooseDefaults, SettingRules? rules,
        StrategyCatalogue? strategies, bool isAsStated = false) => FindKind(root) is { } kind
        ? kind.Read(root, Install(FederationSettings.Defaults with { IsAsStated = isAsStated }, strategies))
        : TrainingReader.Read(root, Install(chooseDefaults(root) with { IsAsStated = isAsStated }, strategies), rules);

    private sealed class NoModule : ISettingsModule;
}

internal static class OptionsReader
{
    extension(FederationOptions options)
    {
        /// <summary>The reader that has read these options. It can read the other runs of the same process.</summary>
        public FederationReader Reader => options.Writer as FederationReader ?? FederationReader.Plain;

        /// <inheritdoc cref="ISettingsModule.RestoreDefaults"/>
        public FederationOptions AsBegun(RegisteredRun known) => options.Reader.Module.RestoreDefaults(options, known);
    }
}
