namespace FedActors.Configuration;

/// <summary>
/// Reads a federated run from a configuration. Every setting has a default and a range; a mistake is a <see cref="HoconException"/> that
/// names the place, the setting, what is allowed and the fix.
/// </summary>
internal static class FederationReader
{
    private static readonly string[] ScriptTraining = ["learning-rate", "epochs", "batch-size"];

    public static IReadOnlyList<string> SimulatorSections { get; } =
        ["cluster", "devices", "network", "membership", "faults", "concurrent", "table"];

    /// <summary>Reads a configuration that no one else reads: the simulator's sections are passed over, unknown settings are refused.</summary>
    public static FederationOptions ReadAlone(ConfigSection root)
    {
        FederationOptions options = Read(root);
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>Reads a configuration that is no file, such as one in a store.</summary>
    /// <param name="source">What messages call it.</param>
    public static FederationOptions ReadText(string text, string source) => ReadAlone(new ConfigSection(HoconDocument.ParseText(text, source)));

    /// <summary>Reads the settings of a run; the caller reads its own sections and then has the root reject what is unknown.</summary>
    public static FederationOptions Read(ConfigSection root) =>
        Read(root, StudySettings.AreIn(root) ? StudyRun.Usual(root, isLocal: false) : TableTraining.Usual(root), isNode: false);

    /// <summary>Reads a run of analyses for a process that holds the tables of all sites, and must have every method.</summary>
    public static FederationOptions ReadLocalStudy(ConfigSection root)
    {
        FederationOptions options = Read(root, StudyRun.Usual(root, isLocal: true), isNode: false);
        StudyReader.RequireInstalled(root, options);
        return options.Data.IsTable ? options : throw root.Error("data", "found no table. Within one process, name each site's file in "
            + "data.csv.files, or one file in data.csv.file and its column of sites in data.csv.key. fedactors start uses the sites' own tables.");
    }

    /// <summary>The same with the defaults that earlier releases gave a seed's file.</summary>
    internal static FederationOptions ReadAsEarlierSeed(ConfigSection root) =>
        StudySettings.AreIn(root) ? Read(root) : Read(root, TableTraining.EarlierForSeed(root), isNode: false);

    /// <summary>
    /// Reads the settings that a worker node shares with the run. Its data are its own unless <c>data.centres</c> says that they are to be
    /// divided; settings of the run that a node has no use for are read and checked all the same, so that one file may serve both.
    /// </summary>
    internal static FederationOptions ReadForNode(ConfigSection root) => Read(root, FederationSettings.Defaults with { Data = FederationSettings.Defaults.Data with { Centres = 1, RunMayNameLabel = true } }, isNode: true);

    private static FederationOptions Read(ConfigSection root, FederationOptions usual, bool isNode)
    {
        FederationOptions options = FederationSettings.Section.Read(root, AdaptedClients.Defaults(root, usual));
        if (options.Study is not null && !isNode)
        {
            return StudyRun.Of(root, options);
        }

        if (options.Data.Csv.Files.Count > 0 && !isNode)
        {
            throw root.Error("data.csv.files", "it applies to analyses only. To train, join the files and divide them with data.csv.key.");
        }

        // A node's file may include the run's, and takes its analyses from the seeds in any case.
        options = options with { Study = null, Validation = isNode ? null : options.Validation };
        options = isNode ? options : WithCohort(root, StartedFrom(options));
        options = options is { SyntheticTraining: true } or { Data.Schema.Picture: not null } ? TableTraining.WithoutTables(options) : options;
        options = options.Run.RoundsMax == 0 ? EvaluationRun.Of(root, options, isNode) : options;
        LocalTraining local = options.Run.Local with
        {
            GradientOnly = options.Strategy.IsFedSgd,
            // Who has no test examples asks those who have.
            Measure = isNode ? null : (options.Data.Source, options.Run.BestBy) switch
            {
                (_, ModelMeasure.Named) or (DataSource.None, ModelMeasure.Loss or ModelMeasure.Accuracy) => null,
                (DataSource.Declared or DataSource.None, var by) => by,
                _ => null,
            },
            WantsMetrics = !isNode && options is { Model.IsOfScript: true, DrawsUpdates: false, Run.Privacy: null }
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
            Privacy = options.Run.Privacy is { } promise ? PrivacySettings.Complete(root.Section("privacy"), promise, options.Run, options.Data.Centres) : null,
        };
        options = options with
        {
            // What concerns a round's updates as a whole is nothing that a node could keep or break.
            Run = isNode
                ? run with { Rule = null, Privacy = null, Encryption = null, Selection = new() }
                : RuleSettings.WithQuorum(run, isSet: root.Section("run").HasValue("uploads-min")),
        };
        options = isNode || !options.Model.IsOfScript ? options : options with
        {
            StatedTraining = [.. ScriptTraining.Where(name => root.HasValue($"training.{name}")).Select(name => name.Replace('-', '_'))],
        };
        Contradictions.Refuse(root, options, isNode);
        options.Run.Validated();
        return options;
    }

    /// <summary>Where the file does not say how many centres are asked in a round, no more are than there are.</summary>
    private static FederationOptions WithCohort(ConfigSection root, FederationOptions options) =>
        root.Section("run").HasValue("cohort") || options.Data.Centres >= options.Run.CohortSize ? options : options with { Run = options.Run with { CohortSize = options.Data.Centres } };

    /// <summary>Reads the weights that a run starts from. They have learnt from columns in certain scales, which go with them.</summary>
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
