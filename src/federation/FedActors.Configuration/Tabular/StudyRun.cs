namespace FedActors.Configuration.Tabular;

/// <summary>Reads a study's run file, and knows its defaults and the settings that have no effect in it.</summary>
internal static class StudyRun
{
    private static readonly string[] TrainingOnly =
    [
        "model", "trainer", "training", "strategy", "compression", "selection", "privacy", "export", "aggregation", "run",
        "partition.test-share", "data.label", "data.regression", "data.test-share", "data.split", "data.declared",
        "data.time-column", "data.time-format",
        .. new[] { "label", "regression", "test-share", "standardise", "missing-values" }.SelectMany(
            name => new[] { $"data.csv.{name}", $"data.sql.{name}" }),
    ];

    private static readonly string[] StillUsed =
    [
        "aggregation.encryption", "run.sites", "run.members-min", "run.uploads-min", "run.deadline", "run.receipts",
        "run.attempts-max", "run.retry-delay", "run.resend-interval", "run.silence-max", "run.suspicion", "run.reconnect-grace",
        "run.time-budget", "run.started-by", "run.wait-max", "data.asks-about-series",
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

    /// <summary>Reads a configuration that contains only a study on the sites' own tables.</summary>
    public static StudyOptions ReadAlone(ConfigSection root)
    {
        StudyOptions options = Read(root, TabularSettings.Reader.Defaults, isLocal: false);
        HostSettings.RejectUnknown(root);
        return options;
    }

    /// <summary>
    /// Reads an analysis run for a process that holds the tables of all sites. Every analysis method that the run uses must be
    /// installed in that process.
    /// </summary>
    /// <param name="sites">The sites of a simulated folder, which have their own tables.</param>
    public static StudyOptions ReadLocal(ConfigSection root, params IReadOnlyList<RehearsedSite> sites)
    {
        StudyOptions options = Read(root, TabularSettings.Reader.Defaults, isLocal: true) with { Rehearsed = sites };
        StudyReader.RequireInstalled(root, options);
        return options.Data.IsTable || options.ReadsSiteData ? options : throw root.Error("data",
            "found no table. To run in one process, set data.source = csv and list each site's file in data.csv.files, or "
            + "specify one file in data.csv.file and its site column in data.csv.key. To use the tables on the sites' nodes "
            + "instead, run fedactors start.");
    }

    /// <summary>Reads a file for which <see cref="IsIn"/> holds.</summary>
    /// <param name="usual">The general defaults.</param>
    /// <param name="isLocal">Whether this process holds the tables of all sites.</param>
    /// <exception cref="HoconException">A setting is invalid, or is not supported for this form of study.</exception>
    public static StudyOptions Read(ConfigSection root, FederationOptions usual, bool isLocal)
    {
        FederationOptions read =
            usual.Reader.ReadStated(root, ChooseDefaults(root, usual, isLocal), usual.Strategy.Catalogue.IsOpen);

        // A study has no updates to compress.
        FederationOptions stated = AutomaticDefaults.Add(root, read) with { Run = read.Run };
        StudyPlan? analyses = StudyReader.Read(root, stated);
        StudyForm form = ChooseForm(stated, analyses);
        var rules = new SettingRules();
        new FileRules(rules, root, stated, isNode: false).AddStated();
        new StudyRules(rules, root, stated).Add(form, analyses);
        FileRules.Require(root, rules);

        StudyOptions study = form switch
        {
            StudyForm.Scoring => ScoreRun.Create(root, stated, analyses),
            StudyForm.Trees => TreeRun.Create(root, stated),
            StudyForm.Contest => ContestRun.Create(root, stated),
            StudyForm.PrivateModel => PrivateModelRun.Create(root, stated),
            _ => CreateAnalyses(stated, analyses!),
        };
        return RunSplit.NoteEarlier(PersonPrivacySettings.Apply(root, DropRounds(root, study)));
    }

    /// <summary>
    /// Explains why a setting has no effect in an analysis run, or returns null if the setting may have an effect.
    /// </summary>
    public static string? WhyIgnored(string path, StudyOptions study)
    {
        (StudyPlan plan, RunOptions run) = (study.Plan, study.Run);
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

        if (study is ScoringOptions)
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

    /// <summary>
    /// Returns the defaults. The sites are assumed to hold the data, unless the run is a single-process run whose file names
    /// the tables.
    /// </summary>
    private static FederationOptions ChooseDefaults(ConfigSection root, FederationOptions usual, bool isLocal)
    {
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

    private static StudyForm ChooseForm(FederationOptions stated, StudyPlan? analyses) => stated switch
    {
        _ when stated.Run.RoundsMax == 0 || analyses is { ScoresModel: true } => StudyForm.Scoring,
        _ when analyses is not null => StudyForm.Analyses,
        { Model.Kind: ModelKind.Trees } => StudyForm.Trees,
        { PersonPrivacy: not null } => StudyForm.PrivateModel,
        { Model.Kind: ModelKind.Auto } => StudyForm.Contest,
        _ => throw new ArgumentException("The file describes no study.", nameof(stated)),
    };

    /// <summary>Analyses have no model, no label and no test rows.</summary>
    private static StudyOptions CreateAnalyses(FederationOptions stated, StudyPlan plan)
    {
        DataOptions data = stated.Data;
        plan = data.Request.Derive is { } derived ? plan with { Intervals = DerivedColumn.IntervalsOf(derived) } : plan;
        return new StudyOptions(stated, plan)
        {
            Model = new(),
            Data = data with
            {
                SentDefaults = [],
                Split = default,
                Request = data.Request with { Label = null, Regression = null, TestShare = null, TimeColumn = null },
                Csv = data.Csv with
                {
                    TestShare = FederationSettings.Defaults.Data.Csv.TestShare,
                    Table = data.Csv.Table with { Label = null, IsRegression = false },
                },
            },
        };
    }

    /// <summary>Resets what only training in rounds uses, so that it affects neither the study nor its identity.</summary>
    private static StudyOptions DropRounds(ConfigSection root, StudyOptions study)
    {
        (FederationOptions usual, StudyPlan plan, RunOptions run) = (FederationSettings.Defaults, study.Plan, study.Run);
        return study with
        {
            MasksByDefault = !root.HasValue("aggregation.encryption"),
            Strategy = usual.Strategy with { Catalogue = study.Strategy.Catalogue },
            SyntheticTraining = false,
            IsAutomatic = plan is { ChoosesTrees: true } or { Analyses: [{ Kind: StudyPlan.AutoKind }] },
            Chosen = plan.ChoosesTrees ? [TreeSettings.CountPath] : [],
            Partition = study.Partition with { TestShare = 0 },
            Run = run with
            {
                RunId = study.Name,
                Seed = study.Seed,
                Population = study.Data.Centres,
                HeartbeatInterval = study.Clients.HeartbeatInterval,
                Local = usual.Run.Local with { ClassWeights = plan.TrainsTrees ? run.Local.ClassWeights : null },
                RoundsMax = usual.Run.RoundsMax,
                CohortSize = usual.Run.CohortSize,
                SelectsAll = run is { SelectsAll: true, MembersExpected: not null } && CanChangeSites(root),
                Selection = usual.Run.Selection,
            },
        };
    }
}
