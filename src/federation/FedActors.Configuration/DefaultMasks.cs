namespace FedActors.Configuration;

/// <summary>Masks the updates of a training on the sites' own data, unless a stated setting excludes masks.</summary>
internal static class DefaultMasks
{
    private const string Encryption = "aggregation.encryption", Quorum = "run.uploads-min";

    /// <summary>Whether a run's data are the sites' own, which neither the seed node nor the run's author holds.</summary>
    public static bool AppliesTo(FederationOptions run) =>
        run is { Data.Source: DataSource.Declared or DataSource.None, DrawsUpdates: false, Run.RoundsMax: > 0 };

    public static TrainingOptions Add(ConfigSection root, TrainingOptions stated)
    {
        if (root.HasValue(Encryption))
        {
            return RaiseQuorum(root, stated);
        }

        bool masks = AppliesTo(stated) && AutomaticDefaults.IsOpen(root, stated, Encryption)
            && !PacedRun.HasSimulatedLimits(root) && !AreExcluded(root, stated, isNode: false);
        return masks ? Mask(root, stated) : stated;
    }

    /// <summary>Whether the file turns masks off, or has a setting that the rules refuse only together with masks.</summary>
    public static bool AreExcluded(ConfigSection root, TrainingOptions stated, bool isNode)
    {
        if (root.HasValue(Encryption))
        {
            return stated.Run.Encryption is null;
        }

        return ListConflicts(root, Mask(root, stated), isNode).Except(ListConflicts(root, stated, isNode)).Any();
    }

    private static TrainingOptions Mask(ConfigSection root, TrainingOptions stated)
    {
        // A stated number of colluders is a demand, which masks that follow the quorum would not meet.
        double usual = new SecAggOptions().CorruptionRate;
        var masks = new SecAggOptions { FollowsQuorum = root.Double("aggregation.corruption-rate", usual) == usual };
        RunOptions run = AggregationSettings.Section.Read(root.Section("aggregation"), stated.Run with { Encryption = masks });
        return RaiseQuorum(root, stated with { Run = TimeoutSettings.Read(root, run with { Rule = stated.Run.Rule }) });
    }

    /// <summary>A user's selection may choose a single site, unless the stated quorum says otherwise.</summary>
    private static TrainingOptions RaiseQuorum(ConfigSection root, TrainingOptions options) =>
        options.Run is { Encryption.FollowsQuorum: true, Selection.Own: null } && !root.HasValue(Quorum)
            ? options with { Run = options.Run with { UploadsMin = SecAggSetting.PairSize } }
            : options;

    private static IEnumerable<(string Feature, string Refused)> ListConflicts(
        ConfigSection root, TrainingOptions options, bool isNode)
    {
        var rules = new SettingRules();
        new FileRules(rules, root, options, isNode).AddTraining();
        return rules.Conflicts.Select(rule => (rule.Feature, rule.Refused));
    }
}
