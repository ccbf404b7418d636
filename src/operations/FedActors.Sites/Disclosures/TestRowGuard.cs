namespace FedActors.Sites.Disclosures;

/// <summary>
/// Withholds the evaluation of a round's model if the evaluation is based on too few test rows, overall or in any class.
/// </summary>
internal sealed class TestRowGuard(IEvaluator tests, int cellMin) : IEvaluator
{
    private readonly MetricsPolicy _policy = new() { CellMin = cellMin };

    /// <summary>Called with the reason if a script's metrics are withheld. Null if the evaluator is not a script.</summary>
    public Action<string>? Withheld { get; init; }

    public Evaluation Evaluate(ReadOnlyMemory<float> model)
    {
        (Evaluation found, ScoreCounts? counts) = Withheld is null ? (tests.Evaluate(model), null)
            : tests.EvaluateAndScore(model);
        bool isFew = found.Examples < cellMin;
        string[] small =
            [.. found.Metrics.Tested().Where(metric => isFew || _policy.IsSmall(metric)).Select(metric => metric.Name)];
        if (small.Length > 0)
        {
            string threshold = $"the disclosure threshold (node.policy.cell-min = {cellMin})";
            string reason = found.IsCountAssumed
                ? $"The evaluation states no count, and no training task of this process has stated one that meets {threshold}. "
                    + "Send NUM_STEPS_CURRENT_ROUND in the meta of the evaluation's FLModel."
                : $"Each metric's count, or the number of test examples, is below {threshold}. Check the counts that the script "
                    + "reports.";
            Withheld?.Invoke($"Metrics withheld: {string.Join(", ", small)}. {reason}");
        }

        return isFew
            || (found.Metrics is not null && counts is not null && ScoreDisclosure.TellsCell(counts, found.Accuracy, cellMin))
            ? new Evaluation(found.Examples, double.NaN, null) { Problem = found.Problem } : found;
    }

    public ScoreCounts? Score(ReadOnlyMemory<float> model) => tests.Score(model) is { } counts && counts.Examples >= cellMin
        && !Enumerable.Range(0, counts.Classes).Any(truth =>
            Threshold.IsFew(counts.Sums.Slice(truth * counts.Classes, counts.Classes).ToArray().Sum(), cellMin))
        ? counts : null;
}
