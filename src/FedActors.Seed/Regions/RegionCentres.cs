namespace FedActors.Seed.Regions;

/// <summary>Adapts the parent run's settings for a region's own sites.</summary>
internal static class RegionCentres
{
    /// <summary>
    /// Returns the run options with the region's cohort size and quorum. By default every site is selected, and a single site's
    /// update is never forwarded alone.
    /// </summary>
    public static RunOptions Asking(SeedOptions options, RunOptions run)
    {
        int cohort = HasCohort(options) ? run.CohortSize : run.Encryption is { } encryption ? MaskedCohort.Widest(run, encryption) : Roster.PopulationMax;
        int quorum = options.SaysQuorum ? run.UploadsMin : Math.Min(cohort, Math.Max(run.UploadsMin, 2));
        return run with { CohortSize = cohort, UploadsMin = quorum, MembersMin = Math.Max(run.FirstMembers, quorum) };
    }

    /// <summary>Gives the region the parent's default masks, unless its file states its own encryption.</summary>
    /// <param name="above">The parent's <see cref="RunBrief.Settings"/>.</param>
    /// <exception cref="MalformedInputException">The region's file allows rounds of a single site.</exception>
    public static RunOptions TakeDefaultMasks(SeedOptions options, IReadOnlyDictionary<string, string> above, RunOptions run)
    {
        if (options.SaysEncryption || above.GetValueOrDefault("aggregation.encryption") != "\"auto\"")
        {
            return run;
        }

        int quorum = options.SaysQuorum ? run.UploadsMin : Math.Max(run.UploadsMin, SecAggSetting.PairSize);
        if (quorum < SecAggSetting.PairSize || (HasCohort(options) && run.CohortSize < quorum))
        {
            throw new MalformedInputException("the region's file", "the parent run masks updates, but this region allows rounds "
                + "of a single site, whose update masks cannot hide. Remove run.uploads-min and run.cohort here, or connect "
                + "that site to the parent directly.");
        }

        var masks = new SecAggOptions { FollowsQuorum = true, WeightMax = AggregationSettings.WeightLimit };
        return run with { Encryption = masks, UploadsMin = quorum, CohortSize = Math.Max(run.CohortSize, quorum) };
    }

    /// <summary>
    /// Returns a warning if <c>run.cohort</c> leaves some sites out of each round, otherwise null. Regions often inherit that
    /// setting from the parent's run file.
    /// </summary>
    public static string? LeftOut(SeedOptions options, int centres) => options.Federation.Run is var run && HasCohort(options) && centres > run.CohortSize
        ? $"the region has {centres} sites, but each round uses only {run.CohortSize} of them, because the region's file sets "
            + $"run.cohort = {run.CohortSize}. To include all sites, restart the region's seed nodes with --set "
            + "seed-node.ask-all-centres=true; the run will resume."
        : null;

    private static bool HasCohort(SeedOptions options) => options.SaysCohort && !options.AskAllCentres;
}
