namespace FedActors.Core.Training;

/// <summary>Adapts a run's options for its regions, which send only the sum or the mean of their sites' updates.</summary>
internal static class RegionOptions
{
    /// <summary>
    /// Returns the options of a region's run. Features that depend on several updates or rounds are disabled, because the
    /// parent run applies them.
    /// </summary>
    public static RunOptions Of(RunOptions run) => run with
    {
        IsRegion = true,
        Automatic = null,
        Rule = null,
        Versions = null,
        Late = LateUpdatePolicy.Refuse,
        Selection = new SelectionOptions(),
        // The parent run normally adds the privacy noise. With secure aggregation, the sites would have to add it, which
        // regions do not support. In that case the setting is kept, so that RunOptions rejects the combination.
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
    /// Returns the reason why a run with these settings cannot add its regions' sums together, or null if it can. If the run
    /// cannot, each region sends its mean update as if the region were a single site.
    /// </summary>
    public static string? ValidateSums(RunOptions run) =>
        run.Rule is { } rule ? $"aggregation.rule = {rule.Name} needs each site's update, but a region sends only the sum of "
            + "its sites' updates; use aggregation.rule = mean"
        : run.Versions is not null ? "run.mode is asynchronous, but a region sums its updates round by round; use run.mode = "
            + "rounds"
        : run.Privacy is not null ? "privacy accounting depends on which sites are sampled and how many are in the sum, but a "
            + "region selects its own sites; use privacy.mechanism = none"
        : run.Late == LateUpdatePolicy.Carry ? "run.late = carry reduces the weight of late updates, but the weights in a "
            + "region's sum cannot be changed; use run.late = refuse"
        : null;
}
