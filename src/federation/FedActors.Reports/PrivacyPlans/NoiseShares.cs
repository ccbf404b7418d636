namespace FedActors.Reports.PrivacyPlans;

/// <summary>The noise that each site adds to its update under distributed differential privacy, assuming a full cohort.</summary>
/// <param name="NoiseMultiplier">The standard deviation of one site's noise, divided by the clip bound.</param>
/// <param name="Deviation">The standard deviation of one site's noise in fixed-point units, as sent to the site.</param>
/// <param name="RingExponent">One fixed-point unit is 2^-RingExponent.</param>
/// <param name="SurvivorsMin">
/// The minimum number of updates required to unmask a round. A sum of fewer updates would carry less noise than the accountant
/// assumes.
/// </param>
/// <param name="ColludersMax">The number of sites that may reveal their noise to the aggregator.</param>
/// <param name="LeastMultiplier">
/// The effective noise multiplier in the worst case, with the fewest surviving sites and the most colluding sites. It is never
/// below the multiplier that the privacy accountant assumes.
/// </param>
/// <param name="WholeMultiplier">
/// The noise multiplier of the sum if no site drops out. This is the noise that is actually added to the model.
/// </param>
internal sealed record NoiseShares(
    double NoiseMultiplier, long Deviation, int RingExponent, int SurvivorsMin, int ColludersMax, double LeastMultiplier, double WholeMultiplier)
{
    /// <summary>Returns the per-site noise shares of a run, or null if its sites add no noise.</summary>
    /// <param name="run">The run's options, which must include the model's dimension if updates are masked.</param>
    internal static NoiseShares? Of(RunOptions run)
    {
        if (run.NoisyTask is not { NoiseDeviation: { } deviation } task)
        {
            return null;
        }

        SecAggSetting setting = task.Setting;
        double clip = run.Privacy!.ClipNorm, share = Math.ScaleB(deviation, -setting.Encoding.Exponent) / clip;
        return new NoiseShares(
            share, deviation, setting.Encoding.Exponent, setting.SurvivorsMin, setting.ColludersMax, NoiseShare.Multiplier(task, clip), share * Math.Sqrt(setting.CohortMax));
    }
}
