namespace FedActors.Configuration;

/// <summary>
/// Reads a federated run from a configuration. Every setting has a default and a range. An invalid value causes a
/// <see cref="HoconException"/> that gives the location, the setting, the allowed values and the fix.
/// </summary>
internal static class FederationReader
{
    private static readonly string[] ScriptTraining = ["learning-rate", "epochs", "batch-size"];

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
        Read(root, Install(ChooseDefaults(root), strategies), isNode: false, rules);

    /// <summary>
    /// Reads an analysis run for a process that holds the tables of all sites. Every analysis method that the run uses must be
    /// installed in that process.
    /// </summary>
    /// <param name="sites">The sites of a simulated folder, which have their own tables.</param>
    public static FederationOptions ReadLocalStudy(ConfigSection root, params IReadOnlyList<RehearsedSite> sites)
    {
        FederationOptions options = Read(root, StudyRun.Usual(root, isLocal: true), isNode: false) with { Rehearsed = sites };
        StudyReader.RequireInstalled(root, options);
        return options.Data.IsTable || options.ReadsSiteData ? options : throw root.Error("data",
            "found no table. To run in one process, set data.source = csv and list each site's file in data.csv.files, or "
            + "specify one file in data.csv.file and its site column in data.csv.key. To use the tables on the sites' nodes "
            + "instead, run fedactors start.");
    }

    /// <summary>Reads a seed node's run settings with the defaults of earlier releases.</summary>
    internal static FederationOptions ReadAsEarlierSeed(ConfigSection root, StrategyCatalogue? strategies = null) =>
        StudyRun.IsIn(root)
            ? Read(root, rules: null, strategies)
            : Read(root, Install(TableTraining.EarlierForSeed(root), strategies), isNode: false);

    /// <summary>
    /// Reads the settings that a node shares with the run. The node uses all of its data unless <c>data.centres</c> partitions
    /// it. Run settings that a node does not use are still read and validated, so that one file can configure both the run and
    /// the node.
    /// </summary>
    internal static FederationOptions ReadForNode(ConfigSection root, StrategyCatalogue? strategies = null)
    {
        FederationOptions usual = FederationSettings.Defaults;
        usual = usual with { Data = usual.Data with { Centres = 1, RunMayNameLabel = true } };
        return Read(root, Install(usual, strategies), isNode: true);
    }

    private static FederationOptions Install(FederationOptions usual, StrategyCatalogue? strategies) =>
        strategies is null ? usual : usual with { Strategy = usual.Strategy with { Catalogue = strategies } };

