namespace FedActors.Runs.Jobs;

/// <summary>The automatic settings of a run that options describe, as <c>path=value</c> settings.</summary>
internal static class RunDefaults
{
    public const string BoundedWait = "run.wait-max=auto";

    private const int FewSites = 5;

    private static readonly string[] FixedPacing = ["run.task-sizing.enabled", "run.adaptive-deadline.enabled"];
    private static readonly string[] CohortSizes = ["run.cohort", "run.members-min", "run.uploads-min"];
    private static readonly string[] FixedCohort = ["run.cohort", "run.over-selection", "privacy", "selection"];
    private static readonly string[] NoNewModel = ["model.from", "analysis", "analyses"];
    private static readonly string[] LabelPaths = ["data.label", "data.csv.label", "data.sql.label"];

    public static bool NamesLabel(ConfigSection stated) => LabelPaths.Any(stated.HasValue);

    public static IEnumerable<string> KeepUnstated(ConfigSection stated, IEnumerable<string> defaults) =>
        defaults.Where(setting => !stated.HasValue(setting.Split('=')[0]));

    /// <summary>
    /// Generated data for sites without files. The sites share one task and have equally many rows, so a run also learns
    /// while some of them are absent. There is no partition, because <c>start</c> would warn of it in a copy of the run file.
    /// </summary>
    public static string[] ChooseGeneratedData(ConfigSection stated) => stated.HasValue("data.synthetic")
        ? ["data.source=synthetic", "data.synthetic.examples-max=2000"]
        :
        [
            "data.source=blobs", "data.blobs.classes=10", "data.blobs.features=20", "data.blobs.separation=0.8",
            "data.blobs.examples=1000", "data.blobs.test-examples=200",
        ];

    /// <summary>Gives generated and published data the <see cref="AutomaticDefaults"/> too. A run file must state them.</summary>
    /// <param name="parseWith">Parses the run with one more default.</param>
    /// <param name="isGenerated">Whether the run uses the generated data of <c>init</c>.</param>
    /// <param name="installed">What the program has registered; null for nothing.</param>
    public static string[] ChooseTraining(
        FederationReader reader, Func<string, ConfigSection> parseWith, bool isGenerated, StrategyCatalogue? installed = null)
    {
        const string Automatic = "training.automatic=true";
        ConfigSection root = parseWith(Automatic);
        FederationOptions tried = reader.ReadForCluster(root, installed);
        List<string> settings = [.. ChooseLearningRate(tried, isGenerated)];

        // A reader that lacks the user's strategy cannot choose for it, so the choices are written down.
        if (AutomaticDefaults.AppliesTo(tried) && StrategyCatalogue.BuiltIn.Names.Contains(tried.Strategy.Name))
        {
            return [.. settings];
        }

        if (tried.IsAutomatic && AutomaticDefaults.CanBeAutomatic(tried))
        {
            settings.Add(Automatic);
        }

        if (tried is TrainingOptions && AutomaticDefaults.CanCompress(root, tried))
        {
            settings.Add("compression.automatic=true");
        }

        return [.. settings];
    }

    /// <summary>Returns the settings that a Flower app's server asks for, unless the user has stated others.</summary>
    /// <param name="run">The run without these defaults, with this machine's Python.</param>
    /// <param name="server">Keeps the app's server for the run; null if the caller will not run it.</param>
    public static string[] ChooseForApp(Func<string, bool> isStated, FederationOptions run, ServerStarter? server = null)
    {
        (int? rounds, LeadTerms? lead) = ReadPlan(run, server);
        int? needed = lead is { NeedsScores: true } ? 2 * rounds : rounds;
        List<string> settings = needed > 0 ? [$"run.rounds={needed}"] : [];
        if (lead is not null && !run.Run.IsEvaluation)
        {
            if (isStated("run.rounds") && run.Run.RoundsMax >= rounds && run.Run.RoundsMax < needed)
            {
                throw new UsageException($"{lead.Reason}, so each of the app's {rounds} rounds is followed by one in which the "
                    + $"sites only score its model. Set run.rounds = {needed}, or remove that setting.");
            }

            // Flower waits for every site that it has chosen.
            settings.AddRange(["run.led-by-app=true", "run.deadline=1h"]);
            settings.AddRange(LowerQuorum(lead, run.Run.UploadsMin, isStated("run.uploads-min")));
        }

        return [.. settings.Where(setting => !isStated(setting.Split('=')[0]))];
    }

