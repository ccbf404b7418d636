using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration.Tabular;

/// <summary>The <c>node.policy</c> settings, which determine which runs and tasks a node accepts.</summary>
internal static class PolicySettings
{
    private const int DigestLength = 64;

    private static readonly SiteMetrics[] Metrics = [.. Enum.GetValues<SiteMetrics>().Where(each => int.IsPow2((int)each))];

    private static readonly string MetricNames = string.Join(", ", Metrics.Select(Kebab));

    // A list of models, each identified by its digest or its number of parameters.
    private static readonly SettingType<IReadOnlyList<string>> ModelList = Texts.Unless(names => names.FirstOrDefault(name => !IsDigest(name) && DimensionOf(name) is null) is { } wrong
        ? $"found \"{wrong}\"; expected SHA-256 digests of {DigestLength} hexadecimal digits, or parameter counts, for example "
            + "models = [199210]."
        : null);

    private static readonly SettingType<IReadOnlyList<string>> MetricList = Texts.Unless(names => names.FirstOrDefault(name => !Metrics.Select(Kebab).Contains(name)) is { } wrong
        ? $"found \"{wrong}\"; expected a list of any of {MetricNames}, for example metrics = [examples, steps]."
        : null);

    private static readonly SettingType<double?> Bound = Number(above: 0).OrNull(1);

    private static readonly SettingSection<SitePolicy> Privacy = new SettingSection<SitePolicy>()
        .Set("required", OneOf<PrivacyUnit>(), o => o.PrivacyRequired,
            "The differential privacy that a run must provide: \"none\", \"example\" (hides whether an example was used) or "
            + "\"client\" (hides whether this site took part). With \"example\" or \"client\", the node starts only if "
            + "epsilon-max, total-epsilon-max or noise-min is also set, because otherwise any amount of noise would satisfy "
            + "the rule. With \"example\", you can set node.example-privacy.epsilon-max instead. Violations are reported as "
            + "\"privacy-required\".")
        .Set("epsilon-max", Bound, o => o.EpsilonMax,
            "The maximum epsilon that one run may spend; null sets no limit. Violations are reported as \"epsilon-max\".")
        .Set("total-epsilon-max", Bound, o => o.TotalEpsilonMax,
            "The maximum client-level epsilon that all runs together may spend at this site, computed with the delta in "
            + "total-delta; null sets no limit. The total is stored in node.state/memory.json. Each noisy sum that includes "
            + "this node's update counts in full, without privacy amplification by sampling. If a limit is set, the node "
            + "refuses rounds without client-level privacy; earlier rounds of that kind are not counted. Violations are "
            + "reported as \"total-epsilon-max\".")
        .Set("total-delta", Number(above: 0, below: 1), o => o.TotalDelta,
            "The delta for total-epsilon-max: the probability that the guarantee fails.")
        .Set("clip-max", Bound, o => o.ClipMax, "The largest clipping norm that a run may use; null allows any. Violations are "
            + "reported as \"clip-max\".")
        .Set("noise-min", Bound, o => o.NoiseMin,
            "The smallest noise multiplier that a run may use; null allows any. Violations are reported as \"noise-min\".");

    private static readonly SettingSection<MaskStrength> Masks = new SettingSection<MaskStrength>()
        .Set("collusion-min", Number(0, below: 1), o => o.CollusionMin,
            "The minimum collusion tolerance: this node's update must stay hidden even if this fraction of a cohort colludes "
            + "with the aggregator. Higher values require larger cohorts, and each node must share masks with more nodes.")
        .Set("neighbours-min", Whole(), o => o.NeighboursMin,
            "The minimum number of nodes with which this node shares masks. If the cohort is too small for that, the node must "
            + "share masks with all other nodes.")
        .Set("threshold-min", Whole(), o => o.ThresholdMin,
            "The lowest acceptable secret-sharing threshold: the number of nodes needed to reconstruct this node's secrets or "
            + "to decrypt a sum.");