    private static FederationOptions Read(ConfigSection root, FederationOptions usual, bool isNode, SettingRules? shared = null)
    {
        FederationOptions options = FederationSettings.Section.Read(root, AdaptedClients.Defaults(root, usual));
        options = options with { Run = TimeoutSettings.Read(root, options.Run) };
        options = OwnMethods.Resolve(root, options, isOpen: isNode || usual.Strategy.Catalogue.IsOpen);
        bool isStudy = (options.Study is not null || options.Model.IsOfStudy || options.PersonPrivacy is not null) && !isNode;
        SettingRules rules = shared ?? new();
        new FileRules(rules, root, options, isNode).AddStated(isStudy);
        if (isStudy)
        {
            options = options is { Study: { } plan, Data.Request.Derive: { } derived }
                ? options with { Study = plan with { Intervals = DerivedColumn.IntervalsOf(derived) } } : options;
            new FileRules(rules, root, options, isNode).AddStudy();
            FileRules.Require(root, rules);
            return RunSplit.NoteEarlier(StudyRun.Of(root, options));
        }

        // A node's configuration may include the run file, but the node always receives its analysis and tree settings from the
        // seed nodes.
        options = !options.Model.IsOfStudy ? options : options with
        {
            Model = usual.Model,
            Run = options.Run with { BestBy = null, BestDirection = null, Patience = 0, Target = null, Local = usual.Run.Local },
        };
        options = options with { Study = null, PersonPrivacy = null, Validation = isNode ? null : options.Validation };
        if (!isNode)
        {
            options = WithCohort(root, RunSplit.NoteEarlier(StartedFrom(options)));
            ScoreRun.RequireRounds(root, options);
        }

        options = options is { SyntheticTraining: true } or { Data.Schema.Picture: not null } ? TableTraining.WithoutTables(options) : options;
        options = options.Run.RoundsMax == 0 ? EvaluationRun.Of(options, isNode) : options;
        options = AutomaticRun.Of(root, options, isNode);
        LocalTraining local = options.Run.Local with
        {
            GradientOnly = options.Strategy.IsFedSgd,
            // If the leader has no test examples, it asks the sites to measure the run.best-by metric.
            Measure = isNode ? null : (options.Data.Source, options.Run.BestBy) switch
            {
                (_, ModelMeasure.Named) or (DataSource.None, ModelMeasure.Loss or ModelMeasure.Accuracy) => null,
                (DataSource.Declared or DataSource.None, var by) => by,
                _ => null,
            },
            WantsMetrics = !isNode && options is { Model.IsOfSiteCode: true, DrawsUpdates: false, Run.Privacy: null }
                && options.Run is { Versions: null } or { Encryption: null },
        };
        RunOptions run = options.Run with
        {
            RunId = options.Name,
            Seed = options.Seed,
            Local = options.Strategy.Create(local) is { TrainsPlainly: true, HasPersonalModels: false } ? local
                : local with { Strategy = local.Strategy ?? options.Strategy.Terms },
            Population = options.Data.Centres,
            SitesKeepState = options.Model.IsOfScript,
            ServerSchedule = options.Strategy.Schedule.Over(options.Run.RoundsMax),
            HeartbeatInterval = options.Clients.HeartbeatInterval,
            Privacy = options.Run.Privacy is { } promise ? PrivacySettings.Complete(rules, promise, options) : null,
            Encryption = options.Run.AdaptsRing && !root.HasValue("aggregation.weight-max")
                ? options.Run.Encryption! with { WeightMax = AggregationSettings.WeightLimit } : options.Run.Encryption,
        };
        options = options with
        {
            // Clear these options on a node: they apply to all of a round's updates together, so a single node can neither
            // enforce nor violate them.
            Run = isNode
                ? run with { Rule = null, Privacy = null, Encryption = null, Selection = new() }
                : RuleSettings.WithQuorum(run, isSet: root.Section("run").HasValue("uploads-min")),
        };
        options = isNode || !options.Model.IsOfScript ? options : options with
        {
            StatedTraining = [.. ScriptTraining.Where(name => root.HasValue($"training.{name}")).Select(name => name.Replace('-', '_'))],
        };
        options = PacedRun.Of(root, options, isNode);
        new FileRules(rules, root, options, isNode).AddTraining();
        if (!rules.Conflicts.Any())
        {
            options.Run.Validated();
        }
        else if (shared is null)
        {
            FileRules.Require(root, rules);
        }

        return options;
    }

    private static FederationOptions ChooseDefaults(ConfigSection root) =>
        StudyRun.IsIn(root) ? StudyRun.Usual(root, isLocal: false) : TableTraining.Usual(root);

    /// <summary>Caps the default cohort size at the number of sites.</summary>
    private static FederationOptions WithCohort(ConfigSection root, FederationOptions options) =>
        options.Run.SelectsAll ? options with { Run = options.Run with { CohortSize = options.Data.Centres } }
            : root.Section("run").HasValue("cohort") || options.Data.Centres >= options.Run.CohortSize
                ? options : options with { Run = options.Run with { CohortSize = options.Data.Centres } };

    /// <summary>
    /// Computes the digest of the initial weights and adopts the schema stored with them. The weights are valid only for the
    /// column scaling that they were trained with.
    /// </summary>
    private static FederationOptions StartedFrom(FederationOptions options)
    {
        if (options.Model.From is not { } from)
        {
            return options;
        }

        from = from.Identified(out ModelCard card);
        bool hasTables = options.Data.IsTable || options.Data.Source == DataSource.Declared;
        return options with { Model = options.Model with { From = from }, Data = options.Data with { Schema = options.Data.Schema ?? (hasTables ? card.Schema : null) } };
    }
}
