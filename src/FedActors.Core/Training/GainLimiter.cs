namespace FedActors.Core.Training;

/// <summary>
/// Limits the server's gain for a user's network once a step has overshot. Decision record 101 gives the reasons.
/// </summary>
internal static class GainLimiter
{
    // The first is the step of plain FedAvg. Unlike sites' updates partly cancel, and their loss swings at any gain.
    private const double LimitMin = 1, UnlikeLimitMin = 1.5;

    // The ratio of two successive validation losses that shows an overshoot.
    private const double Overshoot = 1.05;

    // A false alarm is forgotten after about seven new best models.
    private const double Recovery = 1.1;

    /// <summary>Returns the limit for the next round, or null if no step has overshot.</summary>
    /// <param name="model">The model that the round has scored.</param>
    /// <param name="gain">The gain of the step that led to that model.</param>
    public static double? Follow(TrainingControl control, Finalist model, double gain, bool isBest)
    {
        bool precedesJoin = model.Round <= control.JoinedAt;
        bool isOwnStep = !(control.LastLayer?.Last?.Round >= model.Round - 1) && control.Return?.Round != model.Round;
        if (!precedesJoin && isOwnStep && HasOvershot(control.Evidence ?? ValidationEvidence.None, model))
        {
            double least = control.AreSitesUnlike ? UnlikeLimitMin : LimitMin;
            return Math.Max(least, Math.Min(gain / 2, control.GainLimit ?? double.MaxValue));
        }

        bool isHeldBack = gain >= control.GainLimit;
        return isBest && isHeldBack ? Recovery * control.GainLimit : control.GainLimit;
    }

    /// <summary>Compares the model with the one before it, on the sites that have scored both.</summary>
    private static bool HasOvershot(ValidationEvidence evidence, Finalist model)
    {
        ValidationScore[] before = [.. evidence.Latest.Where(score => model.FindScore(score.Sites) is not null)];
        return before is not [] && Election.PoolOn(model, before) > Overshoot * ValidationScore.Pool(before);
    }
}