    private static readonly SettingSection<MetricsPolicy> Released = new SettingSection<MetricsPolicy>()
        .Set("metrics", MetricList, o => [.. Metrics.Where(each => o.Allowed.HasFlag(each)).Select(Kebab)],
            (o, v) => o with { Allowed = Metrics.Where(each => v.Contains(Kebab(each))).Aggregate(SiteMetrics.None, (all, each) => all | each) },
            "The information that may leave the site in addition to updates. \"train-loss\", \"global-loss\", "
            + "\"global-accuracy\", \"examples\" and \"steps\" are the metrics of each round. \"test-loss\" and "
            + "\"test-accuracy\" are results on this site's test examples. \"test-scores\" are counts of predicted classes and "
            + "probabilities on the test examples, used to compute AUC, recall and similar metrics. \"columns\" (names, kinds "
            + "and levels) and \"column-sums\" (disclosed only as sums over all sites) are needed to build the sites' common "
            + "schema. \"named-metrics\" are the metrics that a script reports through evaluate= and task.report. If "
            + "\"examples\" is not listed, the node is weighted as if it had one example. The reason for a training failure "
            + "leaves the site only if \"train-loss\" is listed and node.policy.cell-min is 1.")
        .Set("metrics-bound", Number(above: 0, max: 1e12), o => o.Bound, "Reported losses are capped at this value.")
        .Set("metrics-noise", Number(0, 1000).Unless(v => v is 0 or >= 0.001 ? null : $"found {v}; expected 0 for no noise, or "
            + "0.001 to 1000. Less noise than that gives no protection."),
            o => o.Noise,
                "The standard deviation of Gaussian noise added to each reported loss (as a fraction of metrics-bound) and "
                + "accuracy (as a fraction of 1); 0 adds none.");

    public static SettingSection<SitePolicy> Section { get; } = new SettingSection<SitePolicy>()
        .Set("runs", Texts, o => o.Runs,
            "The names of the allowed runs. In a name, * matches any sequence of characters and ? matches one character. An "
            + "empty list allows no run. Violations are reported as \"runs\".")
        .Set("models", ModelList, o => [.. o.Models.Select(each => $"{each}"), .. o.Dimensions.Select(each => $"{each}")],
            (o, v) => o with { Models = [.. v.Where(IsDigest).Select(Sha256Digest.Parse)], Dimensions = [.. v.Select(DimensionOf).OfType<int>()] },
            "The allowed models, by SHA-256 digest or by parameter count. If digests are listed, the node joins a run only if "
            + "the digest of the run's current model is among them; it then also accepts the models of that run's later "
            + "rounds. An empty list allows any model. Violations are reported as \"models\".")
        .Set("settings", Texts, o => o.ScriptSettings, (o, v) => o with { ScriptSettings = v },
            "The model.settings that a run may pass to this site's script. Listing a name, such as \"loss.gamma\", allows any "
            + "numeric or Boolean value for that setting. A text value must be listed as name=value, such as "
            + "\"optimizer=adam\". The wildcard * matches any characters. Violations are reported as \"settings\".")
        .Set("arguments", Texts, o => o.ScriptArguments, (o, v) => o with { ScriptArguments = v },
            "The model.arguments that a run may pass to this site's script. Each argument must be listed, except numbers that "
            + "follow a listed option such as \"--epochs\". The wildcard * matches any characters. Violations are reported as "
            + "\"arguments\".")
        .Set("analyses", Texts, o => o.Analyses, (o, v) => o with { Analyses = v },
            "The kinds of analysis that a run may compute, such as [describe, glm]. \"*\" allows all installed kinds, and an "
            + "empty list allows none. To allow analyses, node.policy.metrics must also list \"columns\" and \"examples\". "
            + "Violations are reported as \"analyses\".")
        .Set("cohort-min", Whole(1), o => o.CohortMin,
            "The minimum number of updates in any sum that includes this node's update. The round's cohort size, "
            + "run.uploads-min and the number of sites that secure aggregation needs to complete a round must each be at least "
            + "this value. Violations are reported as \"cohort-min\".")
        .Section("privacy", Privacy, o => o, (_, v) => v)
        .Set("encryption-required", Flag, o => o.EncryptionRequired,
            "Whether the node accepts only runs that use secure aggregation (aggregation.encryption). Violations are reported "
            + "as \"encryption-required\".")
        .Section("masks", Masks, o => o.Masks,
            "The minimum strength of secure aggregation in runs that use it, regardless of the run's configuration. Violations "
            + "are reported as \"masks\".")
        .Set("receipts-required", Flag, o => o.ReceiptsRequired,
            "Whether the node accepts only runs that keep receipts (run.receipts). Violations are reported as "
            + "\"receipts-required\".")
        .Set("rounds-per-day", Whole(1).OrNull(1), o => o.RoundsPerDay,
            "The maximum number of rounds that the node starts per day (UTC), across all runs and restarts; null sets no "
            + "limit. Violations are reported as \"rounds-per-day\".")
        .With(Released, o => o.Metrics);

    private static bool IsDigest(string name) => name.Length == DigestLength && name.All(char.IsAsciiHexDigit);

    private static int? DimensionOf(string name) =>
        !IsDigest(name) && int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int dimension) && dimension > 0 ? dimension : null;
}
