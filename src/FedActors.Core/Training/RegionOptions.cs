namespace FedActors.Core.Training;

/// <summary>
/// What a run is for its regions: they send the sum of their centres' updates, or the mean, and nothing else of them.
/// </summary>
internal static class RegionOptions
{
    /// <summary>The run of a region: what looks at more than one update, or at more than one round, is done above.</summary>
    public static RunOptions Of(RunOptions run) => run with
    {
        IsRegion = true,
        Rule = null,
        Versions = null,
        Late = LateUpdatePolicy.Refuse,
        Selection = new SelectionOptions(),
        // The noise of a private run is added above. Where updates are masked the centres add it, for which a region has no
        // place: RunOptions refuses it by this setting.
        Privacy = run.Encryption is null ? null : run.Privacy,
        TimeBudget = null,
        TargetAccuracy = null,
        TargetLoss = null,
        BestBy = null,
        BestMetric = null,
        BestDirection = null,
        Target = null,
        Patience = 0,
    };

    /// <summary>
    /// Why sums of regions cannot be added up in a run with these settings, as a sentence; null where they can. A region then
    /// answers by the mean, as one centre.
    /// </summary>
    public static string? ValidateSums(RunOptions run) =>
        run.Rule is { } rule ? $"aggregation.rule = {rule.Name} looks at each centre's update, and a region sends the sum of them; take mean"
        : run.Versions is not null ? "run.mode puts versions in the place of rounds, and a region's sum is that of a round; take rounds"
        : run.Privacy is not null ? "privacy is accounted by who is drawn and how many are in the sum, and a region decides that for itself; take privacy.mechanism = none"
        : run.Late == LateUpdatePolicy.Carry ? "run.late = carry gives late updates a lesser weight, and the weights in a region's sum are fixed; take refuse"
        : null;
}
