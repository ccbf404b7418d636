namespace FedActors.Core.Policy;

/// <summary>How much a site demands of what hides its update, whatever the run's configuration says.</summary>
public sealed record MaskStrength
{
    /// <summary>The share of a cohort that may collude with the aggregator without seeing an update, 0 to below 1.</summary>
    public double CollusionMin { get; init; }

    /// <summary>The fewest centres with which this one shares masks; all others are enough in any case.</summary>
    public int NeighboursMin { get; init; }

    /// <summary>The fewest centres that together can give back a secret of this one, or open a sum.</summary>
    public int ThresholdMin { get; init; }

    /// <summary>What is weaker than demanded, with what is allowed instead; null where nothing is.</summary>
    public (string Found, string Allowed)? Judge(SecAggSetting setting) => Judge(MaskPlan.Of(setting));

    internal (string Found, string Allowed)? Judge(MaskPlan setting)
    {
        int colluders = GraphParameters.Corrupt(setting.CohortMax, CollusionMin);
        if (setting.ColludersMax < colluders)
        {
            return ($"its masks withstand {setting.ColludersMax} colluders among {setting.CohortMax}", $"{colluders} or more");
        }

        if (setting.IsMasked && !new GraphParameters(setting.Degree, setting.Threshold).Withstands(setting.CohortMax, CollusionMin))
        {
            return ($"{colluders} colluders among {setting.CohortMax} could hold {setting.Threshold} shares of a secret, or surround this site, with {setting.Degree} neighbours",
                $"a chance below 2^-{GraphParameters.SigmaDefault}");
        }

        if (setting.IsMasked && setting.Degree < Math.Min(NeighboursMin, setting.CohortMax - 1))
        {
            return ($"each centre shares masks with {setting.Degree} others", $"{NeighboursMin} or more");
        }

        return setting.Threshold >= ThresholdMin ? null : ($"{setting.Threshold} centres together open what is hidden", $"{ThresholdMin} or more");
    }
}

/// <summary>The part of a <see cref="SecAggSetting"/> that decides how strong its masks are.</summary>
internal sealed record MaskPlan(int CohortMax, int ColludersMax, int Degree, int Threshold, int SurvivorsMin, bool IsMasked)
{
    public static MaskPlan Of(SecAggSetting setting) =>
        new(setting.CohortMax, setting.ColludersMax, setting.Degree, setting.Threshold, setting.SurvivorsMin, setting.IsMasked);

    /// <summary>Every pair of sites has a mask and no secret is shared, so it takes all other sites to unmask one.</summary>
    public static MaskPlan OfFixedCohort(int sites) => new(sites, sites - 2, sites - 1, sites - 1, sites, IsMasked: true);
}
