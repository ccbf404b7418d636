namespace FedActors.Core.Training;

/// <summary>The <see cref="SettingRules"/> that hold for every <see cref="RunOptions"/>, from a file or from a program.</summary>
internal static class RunRules
{
    public static SettingRules Add(SettingRules rules, RunOptions run)
    {
        AddMetric(rules, run);
        rules.With("run.best-by", run.BestBy is not null)
            .Refuse("run.best-by of unknown direction, without run.best-direction", run.Goal is null,
                $"found {run.BestMetric}, but it is not known whether higher or lower values are better; set run.best-direction "
                + $"= max or min. The direction is known for {string.Join(", ", ModelMeasures.Names)}, dice, micro-f1 and "
                + "perplexity.");
        AddProtections(rules, run);
        AddDefaultMasks(rules, run);
        AddSelection(rules, run);
        AddRobustRule(rules, run, run.Rule);
        string mode = run.Versions is { Mixes: true } ? "fedasync" : "fedbuff";
        rules.With(SettingRules.Asynchronous, run.Versions is not null)
            .Refuse("run.task-sizing.enabled", run.TaskSizing.Enabled,
                $"found true, but with run.mode = {mode} sites have no deadline, and task sizing requires one; set enabled = "
                + "false.")
            .Refuse("privacy.mechanism", run.Privacy is not null,
                $"found {run.Privacy?.Mechanism.ToString().ToLowerInvariant()}, but with run.mode = {mode} participation depends "
                + "on timing and a site may count twice in a sum, so the privacy accounting would be invalid; set mechanism = "
                + "none, or run.mode = rounds. training.example-privacy protects examples in every mode.");
        rules.With(SettingRules.Mixing, run.Versions is { Mixes: true })
            .Refuse("aggregation.encryption", run.Encryption is not null,
                "encryption is enabled, but with run.mode = fedasync each update creates a version, and a single update cannot "
                + "be hidden in a sum; set encryption = none, or run.mode = fedbuff.")
            .Refuse("compression.values or any other compression of updates", run.Local.Compression != UpdateCompression.None,
                "compression is enabled, but with run.mode = fedasync sites send whole models, and the rounding error from "
                + "compressing a model would exceed the change made by training; remove the compression section.")
            .Refuse("strategy.name = fedsgd", run.Local.GradientOnly,
                "found fedsgd, but with run.mode = fedasync sites send whole models; use fedavg, or run.mode = fedbuff.");
        return AddRegions(rules, run, run.IsRegion);
    }

    public static void AddMetric(SettingRules rules, RunOptions run, bool hasModel = true) =>
        rules.With("No run.best-by", hasModel && run.BestBy is null)
            .Refuse("run.patience", run.Patience > 0,
                $"found {run.Patience}, but no metric is selected; set run.best-by, for example best-by = loss.")
            .Refuse("run.target", run.Target is not null,
                $"found {run.Target}, but no metric is selected; set run.best-by, for example best-by = loss.");

    /// <summary>A parent run that breaks one of these rules takes each region's mean, as if the region were one site.</summary>
    public static SettingRules AddRegions(SettingRules rules, RunOptions run, bool hasRegions) =>
        rules.With("Regions that send sums (cluster.regions)", hasRegions)
            .Refuse("aggregation.rule other than mean", run.Rule is not null,
                $"aggregation.rule = {run.Rule?.Name} needs each site's update, but a region sends only the sum of its sites' "
                + "updates; use aggregation.rule = mean.")
            .Refuse("run.mode other than rounds", run.Versions is not null,
                "run.mode is asynchronous, but a region sums its updates round by round; use run.mode = rounds.")
            .Refuse("privacy.mechanism", run.Privacy is not null,
                "privacy accounting depends on which sites are sampled and how many are in the sum, but a region selects its own "
                + "sites; use privacy.mechanism = none.")
            .Refuse("run.late = carry", run.Late == LateUpdatePolicy.Carry,
                "run.late = carry reduces the weight of late updates, but the weights in a region's sum cannot be changed; use "
                + "run.late = refuse.");

