using static FedActors.Configuration.Reading.SettingType;

namespace FedActors.Configuration;

/// <summary>What a node takes part in: the rules of <c>node.policy</c>.</summary>
internal static class PolicySettings
{
    private const int DigestLength = 64;

    private static readonly SiteMetrics[] Metrics = [.. Enum.GetValues<SiteMetrics>().Where(each => int.IsPow2((int)each))];

    private static readonly string MetricNames = string.Join(", ", Metrics.Select(Kebab));

    // A model is named by its digest, or by how many parameters it has.
    private static readonly SettingType<IReadOnlyList<string>> ModelList = Texts.Unless(names => names.FirstOrDefault(name => !IsDigest(name) && DimensionOf(name) is null) is { } wrong
        ? $"found \"{wrong}\"; wanted are SHA-256 digests of {DigestLength} hexadecimal digits, or numbers of parameters, for example models = [199210]."
        : null);

    private static readonly SettingType<IReadOnlyList<string>> MetricList = Texts.Unless(names => names.FirstOrDefault(name => !Metrics.Select(Kebab).Contains(name)) is { } wrong
        ? $"found \"{wrong}\"; wanted is a list of any of {MetricNames}, for example metrics = [examples, steps]."
        : null);

    private static readonly SettingType<double?> Bound = Number(above: 0).OrNull(1);

    private static readonly SettingSection<SitePolicy> Privacy = new SettingSection<SitePolicy>()
        .Set("required", OneOf<PrivacyUnit>(), o => o.PrivacyRequired,
            "none, example (whether an example was trained on is hidden) or client (whether this centre took part). Rule: privacy-required. The least noise would "
            + "satisfy that: a node does not start with it unless epsilon-max, total-epsilon-max or noise-min is set too (for example, example-privacy.epsilon-max "
            + "above does as well).")
        .Set("epsilon-max", Bound, o => o.EpsilonMax, "The most epsilon that the run may ever spend; null allows any. Rule: epsilon-max.")
        .Set("total-epsilon-max", Bound, o => o.TotalEpsilonMax,
            "The most epsilon that all runs together may ever spend on this centre's taking part, at total-delta; null sets no bound. The account is in "
            + "node.state/memory.json: each release that this node took part in counts in full, whatever the runs say of sampling. Rounds that hide no centre are "
            + "refused then, and are not in the account of the time before. Rule: total-epsilon-max.")
        .Set("total-delta", Number(above: 0, below: 1), o => o.TotalDelta, "The probability with which that guarantee may fail.")
        .Set("clip-max", Bound, o => o.ClipMax, "The greatest bound that updates are clipped to; null allows any. Rule: clip-max.")
        .Set("noise-min", Bound, o => o.NoiseMin, "The smallest noise multiplier; null allows any. Rule: noise-min.");

    private static readonly SettingSection<MaskStrength> Masks = new SettingSection<MaskStrength>()
        .Set("collusion-min", Number(0, below: 1), o => o.CollusionMin,
            "The share of a cohort that may collude with the aggregator without seeing this node's update: more wants larger cohorts and more neighbours.")
        .Set("neighbours-min", Whole(), o => o.NeighboursMin, "The fewest nodes with which this one shares masks; in smaller cohorts all others.")
        .Set("threshold-min", Whole(), o => o.ThresholdMin, "The fewest nodes that together can give back a secret of this one, or open an encrypted sum.");

