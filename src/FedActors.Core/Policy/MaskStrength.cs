namespace FedActors.Core.Policy;

/// <summary>A site's minimum requirements for secure aggregation, regardless of the run's configuration.</summary>
internal sealed record MaskStrength
{
    /// <summary>
    /// The minimum collusion tolerance, in [0, 1): the fraction of a cohort that can collude with the aggregator without
    /// learning any other site's update.
    /// </summary>
    public double CollusionMin { get; init; }

    /// <summary>
    /// The minimum number of neighbours with which this site shares masks. A complete graph always meets this requirement.
    /// </summary>
    public int NeighboursMin { get; init; }

    /// <summary>The minimum number of sites needed to reconstruct one of this site's secrets or to decrypt a sum.</summary>
    public int ThresholdMin { get; init; }

    /// <summary>
    /// Returns descriptions of the first parameter that is too weak and of the value that the site allows, or null if all
    /// parameters are strong enough.
    /// </summary>
    public (string Found, string Allowed)? Judge(SecAggSetting setting) => Judge(MaskPlan.Of(setting));

    /// <summary>Returns the fewest sites of a study whose masks are strong enough, or 1 if any masks are.</summary>
    internal int CountSitesNeeded() => CollusionMin == 0 && ThresholdMin <= 1
        ? 1
        : Enumerable.Range(SecAggSetting.CohortMin, SecAggSetting.CohortEnd - SecAggSetting.CohortMin)
            .FirstOrDefault(sites => Judge(MaskPlan.OfFixedCohort(sites)) is null, SecAggSetting.CohortEnd);

    internal (string Found, string Allowed)? Judge(MaskPlan setting)
    {
        int colluders = GraphParameters.Corrupt(setting.CohortMax, CollusionMin);
        if (setting.ColludersMax < colluders)
        {
            return ($"its secure aggregation withstands only {setting.ColludersMax} colluding sites out of "
                + $"{setting.CohortMax}", $"{colluders} or more");
        }

        if (setting.IsMasked && !new GraphParameters(setting.Degree, setting.Threshold).Withstands(setting.CohortMax, CollusionMin))
        {
            return ($"with {setting.Degree} neighbours per site, {colluders} colluding sites out of {setting.CohortMax} could "
                + $"unmask this site's update by holding {setting.Threshold} shares of its secret or by being its only "
                + "neighbours",
                $"that risk only if its probability is below 2^-{GraphParameters.SigmaDefault}");
        }

        if (setting.IsMasked && setting.Degree < Math.Min(NeighboursMin, setting.CohortMax - 1))
        {
            return ($"each site shares masks with {setting.Degree} others", $"{NeighboursMin} or more");
        }

        return setting.Threshold >= ThresholdMin ? null : ($"{setting.Threshold} sites together can unmask an "
            + "update", $"{ThresholdMin} or more");
    }
}

/// <summary>The parameters of a <see cref="SecAggSetting"/> that determine the strength of its masks.</summary>
internal sealed record MaskPlan(int CohortMax, int ColludersMax, int Degree, int Threshold, int SurvivorsMin, bool IsMasked)
{
    public static MaskPlan Of(SecAggSetting setting) =>
        new(setting.CohortMax, setting.ColludersMax, setting.Degree, setting.Threshold, setting.SurvivorsMin, setting.IsMasked);

    /// <summary>
    /// The plan for a fixed cohort. Every pair of sites shares a mask and there is no secret sharing, so unmasking one site's
    /// values requires all other sites to collude.
    /// </summary>
    public static MaskPlan OfFixedCohort(int sites) => new(sites, sites - 2, sites - 1, sites - 1, sites, IsMasked: true);
}