    public static SettingRules AddSelection(SettingRules rules, RunOptions run)
    {
        SelectionKind kind = run.Selection.Kind;
        string name = kind == SelectionKind.PowerOfChoice ? "power-of-choice" : kind.ToString().ToLowerInvariant();
        bool isOwn = run.Selection.Own is not null;
        name = run.Selection.Own?.Name ?? name;
        string hider = run.Encryption is not null ? "aggregation.encryption other than none"
            : run.Privacy is not null ? "privacy.mechanism other than none" : "training.example-privacy";
        rules.With("privacy.mechanism = central", run.Privacy?.Mechanism == PrivacyMechanism.Central)
            .Refuse("selection.name other than auto or poisson", kind is not (SelectionKind.Auto or SelectionKind.Poisson),
                $"found {name}, but with privacy.mechanism = central, the accounting requires every site to be sampled in secret "
                + "with the same probability; set selection.name = auto.");
        rules.With(SettingRules.Asynchronous, run.Versions is not null)
            .Refuse("selection.name other than auto or uniform",
                isOwn || kind is not (SelectionKind.Auto or SelectionKind.Uniform),
                $"found {name}, but with run.mode other than rounds, a site gets a new task as soon as it is free, so there is "
                + "no cohort to choose; set selection.name = uniform.");
        rules.With("Secure aggregation or differential privacy", run.WithholdsLosses)
            .Refuse("selection.name that uses the sites' losses", run.Selection.NeedsLosses,
                $"found {name}, which needs each site's loss, but with {hider}, sites do not report their loss; set "
                + "selection.name = fedcs or uniform.");
        rules.With(SettingRules.Masks, run.Encryption is not null)
            .Refuse("selection.name = poisson", kind == SelectionKind.Poisson,
                "found poisson, but secure aggregation (aggregation.encryption) requires a cohort of fixed size; set "
                + "selection.name = uniform.");
        rules.With("run.over-selection", run.OverSelection != 1)
            .Refuse("selection.name = poisson", kind == SelectionKind.Poisson,
                $"found poisson, which uses every sampled site, but run.over-selection = {run.OverSelection} uses only the sites "
                + "that answer first; set run.over-selection = 1.");
        return rules;
    }

    private static void AddProtections(SettingRules rules, RunOptions run)
    {
        bool isCentral = run.Privacy?.Mechanism == PrivacyMechanism.Central;
        bool hasRange = run.ClipNorm > 0 || run.AdaptsRing || run.TakesParentRing;
        bool canPlan = run.Encryption is null || (hasRange && !isCentral && run.Privacy?.Validate(run.CohortSize) is null);
        int cohort = run.MaskedMax;
        string? flaw = canPlan ? run.Sum.ValidateCohort(cohort, run.ClipNorm) : null;
        string forPair = cohort == SecAggSetting.PairSize && run is { Versions: null, Privacy: null, IsRegion: false }
            ? " The default masks, aggregation.encryption = auto, hide two sites from the seed node." : "";
        rules.With("Client-level privacy, a robust rule or an asynchronous mode")
            .Refuse("run.cohort = all", run.SelectsAll && run is not { Privacy: null, Rule: null, Versions: null },
                "found all, but privacy.mechanism, robust rules and asynchronous modes need a fixed cohort; set the number of "
                + "sites.");
        rules.With(SettingRules.ClientLevel, run.Privacy is not null)
            .Refuse("run.over-selection", run.OverSelection != 1,
                $"found {run.OverSelection}, but with privacy.mechanism other than none a round must use the sampled sites, not "
                + "the fastest ones; set over-selection = 1.")
            .Refuse("run.late = carry", run.Late != LateUpdatePolicy.Refuse,
                "found carry, but with privacy.mechanism other than none a site may count only once in a sum, and a late update "
                + "could count as a second contribution; set late = refuse.")
            .Refuse("privacy.mechanism = distributed without aggregation.encryption",
                run.Encryption is null && run.Privacy?.Mechanism == PrivacyMechanism.Distributed,
                "found distributed, but aggregation.encryption is none, and one site's share of the noise is too small to "
                + "protect its update; set aggregation.encryption = secagg-plus, or mechanism = central.");
        rules.With(SettingRules.Masks, run.HidesUpdates)
            .Refuse("privacy.mechanism = central", isCentral,
                "found central, but with aggregation.encryption other than none the sites add the noise themselves, so that even "
                + "the aggregator never sees a sum without noise; set mechanism = distributed.")
            .Refuse("training.clip-norm unset, with paillier, with fedbuff or in a region",
                run.Encryption is not null && !hasRange,
                "found no clipping norm, but with aggregation.encryption = paillier, with run.mode = fedbuff and in a region, "
                + "secure aggregation needs a fixed range of values; set a clipping norm. For linear models on scaled columns, "
                + "start with training.clip-norm = 10 and raise it if learning is too slow.")
            .Refuse("run.late = carry", run.Late != LateUpdatePolicy.Refuse,
                "found carry, but with aggregation.encryption other than none a late update cannot be used in the next round, "
                + "because masks are valid for only one round; set late = refuse.")
            .Refuse("aggregation.encryption with a cohort that cannot hide an update", flaw is not null,
                $"no secure aggregation parameters meet the security requirements for a cohort of {cohort} "
                + $"({(run.Versions is null ? "run.cohort" : "run.fedbuff.buffer")}): {flaw}{forPair}");
    }