    private static readonly SettingSection<MetricsPolicy> Released = new SettingSection<MetricsPolicy>()
        .Set("metrics", MetricList, o => [.. Metrics.Where(each => o.Allowed.HasFlag(each)).Select(Kebab)],
            (o, v) => o with { Allowed = Metrics.Where(each => v.Contains(Kebab(each))).Aggregate(SiteMetrics.None, (all, each) => all | each) },
            "What may leave beside the update: train-loss, global-loss, global-accuracy, examples, steps; test-loss and test-accuracy, which models have on the "
            + "examples that are kept for testing here; test-scores, how many of these each model took for which class and how sure it was, from which AUC, recall "
            + "and the like follow; columns (their names, kinds and words) and column-sums (only in sums over all sites), by which sites agree on a schema; "
            + "named-metrics, which a script reports by evaluate= and task.report. Without "
            + "examples the node counts as if it had one; only its own log says why a training failed, unless train-loss is allowed and cell-min is 1.")
        .Set("metrics-bound", Number(above: 0, max: 1e12), o => o.Bound, "Losses above this leave as this.")
        .Set("metrics-noise", Number(0, 1000).Unless(v => v is 0 or >= 0.001 ? null : $"found {v}; wanted is 0 for none, or 0.001 to 1000: less hides nothing."),
            o => o.Noise, "Standard deviation of Gaussian noise on each loss (a share of the bound) and accuracy (of 1) that leaves; 0 adds none.");

    public static SettingSection<SitePolicy> Section { get; } = new SettingSection<SitePolicy>()
        .Set("runs", Texts, o => o.Runs, "Names of the runs allowed, * for any characters and ? for one; none allows no run. Rule: runs.")
        .Set("models", ModelList, o => [.. o.Models.Select(each => $"{each}"), .. o.Dimensions.Select(each => $"{each}")],
            (o, v) => o with { Models = [.. v.Where(IsDigest).Select(Sha256Digest.Parse)], Dimensions = [.. v.Select(DimensionOf).OfType<int>()] },
            "Models allowed: by SHA-256 (the run may be joined only at one of them, and is followed from there) or by number of parameters; none allows any. Rule: "
            + "models.")
        .Set("settings", Texts, o => o.ScriptSettings, (o, v) => o with { ScriptSettings = v },
            "The model.settings that a run may pass to this site's script. A name, such as loss.gamma, allows numbers, true and false; a "
            + "text needs name=value, such as \"optimizer=adam\". * stands for any characters. Rule: settings.")
        .Set("arguments", Texts, o => o.ScriptArguments, (o, v) => o with { ScriptArguments = v },
            "The model.arguments that a run may pass to this site's script. Each must be listed, apart from numbers after a listed "
            + "option such as \"--epochs\". * stands for any characters. Rule: arguments.")
        .Set("analyses", Texts, o => o.Analyses, (o, v) => o with { Analyses = v },
            "The kinds of analysis that a run may compute, such as [describe, glm]; \"*\" allows all that are installed, and "
            + "none allows none. Analyses also need columns and examples in metrics. Rule: analyses.")
        .Set("cohort-min", Whole(1), o => o.CohortMin,
            "The fewest updates among which this node's may be released: of the round's slots, run.uploads-min and the masks' survivors, the least counts. Rule: "
            + "cohort-min.")
        .Section("privacy", Privacy, o => o, (_, v) => v)
        .Set("encryption-required", Flag, o => o.EncryptionRequired,
            "true: only runs whose updates are masked (aggregation.encryption). Rule: encryption-required.")
        .Section("masks", Masks, o => o.Masks, "What masks must withstand, where there are any, whatever the run's configuration says. Rule: masks.")
        .Set("receipts-required", Flag, o => o.ReceiptsRequired, "true: only runs that keep receipts (run.receipts). Rule: receipts-required.")
        .Set("rounds-per-day", Whole(1).OrNull(1), o => o.RoundsPerDay,
            "How many rounds may be begun on one day (UTC), all runs together, also over restarts; null for any number. Rule: rounds-per-day.")
        .With(Released, o => o.Metrics);

    private static bool IsDigest(string name) => name.Length == DigestLength && name.All(char.IsAsciiHexDigit);

    private static int? DimensionOf(string name) =>
        !IsDigest(name) && int.TryParse(name, NumberStyles.None, CultureInfo.InvariantCulture, out int dimension) && dimension > 0 ? dimension : null;
}
