namespace FedActors.Reports.PrivacyPlans;

/// <summary>What each centre adds to its own update where centres make the noise themselves, for a full cohort.</summary>
/// <param name="NoiseMultiplier">Standard deviation of one centre's noise over the clip bound.</param>
/// <param name="Deviation">The same in units of the ring, as the centre is asked for it.</param>
/// <param name="RingExponent">One unit of the ring is two to the minus this.</param>
/// <param name="SurvivorsMin">With fewer updates a round is not opened: there would be less noise than is accounted.</param>
/// <param name="ColludersMax">So many of them may know their own noise and tell the aggregator.</param>
/// <param name="LeastMultiplier">The noise multiplier of the sum that is left then; never below the one that is accounted.</param>
/// <param name="WholeMultiplier">The standard deviation of the sum's noise over the clip bound where nobody drops out: what the model suffers.</param>
internal sealed record NoiseShares(
    double NoiseMultiplier, long Deviation, int RingExponent, int SurvivorsMin, int ColludersMax, double LeastMultiplier, double WholeMultiplier)
{
    /// <summary>The shares of a run; null where its centres add none.</summary>
    /// <param name="run">With its model's dimension, if updates are hidden.</param>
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
