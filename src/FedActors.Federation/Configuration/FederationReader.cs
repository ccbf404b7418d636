namespace FedActors.Federation.Configuration;

/// <summary>
/// Reads a federated run from a configuration. Every setting has a default and a range; a mistake is a <see cref="HoconException"/> that
/// names the place, the setting, what is allowed and the fix.
/// </summary>
internal static class FederationReader
{
    public static IReadOnlyList<string> SimulatorSections { get; } = ["cluster", "devices", "network", "membership", "faults", "table"];

    /// <summary>Reads a configuration that no one else reads: the simulator's sections are passed over, unknown settings are refused.</summary>
    /// <param name="isForCluster">Whether seeds lead the run, whose defaults are then those of <see cref="ReadForSeed"/>.</param>
    public static FederationOptions ReadAlone(ConfigSection root, bool isForCluster = false)
    {
        FederationOptions options = isForCluster ? ReadForSeed(root) : Read(root);
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>Reads a configuration that is no file, such as one in a store.</summary>
    /// <param name="source">What messages call it.</param>
    public static FederationOptions ReadText(string text, string source) => ReadAlone(new ConfigSection(HoconDocument.ParseText(text, source)));

    /// <summary>Reads the settings of a run; the caller reads its own sections and then has the root reject what is unknown.</summary>
    public static FederationOptions Read(ConfigSection root) => Read(root, TableTraining.Usual(root, FederationSettings.Defaults, isForSeed: false), isNode: false);

    /// <summary>The same for a seed, whose nodes have the tables.</summary>
    internal static FederationOptions ReadForSeed(ConfigSection root) => Read(root, TableTraining.Usual(root, FederationSettings.Defaults, isForSeed: true), isNode: false);

    /// <summary>
    /// Reads the settings that a worker node shares with the run. Its data are its own unless <c>data.centres</c> says that they are to be
    /// divided; settings of the run that a node has no use for are read and checked all the same, so that one file may serve both.
    /// </summary>
    internal static FederationOptions ReadForNode(ConfigSection root) => Read(root, FederationSettings.Defaults with { Data = FederationSettings.Defaults.Data with { Centres = 1, RunMayNameLabel = true } }, isNode: true);

    private static FederationOptions Read(ConfigSection root, FederationOptions usual, bool isNode)
    {
        FederationOptions options = FederationSettings.Section.Read(root, usual);
        options = isNode ? options : WithCohort(root, StartedFrom(options));
        LocalTraining local = options.Run.Local with
        {
            GradientOnly = options.Strategy.IsFedSgd,
            // Who has no test examples asks those who have.
            Measure = !isNode && options.Data.Source == DataSource.Declared ? options.Run.BestBy : null,
        };
        RunOptions run = options.Run with
        {
            RunId = options.Name,
            Seed = options.Seed,
            Local = options.Strategy.Create(local) is { TrainsPlainly: true, HasPersonalModels: false } ? local : local with { Strategy = options.Strategy.Terms },
            Population = options.Data.Centres,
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
        bool hasTables = options.Data.Source is DataSource.Csv or DataSource.Declared;
        return options with { Model = options.Model with { From = from }, Data = options.Data with { Schema = options.Data.Schema ?? (hasTables ? card.Schema : null) } };
    }
}

/// <summary>How a table is trained where the file does not say it: most have few rows, and a model needs many passes over these.</summary>
internal static class TableTraining
{
    public const int Rounds = 200;

    /// <summary>Passes over a centre's rows in each round.</summary>
    public const int Epochs = 5;

    /// <summary>The step of models that tell classes apart without hidden layers: they cannot run away, and find rare classes sooner.</summary>
    public const double LearningRate = 0.3;

    /// <summary>
    /// The defaults for a run that has one file here, or whose nodes agree on the columns of theirs. Where passes cost privacy, or there are none, they
    /// are those of other data; so are they where the file says how many passes there are, which is how runs of earlier releases go on as they began.
    /// </summary>
    internal static FederationOptions Usual(ConfigSection root, FederationOptions usual, bool isForSeed)
    {
        ConfigSection data = root.Section("data"), training = root.Section("training");
        string source = data.String("source", "");
        bool isTable = isForSeed ? source == "declared" && !data.HasValue("declared") && root.Section("model").String("kind", "") is not ("cnn" or "resnet18" or "lstm") : source == "csv";
        bool isFree = !root.HasValue("privacy") && !training.HasValue("example-privacy") && !root.Section("run").HasValue("mode")
            && root.Section("strategy").String("name", "") != StrategyOptions.FedSgdName;
        if (!isTable || !isFree)
        {
            return usual;
        }

        usual = usual with { Run = usual.Run with { RoundsMax = Rounds } };
        if (training.HasValue("epochs"))
        {
            return usual;
        }

        bool isFlat = root.Section("model").String("kind", "") is "softmax" or "logistic" && training.String("optimizer", "sgd") == "sgd";
        return usual with
        {
            Run = usual.Run with { Local = usual.Run.Local with { Epochs = Epochs, LearningRate = isFlat ? LearningRate : usual.Run.Local.LearningRate } },
            Strategy = usual.Strategy with { Schedule = usual.Strategy.Schedule with { Kind = ScheduleKind.Settle } },
        };
    }
}