    /// <summary>Returns the setting that makes a run ask for its time column, unless that is stated or excluded.</summary>
    /// <inheritdoc cref="LeavesTimeOpen" path="/param"/>
    public static string[] AskAboutSeries(FederationReader reader, Func<string[], ConfigSection> parseWith) =>
        LeavesTimeOpen(reader, parseWith) ? ["data.asks-about-series=true"] : [];

    /// <summary>Whether a new model could be tested on the latest rows, and the user has said nothing about that.</summary>
    /// <param name="parseWith">Parses the run with further settings.</param>
    public static bool LeavesTimeOpen(FederationReader reader, Func<string[], ConfigSection> parseWith)
    {
        ConfigSection stated = parseWith([]);
        if (!NamesLabel(stated) || stated.IsStated("data.time-column") || NoNewModel.Any(stated.HasValue))
        {
            return false;
        }

        try
        {
            reader.ReadForCluster(parseWith(["data.time-column=time"]));
            return true;
        }
        catch (HoconException)
        {
            // Some settings, such as validation.folds, exclude a time column. The warning then remains.
            return false;
        }
    }

    /// <summary>Whether the run is of a kind that needs the same sites in every sum.</summary>
    public static bool HasFixedSites(FederationReader reader, ConfigSection stated) =>
        reader.FindKind(stated) is { } kind && !(kind.CanChangeSites(stated) && SelectsAll(stated));

    /// <summary>Returns the defaults of a run among known sites. Its result does not depend on which site starts first.</summary>
    /// <param name="present">The number of sites with which the run begins.</param>
    /// <param name="quorumMin">The lowest quorum that the sites accept.</param>
    /// <param name="usesSiteData">Whether each site reads its own table or images.</param>
    public static IEnumerable<string> ChooseForSites(
        FederationReader reader, ConfigSection stated, IReadOnlyList<string> sites, int present, int quorumMin, bool usesSiteData)
    {
        const string SiteData = "data.source=declared";
        if (HasFixedSites(reader, stated))
        {
            return [BoundedWait, SiteData, $"run.sites=[{string.Join(", ", sites.Select(HoconText.Quoted))}]"];
        }

        bool hasOwnData = usesSiteData || stated.String("data.source", "") == "none";
        if (hasOwnData && reader.FindKind(stated) is null && !stated.HasValue("aggregation.encryption") && !SelectsSites(stated))
        {
            // The default masks need a second site. A run that may begin with one does without them.
            quorumMin = Math.Max(quorumMin, Math.Min(SecAggSetting.PairSize, CountFirstSites(stated, sites.Count)));
        }

        string[] settings = [BoundedWait, .. ChoosePacing(reader, stated, present, quorumMin), $"data.centres={sites.Count}"];
        return usesSiteData ? [.. settings, SiteData] : settings;
    }

    /// <summary>Selects every site that is present, with a quorum that survives a dropout, where the run allows that.</summary>
    /// <param name="quorumMin">The lowest quorum to choose.</param>
    public static IEnumerable<string> ChoosePacing(FederationReader reader, ConfigSection stated, int sites, int quorumMin)
    {
        // Only the masks of a training raise the quorum. The other kinds protect their sites by their own rules.
        string masks = reader.FindKind(stated) is null ? stated.String("aggregation.encryption", "none") : "none";
        int maskedMin = masks switch { "none" => 1, "auto" => SecAggSetting.PairSize, _ => SecAggSetting.CohortMin };
        quorumMin = Math.Max(quorumMin, maskedMin);
        List<string> settings = [];
        if (maskedMin == SecAggSetting.CohortMin && sites <= FewSites && !stated.HasValue("privacy"))
        {
            // Otherwise a round could not begin with three sites. Among so few, the rate changes nothing else.
            settings.Add("aggregation.dropout-rate=0");
        }

        // The accounting of client-level privacy counts on all sites being there to be sampled.
        bool isPrivate = stated.String("privacy.mechanism", "none") != "none";
        settings.Add(isPrivate ? $"run.members-min={sites}" : $"run.members-expected={stated.Int("run.members-min", sites)}");
        if (HasRounds(stated) && !FixedPacing.Any(path => stated.Bool(path, false)))
        {
            settings.Add("run.deadline=auto");
        }

        if (HasRounds(stated) && !NeedsFixedCohort(stated))
        {
            settings.AddRange(SelectAllSites(stated, sites, quorumMin));
        }
        else if (!CohortSizes.Any(stated.HasValue))
        {
            int quorum = isPrivate ? sites : ChooseQuorumOfCohort(stated, sites, quorumMin);
            settings.AddRange([$"run.cohort={sites}", $"run.uploads-min={quorum}"]);
        }

        if (VersionSettings.ReadStated(stated)?.BufferSize > sites)
        {
            // The usual buffer would never fill.
            int quorum = Math.Max(stated.Int("run.uploads-min", 1), ChooseQuorumOfCohort(stated, sites, quorumMin));
            settings.Add($"run.fedbuff.buffer={quorum}");
        }

        return settings;
    }