    private static void AddDefaultMasks(SettingRules rules, RunOptions run)
    {
        const string Fix = "; set aggregation.encryption = secagg-plus or none.";
        int survivors = SecAggOptions.CountSurvivorsMin(run.SlotsMax, run.UploadsMin);
        rules.With("aggregation.encryption = auto", run.Encryption is { FollowsQuorum: true })
            .Refuse("run.uploads-min = 1", run.UploadsMin < run.MaskedSitesMin,
                "found 1, but masks cannot hide the update of a single site; set uploads-min = 2, or aggregation.encryption = none.")
            .Refuse("run.over-selection of 2 or more", run.OverSelection != 1 && run.CohortSize < survivors,
                $"found {run.OverSelection}, but masks need the updates of most selected sites; lower it to less than 2.")
            .Refuse("run.mode other than rounds", run.Versions is not null,
                $"found an asynchronous mode, but aggregation.encryption = auto is for synchronous rounds{Fix}")
            .Refuse("privacy.mechanism", run.Privacy is not null,
                $"client-level privacy needs a fixed number of honest sites, but aggregation.encryption is auto{Fix}")
            .Refuse("aggregation.corruption-rate", run.Encryption?.CorruptionRate != new SecAggOptions().CorruptionRate,
                $"with aggregation.encryption = auto, the quorum decides how many sites may collude{Fix}");
    }

    private static void AddRobustRule(SettingRules rules, RunOptions run, IRobustRule? rule)
    {
        int min = rule?.UpdatesMin ?? 0;
        string needs = $"aggregation.rule = {rule?.Name} needs {min} updates in every round ({rule?.UpdatesMinReason})";
        string orFewer = rule is Krum or MultiKrum or Bulyan ? $", or lower aggregation.{rule.Name}.attackers" : "";
        rules.With(SettingRules.RobustRule, rule is not null)
            .Refuse("aggregation.rule with run.mode = fedasync", run.Versions is { Mixes: true },
                $"found {rule?.Name}, but with run.mode = fedasync each update creates a version, so the rule cannot compare "
                + "updates; set rule = mean or run.mode = fedbuff.")
            .Refuse("run.cohort below the rule's minimum", min > run.CohortSize,
                $"found {run.CohortSize}, but {needs}; raise run.cohort{orFewer}.")
            .Refuse("run.fedbuff.buffer below that minimum", run.Versions is { Mixes: false } && min > run.Versions.BufferSize,
                $"found {run.Versions?.BufferSize}, but {needs}; raise run.fedbuff.buffer{orFewer}.")
            .Refuse("run.uploads-min below that minimum", min > run.UploadsMin && min <= run.QuorumMax,
                $"found {run.UploadsMin}, but {needs}; set uploads-min = {rule?.UpdatesMin} or more, or omit it.")
            .Refuse("aggregation.rule with aggregation.encryption", run.Encryption is not null,
                $"found {rule?.Name}, which inspects every update, but with aggregation.encryption only their sum is visible; "
                + "set rule = mean or encryption = none.")
            .Refuse("aggregation.rule with privacy.mechanism", run.Privacy is not null,
                $"found {rule?.Name}, but the noise of privacy.mechanism is calibrated for a mean of clipped updates; set rule = "
                + "mean or mechanism = none.")
            .Refuse("run.late = carry", run.Late != LateUpdatePolicy.Refuse,
                $"found carry, but with aggregation.rule = {rule?.Name} each site may contribute only one update per round, and "
                + "a late update could count as a second one; set late = refuse.");
    }
}
