namespace FedActors.Core.Training;

/// <summary>Finds the best committed model of a run.</summary>
internal static class BestModels
{
    extension(BestModel best)
    {
        public MetricGoal Goal => best.Metric ?? MetricGoal.Of(best.By);
    }

    /// <summary>Returns the best model after a round has closed. In a tie, the earlier model wins.</summary>
    /// <param name="before">The previous best model; null if there was none.</param>
    /// <param name="goal">The metric to compare; null if the run tracks no best model.</param>
    /// <param name="found">The model that the round evaluated; null if there is none.</param>
    public static BestModel? After(BestModel? before, MetricGoal? goal, BestModel? found)
    {
        // The previous best value is comparable only if the metric and its direction have not changed.
        BestModel? held = before?.Goal == goal ? before : null;
        return found is null || (held is not null && !found.Goal.IsBetter(found.Value, held.Value)) ? held : found;
    }

    /// <summary>
    /// Returns the model that was evaluated when a round closed, whether or not it is the best; null if no model was evaluated.
    /// </summary>
    /// <param name="result">The round's result, which includes an evaluation if the aggregator has test examples.</param>
    /// <param name="scores">
    /// The sites' scores for the round's starting model. Used if the aggregator has no evaluation of its own.
    /// </param>
    /// <param name="metrics">The sites' pooled metrics for the round's starting model. Used if the sites send no scores.</param>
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
    /// Returns the unweighted median of the sites' scores; with an even count, the worse of the two middle values. Scores are
    /// unverified, so the median is used to prevent a minority of sites from choosing the best model, or from ending the run by
    /// reporting an unbeatable score.
    /// </summary>
    private static double? Median(ModelMeasure measure, IEnumerable<SiteScore?> notes)
    {
        double[] values = [.. notes.Where(note => note?.By == measure).Select(note => note!.Value).Order()];
        return values.Length == 0 ? null : values[measure.IsMoreBetter() ? (values.Length - 1) / 2 : values.Length / 2];
    }
}
