namespace FedActors.Core.Training;

/// <summary>Adds the named metrics to a closed round's record. If any metrics are missing, the reason is also recorded.</summary>
internal static class RoundNamedMetrics
{
    private const int ProblemLengthMax = 1000;

    /// <param name="notes">The metadata of the counted updates that were trained for this round, in slot order.</param>
    public static RoundMetrics AddTo(RoundMetrics metrics, RoundPlan plan, IReadOnlyList<UpdateNote> notes, CloseResult result)
    {
        // The validation loss travels as a named metric, but has its own place in the record.
        static IReadOnlyList<NamedMetric>? OfScripts(IEnumerable<NamedMetric>? all) =>
            all?.Where(metric => !ValidationPool.IsLoss(metric) && !SizeMetrics.Includes(metric)).OrNull();
        IReadOnlyList<NamedMetric>?[] sites = [.. notes.Select(note => OfScripts(note.Metrics))];
        string? problem = null;
        IReadOnlyList<NamedMetric>? named = plan.Privacy is not null ? null
            : plan.Masked is null ? NamedMetrics.Pool(sites, out problem)
            : result.MetricSums is { } sums && sites.Any(site => site is not null)
            ? OfScripts(MetricDigits.Read(sums, notes.Select(note => note.Metrics), out problem, plan.Masked.Setting.MetricSitesMin))
            : null;
        if (plan is { Local.WantsMetrics: true, Masked.Setting.MetricSlots: 0 } && result.Evaluation is null)
        {
            problem = "Named metrics are not aggregated: this round of secure aggregation includes a region, or the "
                + "Paillier-encrypted sum has no room for the metrics. Connect the region's sites directly, or replace Paillier "
                + "with aggregation.encryption = secagg-plus.";
        }

        if (notes.Any(note => note.HasMetricProblem))
        {
            problem = "A site could not compute all of its metrics; that node's own log has the reason.";
        }

        problem = NamedMetrics.Join(problem, NamedMetrics.Partial(sites));
        if (result.Evaluation is { } evaluation)
        {
            named = evaluation.FurtherMetrics.Concat(named.Trained()).OrNull();
            problem = evaluation.Problem ?? problem;
        }

        return metrics with
        {
            Named = named,
            TestedSites = result.Evaluation is null && named.Tested().Any() ? sites.Count(site => site.Tested().Any()) : null,
            Problem = problem?.Length > ProblemLengthMax ? new string([.. problem.Take(ProblemLengthMax).Where(each => !char.IsSurrogate(each))]) : problem,
        };
    }

    /// <summary>
    /// Returns the reason why <c>run.best-by</c> has no value in a round; null if it has one, or if the round evaluates only
    /// the initial model.
    /// </summary>
    public static string? MissingGoal(MetricGoal? goal, RoundPlan plan, RoundMetrics metrics, CloseResult result)
    {
        bool isMissing = goal is not null && metrics.Measure is null && (plan.Local.WantsMetrics || result.Evaluation?.Metrics is not null)
            && (result.Evaluation is not null || (plan.Round.Value > 1 && metrics.Named.ValueOf(goal.Name) is null));
        if (!isMissing)
        {
            return null;
        }

        string[] names = [.. (result.Evaluation?.Metrics ?? metrics.Named).Tested().Select(metric => metric.Name)];
        string cause = metrics.Named.Trained().Any(metric => metric.Name == goal!.Name)
            ? "the metric comes only from task.report, which covers local training"
            : names.Length > 0 ? $"the evaluation returns only {string.Join(", ", names)}" : "the evaluation returns no metrics";
        return $"run.best-by = {goal!.Name} has nothing to compare: {cause}. Make the script's evaluate= function return this "
            + "metric for the test "
            + $"data{(result.Evaluation is null ? " and allow it in each site's node.policy.metrics" : "")}, or correct the "
            + "name in run.best-by.";
    }
}
