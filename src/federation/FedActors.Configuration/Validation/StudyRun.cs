namespace FedActors.Configuration.Validation;

/// <summary>The defaults of an analysis or boosted-tree run, and the settings that have no effect in it.</summary>
internal static class StudyRun
{
    private static readonly string[] TrainingOnly =
    [
        "model", "trainer", "training", "strategy", "compression", "selection", "privacy", "export", "aggregation", "run",
        "partition.test-share", "data.label", "data.regression", "data.test-share", "data.split", "data.declared",
        "data.time-column",
        .. new[] { "label", "regression", "test-share", "standardise", "missing-values" }.SelectMany(
            name => new[] { $"data.csv.{name}", $"data.sql.{name}" }),
    ];

    private static readonly string[] StillUsed =
    [
        "aggregation.encryption", "run.sites", "run.members-min", "run.uploads-min", "run.deadline", "run.receipts",
        "run.attempts-max", "run.retry-delay", "run.resend-interval", "run.silence-max", "run.suspicion", "run.reconnect-grace",
        "run.time-budget", "run.started-by", "run.wait-max",
    ];

    // A copy of the run file of init has these, and may go on to fix its sites. It then still asks all of them.
    private static readonly string[] OfExpectation = ["run.cohort", "run.members-expected", "run.shift-min"];

    private static readonly string[] OfAttendance =
        ["run.deadline-min", "run.deadline-max", "run.adaptive-deadline", "run.reconvene-max"];

    public static bool IsIn(ConfigSection root) => StudySettings.AreIn(root) || TrainsModel(root);

    /// <summary>
    /// Whether the run trains a model from sums over its sites: trees, a contest, or a private model.
    /// </summary>
    public static bool TrainsModel(ConfigSection root) =>
        TreeSettings.AreIn(root) || (root.HasValue($"{PersonPrivacy.Name}.epsilon") && !StudySettings.AreIn(root));

    /// <summary>Whether the run could continue with other sites. Scores and cross-validation describe stated rows.</summary>
    public static bool CanChangeSites(ConfigSection root) => TrainsModel(root)
        && !root.HasValue("run.sites") && !root.HasValue("validation") && root.Int("run.rounds", 1) > 0;

    /// <summary>
    /// Returns the defaults. The sites are assumed to hold the data, unless the run is a single-process run whose file names
    /// the tables.
    /// </summary>
    public static FederationOptions Usual(ConfigSection root, bool isLocal)
    {
        FederationOptions usual = FederationSettings.Defaults;
        bool hasFile = root.String("data.csv.file", "").Length > 0 || root.HasValue("data.csv.files");
        bool hasKey = root.HasValue("data.csv.key") || root.HasValue("data.sql.key");
        return usual with
        {
            Name = TrainsModel(root) ? SettingType.Kebab(root.Choice("model.kind", ModelKind.Softmax)) : "study",

            // Receipts are off by default for boosted trees, because training takes hundreds of rounds and a site stores each
            // receipt as a separate file.
            Run = TrainsModel(root) ? usual.Run with { Receipts = ReceiptDemand.Off } : usual.Run,
            Partition = usual.Partition with { Kind = isLocal && hasKey ? PartitionKind.Natural : usual.Partition.Kind },
            Data = usual.Data with
            {
                Source = !isLocal ? DataSource.Declared : hasFile ? DataSource.Csv
                    : root.HasValue("data.sql.query") ? DataSource.Sql : DataSource.Declared,
                RunMayNameLabel = !TrainsModel(root),
            },
        };
    }

    /// <summary>Resets the training-only options, so that they affect neither the run nor its identity.</summary>
    /// <exception cref="HoconException">A setting is not supported for analyses.</exception>
    public static FederationOptions Of(ConfigSection root, FederationOptions options)
    {
        FederationOptions study = WithoutTraining(root, options);
        if (ScoreRun.IsAskedBy(options))
        {
            return ScoreRun.Complete(root, options, study);
        }

        if (options is { PersonPrivacy: not null, Study: null, Model.Kind: not ModelKind.Trees })
        {
            return PersonPrivacySettings.Apply(root, PrivateModelRun.Of(root, options, study));
        }

        if (options.Model.Kind == ModelKind.Auto)
        {
            return ContestRun.Of(root, options, study);
        }

        return PersonPrivacySettings.Apply(root, options.Study is null ? TreeRun.Of(root, options, study) : study);
    }