    private static string[] LowerQuorum(LeadTerms lead, int quorum, bool isStated)
    {
        if (lead.SitesMin is not { } sites || sites >= quorum)
        {
            return [];
        }

        // A single site's update cannot be masked, so only the user can choose that.
        return !isStated && sites >= SecAggSetting.PairSize ? [$"run.uploads-min={sites}"]
            : throw new UsageException($"{lead.Reason}, and a round then has {sites} of the {quorum} sites that the run needs. "
                + $"Set run.uploads-min = {sites}, which for one site means no masks. To ask every site instead, set "
                + "trainer.replace-server-logic = true.");
    }

    private static (int? Rounds, LeadTerms? Lead) ReadPlan(FederationOptions run, ServerStarter? server)
    {
        if (!ServerApp.IsAtHand(run.Model))
        {
            return default;
        }

        try
        {
            using var own = new ServerStarter();
            return (server ?? own).ReadPlan(run with { Run = run.Run with { IsLedByApp = false } });
        }
        catch (MalformedInputException)
        {
            // The app runs again for the initial model, and that reports the error with its advice.
            return default;
        }
    }

    private static bool HasRounds(ConfigSection stated) => stated.String("run.mode", "rounds") == "rounds";

    /// <summary>A user's selection decides how many of the sites a round asks.</summary>
    private static bool SelectsSites(ConfigSection stated) =>
        stated.String("selection.name", "").StartsWith(OwnSelection.Prefix, StringComparison.Ordinal);

    private static bool SelectsAll(ConfigSection stated) =>
        HasRounds(stated) && (!NeedsFixedCohort(stated) || stated.String("run.cohort", "") == "all");

    private static bool NeedsFixedCohort(ConfigSection stated) =>
        FixedCohort.Any(stated.HasValue) || stated.String("aggregation.rule", "mean") != "mean";

    /// <summary>At the default rate of 0.1, the first steps of these overshoot, and a short run does not recover.</summary>
    private static string[] ChooseLearningRate(FederationOptions run, bool isGenerated)
    {
        if (run.Run.Automatic is { ChoosesOptimizer: true, Family: not ModelFamily.Own })
        {
            return [];
        }

        if (run.Model.Kind == ModelKind.Resnet18)
        {
            return ["training.learning-rate=0.003"];
        }

        // A strategy that sends one gradient takes no local steps.
        string[] epochs = run.Run.Local.GradientOnly ? [] : ["training.epochs=5"];
        return isGenerated ? [.. epochs, "training.learning-rate=0.01"] : [];
    }

    private static int CountFirstSites(ConfigSection stated, int sites) =>
        stated.Int("run.members-min", stated.Int("run.members-expected", sites));

    /// <summary>Returns the usual quorum: a majority that can do without one site.</summary>
    private static int ChooseQuorum(ConfigSection stated, int sites, int quorumMin)
    {
        int majority = Math.Min(sites - 1, (sites / 2) + 1);
        return Math.Min(sites, Math.Max(quorumMin, Math.Min(majority, CountFirstSites(stated, sites))));
    }

    /// <summary>Returns the usual quorum, raised to what the run's rule needs, and limited to the updates of a round.</summary>
    private static int ChooseQuorumOfCohort(ConfigSection stated, int sites, int quorumMin)
    {
        int updatesMax = Math.Min(sites, VersionSettings.ReadStated(stated)?.BufferSize ?? sites);
        int usual = SelectsSites(stated) ? quorumMin : ChooseQuorum(stated, sites, quorumMin);
        return Math.Min(updatesMax, Math.Max(usual, RuleSettings.CountUpdatesMin(stated, updatesMax)));
    }

    private static IEnumerable<string> SelectAllSites(ConfigSection stated, int sites, int quorumMin)
    {
        yield return "run.cohort=all";
        yield return $"run.uploads-min={ChooseQuorum(stated, sites, quorumMin)}";

        // A user who has asked for fewer sites does not want the run to wait for the others' turn.
        int members = stated.Int("run.members-min", 1);
        if (CountFirstSites(stated, sites) >= sites)
        {
            yield return $"run.shift-min={Math.Max(quorumMin, Math.Max(members, stated.Int("run.uploads-min", 1)))}";
        }
    }
}
