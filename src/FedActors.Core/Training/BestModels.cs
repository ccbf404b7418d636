namespace FedActors.Core.Training;

/// <summary>Finds the best committed model of a run.</summary>
internal static class BestModels
{
    extension(BestModel best)
    {
        public MetricGoal Goal => best.Metric ?? MetricGoal.Of(best.By);
    }

    /// <summary>The best one once a round has closed; the earlier of two that are equal.</summary>
    /// <param name="before">The best one before; null where there was none.</param>
    /// <param name="goal">What to compare; null compares nothing.</param>
    /// <param name="found">The model that the round has measured; null if there is none.</param>
    public static BestModel? After(BestModel? before, MetricGoal? goal, BestModel? found)
    {
        // Values of another measure or direction are not comparable.
        BestModel? held = before?.Goal == goal ? before : null;
        return found is null || (held is not null && !found.Goal.IsBetter(found.Value, held.Value)) ? held : found;
    }

    /// <summary>The model that was measured as a round closed, whether it is the best or not; null where none was.</summary>
    /// <param name="result">What the round made, measured if the aggregator has test examples.</param>
    /// <param name="scores">
    /// What sites say of the model that the round started from; used if the aggregator measures nothing.
    /// </param>
    /// <param name="metrics">The sites' pooled metrics of that model; used if they send no scores.</param>
    public static BestModel? Found(RunOptions options, RoundPlan plan, CloseResult result, IEnumerable<SiteScore?> scores, RoundMetrics metrics)
    {
        if (options is not { BestBy: { } by, Goal: { } goal })
        {
            return null;
        }

        BestModel? found = result.Measure is { } value ? new BestModel(by, plan.Round, result.NextModel, value)
            : plan.Round.Value > 1 && (Median(by, scores) ?? metrics.Named.ValueOf(goal.Name)) is { } said
                ? new BestModel(by, new RoundNumber(plan.Round.Value - 1), plan.Model, said)
            : null;
        return found is not null && by == ModelMeasure.Named ? found with { Metric = goal } : found;
    }

    /// <summary>
    /// One vote a site, and the worse of the two in the middle: what sites say is a claim, and a minority must neither name the
    /// best model nor end the run by one that nothing can surpass.
    /// </summary>
    private static double? Median(ModelMeasure measure, IEnumerable<SiteScore?> notes)
    {
        double[] values = [.. notes.Where(note => note?.By == measure).Select(note => note!.Value).Order()];
        return values.Length == 0 ? null : values[measure.IsMoreBetter() ? (values.Length - 1) / 2 : values.Length / 2];
    }
}
