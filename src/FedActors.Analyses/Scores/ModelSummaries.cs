using FedActors.Analyses.Numerics;
using static FedActors.Core.Metrics.Threshold;

namespace FedActors.Analyses.Scores;

/// <summary>Turns pooled test results into a <see cref="ModelSummary"/>, and applies the disclosure threshold to it.</summary>
internal static class ModelSummaries
{
    // Merging moves the highest-ranked cases down, which ruins the average precision unless they fill this many groups.
    private const int MergedGroupsMin = 20;

    public static ModelSummary NoTestRows { get; } = ModelSummary.None("no rows are held out for testing. Raise data.test-share");

    public static ModelSummary OnlyPersonal { get; } = ModelSummary.None("each site has a model of its own");

    public static ModelSummary OnlyNamed { get; } =
        ModelSummary.None("your code reports its own metrics, but an interval and a constant's score need its predictions");

    private static ModelSummary TooFew { get; } =
        ModelSummary.None("the test rows are too few for the sites' node.policy.cell-min. Raise data.test-share");

    /// <param name="names">The class names, or null if the classes are only numbered.</param>
    /// <param name="accuracy">The accuracy, if the counts lack the confusion matrix.</param>
    /// <param name="logLoss">The exact log loss, if it is known.</param>
    public static ModelSummary Of(
        ScoreCounts counts, int cellMin, IReadOnlyList<string>? names, double? accuracy = null, double? logLoss = null)
    {
        if (counts.Classes == 0)
        {
            return Of(ValueTotals.Of(counts), cellMin);
        }

        var totals = ClassTotals.Of(counts);
        double scale = logLoss is >= 0 and < float.MaxValue ? logLoss.Value / totals.Loss : 1;
        totals = totals with
        {
            Accuracy = ScoreDisclosure.TellsCell(counts, totals.Accuracy, cellMin) ? null : totals.Accuracy ?? accuracy,
            Loss = totals.Loss * scale,
            SquaredLoss = totals.SquaredLoss * scale * scale,
        };
        return Of(totals, cellMin, names, counts.IsMerged);
    }

    public static ModelSummary Of(ValueTotals totals, int cellMin)
    {
        if (totals.Rows < cellMin)
        {
            return TooFew;
        }

        static double? Root(double? value) => value is { } known ? Math.Sqrt(known) : null;
        (double loss, double? lower, double? upper) = ScoreIntervals.Loss(totals.Loss, totals.SquaredLoss, totals.Rows);
        return new ModelSummary([new(SummaryMetric.Rmse, Math.Sqrt(loss), Root(lower), Root(upper), Root(totals.Variance))], [])
        {
            Rows = totals.Rows,
            AgainstConstant = totals.Variance > 0 ? Compare(totals.Rows * Math.Log(totals.Variance / loss) / 2, []) : null,
        }.WithNote(totals.SquaredLoss is null ? "There is no interval, because a node of an earlier release gave scores." : null);
    }

    /// <param name="isMerged">Whether sites have merged neighbouring predictions to hide small counts.</param>
    public static ModelSummary Of(ClassTotals totals, int cellMin, IReadOnlyList<string>? names, bool isMerged)
    {
        (long rows, long[] present) = (totals.Sizes.Sum(), [.. totals.Sizes.Where(size => size > 0)]);
        if (rows < cellMin)
        {
            return TooFew;
        }

        // A constant's scores follow from the class sizes, and would reveal a small one.
        bool hasFew = present.Any(size => IsFew(size, cellMin));
        bool hidesShare = IsFew(present.Max(), cellMin) || IsFew(rows - present.Max(), cellMin);
        double entropy = present.Sum(size => size * Math.Log((double)rows / size)) / rows;
        double? accuracy = (hidesShare || present.Length == 1) && totals.Accuracy is { } right
            && IsFew((long)Math.Round(Math.Min(right, 1 - right) * rows), cellMin) ? null : totals.Accuracy;
        SummaryScore?[] scores =
        [
            accuracy is not { } share ? null : Score(
                SummaryMetric.Accuracy, ScoreIntervals.Share(share * rows, rows), hidesShare ? null : 1.0 * present.Max() / rows),
            Score(SummaryMetric.LogLoss, ScoreIntervals.Loss(totals.Loss, totals.SquaredLoss, rows), hasFew ? null : entropy),
        ];
        var summary = new ModelSummary([.. scores.OfType<SummaryScore>()], []) { Rows = rows };
        if (present.Length == 1)
        {
            return summary.WithNote("All test rows have the same class, so the scores say little. Raise data.test-share.");
        }

        summary = !hasFew ? WithRanking(summary, totals.Bins, cellMin, names, isMerged) : summary.WithNote(
            "Some scores are withheld, because a class has fewer test rows than node.policy.cell-min. Raise data.test-share.");
        summary = summary with { AgainstConstant = Compare(rows * (entropy - totals.Loss), summary.Scores) };
        return (summary with { MissedClasses = ListMissed(totals, summary, cellMin, names) }).WithNote(
            isMerged ? "The figures are approximate, because sites merge small counts that are not summed under masks." : null);
    }

    /// <summary>Summarises a survival model.</summary>
    public static ModelSummary OfRisks(HeldOutScores? test) => test?.Concordance is { } concordance
        ? new([Score(SummaryMetric.Concordance, concordance, constant: 0.5)], []) { Rows = test.Rows }
        : TooFew;

