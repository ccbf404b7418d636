namespace FedActors.Analyses.Scores;

/// <summary>A classifier's results on the pooled test rows, before disclosure control.</summary>
/// <param name="Sizes">The number of rows in each class.</param>
/// <param name="Loss">The mean log loss.</param>
/// <param name="SquaredLoss">The mean of the squared log losses.</param>
/// <param name="Bins">The rows by their probability of the second class; empty for more than two classes.</param>
internal sealed record ClassTotals(long[] Sizes, double? Accuracy, double Loss, double SquaredLoss, ProbabilityBin[] Bins)
{
    /// <summary>
    /// For each class, an upper bound on the rows that the model finds; empty if it is unknown. Without a confusion matrix, these
    /// are the rows at which the class has at least an equal share of the probability.
    /// </summary>
    public long[] FoundMax { get; init; } = [];

    /// <summary>Reads a network's counts. A row's loss is taken at the middle of its bin.</summary>
    public static ClassTotals Of(ScoreCounts counts)
    {
        long[] HistogramOf(int truth) => counts.Classes > 2 ? counts.HistogramOf(truth, isOfClass: true).ToArray()
            : truth == 1 ? counts.HistogramOf(0, isOfClass: true).ToArray()
            : [.. Enumerable.Reverse(counts.HistogramOf(0, isOfClass: false).ToArray())];
        long[][] own = [.. Enumerable.Range(0, counts.Classes).Select(HistogramOf)];
        double MeanLoss(int power) => own.SelectMany(histogram => histogram.Index())
            .Sum(bin => bin.Item * Math.Pow(-Math.Log(counts.ProbabilityAt(bin.Index + 0.5)), power)) / counts.Examples;
        IEnumerable<ProbabilityBin> bins = Enumerable.Range(0, counts.Classes == 2 ? counts.Bins : 0).Select(
            at => new ProbabilityBin(counts.ProbabilityAt(at), counts.ProbabilityAt(at + 1), own[1][at], own[0][^(at + 1)]));
        long CountFound(long[] histogram, int truth) =>
            counts.HasConfusion ? counts.ConfusionRow(truth)[truth] : histogram.Skip(counts.BinOf(1.0 / counts.Classes)).Sum();
        return new([.. own.Select(histogram => histogram.Sum())], ModelMetrics.Of(counts).Accuracy, MeanLoss(1), MeanLoss(2),
            [.. bins.Where(bin => bin.Rows > 0)]) { FoundMax = [.. own.Select(CountFound)] };
    }

    /// <summary>Reads the final state of a computation that has scored held-out rows.</summary>
    public static ClassTotals Of(ClassScoringState state)
    {
        (double[] sums, long rows) = (state.Losses, state.Sizes!.Sum());
        return new(state.Sizes!, sums[4] / rows, sums[1] / rows, sums[3] / rows, state.Ranks is not [var table] ? []
            : [.. table.Cases.Select(
                (cases, at) => new ProbabilityBin(table.Probability(at, 0), table.Probability(at, 1), cases, table.Others[at]))])
        {
            FoundMax = BoundFound(state.Ranks),
        };
    }

    private static long[] BoundFound(RankTable[] ranks)
    {
        static long CountAbove(RankTable table, double share) =>
            table.Cases.Where((_, at) => table.Probability(at, 1) > share).Sum();
        return ranks is [var only]
            ? [only.Others.Where((_, at) => only.Probability(at, 0) <= 0.5).Sum(), CountAbove(only, 0.5)]
            : [.. ranks.Select(table => CountAbove(table, 1.0 / ranks.Length))];
    }
}

/// <summary>A regression's results on the pooled test rows, before disclosure control.</summary>
/// <param name="Loss">The mean squared error.</param>
/// <param name="Variance">The variance of the true values, which is the loss of the best constant.</param>
/// <param name="SquaredLoss">The mean of the errors' fourth powers, or null if unknown.</param>
internal sealed record ValueTotals(long Rows, double Loss, double Variance, double? SquaredLoss)
{
    public static ValueTotals Of(ScoreCounts counts)
    {
        double Mean(int output, int which) => WideSum.Value(counts.ValueSum(output, which)) / counts.Examples;
        int[] outputs = [.. Enumerable.Range(0, counts.Outputs)];
        return new(counts.Examples, Math.Max(0, outputs.Average(output => Mean(output, 1))),
            Math.Max(0, outputs.Average(output => Mean(output, 3) - Math.Pow(Mean(output, 2), 2))),
            counts.FourthPowers is { } powers ? WideSum.Value(powers) / counts.Examples : null);
    }
}
