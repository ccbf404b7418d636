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
}