    /// <summary>Summarises a model of which only the accuracy is known.</summary>
    public static ModelSummary OfAccuracy(double accuracy, long rows) => new(
        [Score(SummaryMetric.Accuracy, ScoreIntervals.Share(accuracy * rows, rows), constant: null)],
        ["There is no comparison with a constant prediction, because the counts by class are withheld or unknown."])
            { Rows = rows };

    /// <summary>Summarises the one score that a run with differential privacy has paid for.</summary>
    public static ModelSummary OfNoisy(HeldOutScores test) => new(
        [test.Auc is not null ? Score(SummaryMetric.Auc, test.Auc, 0.5)
            : Score(test.Rmse is null ? SummaryMetric.Accuracy : SummaryMetric.Rmse, test.Rmse ?? test.Accuracy!, null)],
        ["The privacy budget pays for this score only. The score, its interval and the number of rows include noise."])
    {
        Rows = test.Rows,
        Privacy = new(IsClamped: test.Rmse is not null),
        AgainstConstant = test.Auc is not { } auc ? null
            : auc.Lower > 0.5 ? ConstantComparison.Better
            : auc.Estimate > 0.5 ? ConstantComparison.Unclear : ConstantComparison.NoBetter,
    };

    /// <summary>Returns the classes of which the model finds under a quarter, and too few for a true share of a half.</summary>
    private static string[]? ListMissed(ClassTotals totals, ModelSummary summary, int cellMin, IReadOnlyList<string>? names)
    {
        // With two classes, the summary itself offers cut-offs for a rare event, and says if the model is like a constant.
        if (totals.Sizes.Length == 2 && summary is not { RareEvent: null, AgainstConstant: ConstantComparison.Better })
        {
            return null;
        }

        bool IsMissed(long found, long rows) =>
            rows >= cellMin && 4 * found < rows && rows - (2 * found) > Distributions.Normal95 * Math.Sqrt(rows);
        string[] missed = [.. totals.FoundMax.Index().Where(each => IsMissed(each.Item, totals.Sizes[each.Index]))
            .Select(each => names?.ElementAtOrDefault(each.Index) ?? $"{each.Index}")];
        return missed is [] ? null : missed;
    }

    private static ModelSummary WithRanking(
        ModelSummary summary, ProbabilityBin[] bins, int cellMin, IReadOnlyList<string>? names, bool isMerged)
    {
        (long[] cases, long[] others) = ([.. bins.Select(bin => bin.Cases)], [.. bins.Select(bin => bin.Others)]);
        if (RankTable.DeLong(cases, others) is not var (area, variance))
        {
            return summary;
        }

        (int rare, long size) = cases.Sum() <= others.Sum() ? (1, cases.Sum()) : (0, others.Sum());
        double share = (double)size / summary.Rows!.Value;
        if (isMerged)
        {
            // Merging hides the spread of the ranks. Hanley and McNeil (Radiology 1982) estimate it from the AUC alone.
            double spread = ((1 - area) / (2 - area)) + (area / (1 + area));
            variance = Math.Max(variance, area * (1 - area) * spread / 2 / size / (1 - share));
        }

        SummaryScore auc = Score(SummaryMetric.Auc, ScoreIntervals.Rounded(ScoreIntervals.Auc(area, variance, size))!, 0.5);
        if (share >= ModelSummary.RareShare)
        {
            return summary with { Scores = [.. summary.Scores.SkipLast(1), auc, summary.Scores[^1]] };
        }

        ProbabilityBin[] steps = ProbabilityBins.Steps(bins, cellMin);
        (bins, steps) = rare == 1 ? (bins, steps) : (ProbabilityBins.Opposite(bins), ProbabilityBins.Opposite(steps));
        Interval precision = ScoreIntervals.Rounded(ProbabilityBins.AveragePrecision(bins))!;
        bool isCoarse = isMerged && bins.Count(bin => bin.Cases > 0) < MergedGroupsMin;
        return summary.WithNote(isCoarse ? "The average precision of so few cases needs a masked sum of three sites." : null) with
        {
            Scores = isCoarse ? [auc, .. summary.Scores]
                : [auc, Score(SummaryMetric.AveragePrecision, precision, share), .. summary.Scores],
            RareEvent = new(names?.ElementAtOrDefault(rare) ?? $"{rare}", size, ProbabilityBins.CutOffs(bins, steps, cellMin)),
        };
    }

    /// <summary>
    /// A likelihood-ratio test. The model is not fitted to the test rows, so a useless one passes about 1 time in 40 at most.
    /// </summary>
    /// <param name="gain">The model's log likelihood minus that of the best constant.</param>
    public static ConstantComparison Compare(double gain, IEnumerable<SummaryScore> scores) =>
        gain <= 0 ? ConstantComparison.NoBetter
        : Math.Sqrt(2 * gain) > Distributions.Normal95 || ModelSummary.SeparatesClasses(scores)
            ? ConstantComparison.Better
        : ConstantComparison.Unclear;

    private static SummaryScore Score(SummaryMetric metric, Interval score, double? constant) =>
        new(metric, score.Estimate, score.Lower, score.Upper, constant);
}
