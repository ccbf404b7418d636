namespace FedActors.Core.Training;

/// <summary>Estimates a finalist's loss at sites that have not scored it. Decision record 70 gives the reasons.</summary>
internal static class StandIns
{
    // The share of a swing that is still expected one round later.
    private const double Persistence = 0.8;

    /// <summary>At new sites, a finalist keeps the lead over their first model that the other sites have measured.</summary>
    public static Finalist Add(Finalist finalist, Finalist model, ValidationEvidence evidence)
    {
        ValidationScore[] shared = [.. model.Scores.Where(score => finalist.FindScore(score.Sites) is not null)];
        double loss = shared is [] ? EstimateAtPreviousSites(model, evidence) : ValidationScore.Pool(shared);
        IReadOnlyList<ValidationScore> link = shared is [] ? evidence.Latest : shared;
        double ratio = loss > 0 ? Election.PoolOn(finalist, link) / loss : 1;
        IEnumerable<ValidationScore> standIns =
            model.Scores.Except(shared).Select(score => score with { Total = ratio * score.Total, IsStandIn = true });
        return finalist with { Scores = [.. finalist.Scores, .. standIns] };
    }

    /// <summary>Returns the <see cref="ValidationEvidence.Swing"/> after the step that has led to a model.</summary>
    public static double? FollowSwing(ValidationEvidence evidence, Finalist model)
    {
        if (evidence.Latest is not [{ Sites.Count: > 1 } before] || model.FindScore(before.Sites) is not { } now)
        {
            return evidence.Swing;
        }

        double step = Math.Log(ValidationScore.Pool([now]) / ValidationScore.Pool([before]));
        if (!double.IsFinite(step))
        {
            return evidence.Swing;
        }

        // One step can undo several rises, so they add up like independent errors. A steady fall predicts only its own size.
        double earlier = Persistence * (evidence.Swing ?? 0);
        return step > 0 ? double.Hypot(step, earlier) : Math.Max(-step, earlier);
    }

    /// <summary>
    /// Under masks, the sites and the model change together. The step explains as much of the change of the loss as recent steps
    /// have caused, and the sites explain the rest.
    /// </summary>
    private static double EstimateAtPreviousSites(Finalist model, ValidationEvidence evidence)
    {
        double before = ValidationScore.Pool(evidence.Latest), factor = Math.Exp(evidence.Swing ?? 0);
        return Math.Min(Math.Max(ValidationScore.Pool(model.Scores), before / factor), before * factor);
    }
}