    private static FederationOptions WithoutTraining(ConfigSection root, FederationOptions options)
    {
        FederationOptions usual = FederationSettings.Defaults;
        (DataOptions data, CsvOptions csv, RunOptions run) = (options.Data, options.Data.Csv, options.Run);
        return options with
        {
            MasksByDefault = !root.HasValue("aggregation.encryption"),
            Model = usual.Model,
            Strategy = usual.Strategy with { Catalogue = options.Strategy.Catalogue },
            SyntheticTraining = false,
            IsAutomatic = false,
            Chosen = [],
            Partition = options.Partition with { TestShare = 0 },
            Data = data with
            {
                SentDefaults = [],
                Split = default,
                Request = data.Request with { Label = null, Regression = null, TestShare = null, TimeColumn = null },
                Csv = csv with
                {
                    TestShare = usual.Data.Csv.TestShare, Table = csv.Table with { Label = null, IsRegression = false },
                },
            },
            Run = run with
            {
                RunId = options.Name,
                Seed = options.Seed,
                Population = data.Centres,
                HeartbeatInterval = options.Clients.HeartbeatInterval,
                Local = usual.Run.Local,
                RoundsMax = usual.Run.RoundsMax,
                CohortSize = usual.Run.CohortSize,
                SelectsAll = run is { SelectsAll: true, MembersExpected: not null } && CanChangeSites(root),
                Selection = usual.Run.Selection,
            },
        };
    }

    /// <summary>Rejects analysis runs, for commands that support only training.</summary>
    /// <exception cref="HoconException">The file describes analyses.</exception>
    public static void RequireTraining(ConfigSection root, FederationOptions options)
    {
        if (options.Study is { TrainsModel: true })
        {
            throw root.Error("model.kind",
                $"found {SettingType.Kebab(options.Model.Kind)}, which this command does not support. "
                + "Use fedactors run, simulate, sweep or start.");
        }

        if (options.Study is not null)
        {
            throw root.Error(root.HasValue(StudySettings.Several) ? StudySettings.Several : StudySettings.One,
                "this command is for runs that train a model. Analyses are computed by fedactors run, simulate or start.");
        }
    }

    /// <summary>
    /// Explains why a setting has no effect in an analysis run, or returns null if the setting may have an effect.
    /// </summary>
    public static string? WhyIgnored(string path, StudyPlan plan, RunOptions run)
    {
        bool IsUnder(string name) => path == name || path.StartsWith($"{name}.", StringComparison.Ordinal);
        bool choosesSites =
            (run.MembersExpected is not null && OfExpectation.Any(IsUnder)) || (run.SelectsAll && OfAttendance.Any(IsUnder));
        if (StillUsed.Any(IsUnder) || !TrainingOnly.Any(IsUnder) || choosesSites)
        {
            return null;
        }

        if (path == "data.split" && plan is { SharesHoldOut: true, Privacy: null })
        {
            return null;
        }

        if (plan.ScoresModel)
        {
            return ScoreRun.WhyIgnored(path, plan);
        }

        if (plan.TrainsModel)
        {
            return plan.Analyses[0].Kind switch
            {
                StudyPlan.TreesKind => TreeRun.WhyIgnored(path, plan),
                StudyPlan.AutoKind => ContestRun.WhyIgnored(path),
                _ => PrivateModelRun.WhyIgnored(path),
            };
        }

        return "has no effect in an analysis run, which " + (
            path.EndsWith("test-share", StringComparison.Ordinal) ? "uses all rows. To hold out rows, set validation.folds."
            : path.EndsWith("label", StringComparison.Ordinal) ? "takes its outcome from the formula."
            : path.EndsWith("missing-values", StringComparison.Ordinal) ? "excludes incomplete rows and counts them."
            : "trains nothing, queries every site in every round, and ends when the analyses have finished.");
    }
}
