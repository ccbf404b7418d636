namespace FedActors.Core.Metrics;

/// <summary>
/// Applies disclosure control to test metrics: no figure is based on fewer rows than the threshold, and no withheld count can
/// be derived from the others.
/// </summary>
/// <remarks>
/// A count is small if it is from 1 to <c>cellMin - 1</c>. Histogram bins and confidence levels are merged until none is small.
/// A confusion matrix with a small cell is withheld entirely, because its margins would reveal individual cells. Accuracy and
/// loss are means over all test rows and are kept even if few rows are wrong, unless they reveal the class of those rows.
/// </remarks>
internal static class ScoreDisclosure
{
    // The largest AUC error that merging may cause. With a handful of rows per class, merging yields one bin and a misleading
    // AUC of 0.5, so the scores are withheld.
    private const double AucErrorMax = 0.05;

    /// <summary>Returns the disclosable part of a report. It is empty if the report has too few rows or no row count.</summary>
    /// <param name="report">
    /// The unfiltered report. The rules need its rows and scores, so apply them before a policy removes either.
    /// </param>
    public static CentreReport Limit(CentreReport report, int cellMin)
    {
        if (cellMin <= 1)
        {
            return report;
        }

        ScoreCounts? counts = report.Scores?.Open();
        long rows = report.Rows ?? counts?.Examples ?? 0;
        if (rows < cellMin)
        {
            return new CentreReport(report.Round);
        }

        if (counts is null)
        {
            return report with { Scores = null };
        }

        CentreReport limited = report with { Scores = Limit(counts, cellMin) is { } left ? PackedScores.Of(left) : null };
        limited = TellsCell(counts, report.Accuracy, cellMin) ? limited with { Accuracy = null, Loss = null, Metrics = null } : limited;
        return TellsCell(counts, report.PersonalAccuracy, cellMin) ? limited with { PersonalAccuracy = null, PersonalLoss = null } : limited;
    }

    /// <summary>
    /// Whether an accuracy reveals a small cell of one class. That is possible if all rows have one class, or the model always
    /// predicts one class.
    /// </summary>
    public static bool TellsCell(ScoreCounts counts, double? accuracy, int cellMin) =>
        counts.HasConfusion && accuracy is { } share && (long)Math.Round(share * counts.Examples) is var right
        && (IsSmall(right, cellMin) || IsSmall(counts.Examples - right, cellMin)) && IsOneSided(counts);

    /// <summary>
    /// Returns the part of these counts that may be disclosed together with their exact accuracy, or null for nothing. The
    /// input is not modified.
    /// </summary>
    public static ScoreCounts? Limit(ScoreCounts counts, int cellMin)
    {
        if (cellMin <= 1 || counts.Classes == 0)
        {
            return counts.Examples < cellMin ? null : counts;
        }

        int[] classes = [.. Enumerable.Range(0, counts.Classes)];
        if (!counts.HasConfusion)
        {
            // These counts were already limited. Without the confusion matrix, nothing can be merged further.
            return HasSmall(counts.Sums, cellMin) ? null : counts;
        }

        // The size of a rare class could be derived from the number of rows and the sizes of the other classes.
        if (classes.Any(truth => IsSmall(ScoreCounts.Sum(counts.ConfusionRow(truth)), cellMin)))
        {
            return null;
        }

        bool keepsConfusion = !classes.Any(truth => HasSmall(counts.ConfusionRow(truth), cellMin));
        ScoreCounts merged = ScoreMerging.Merge(counts, cellMin, keepsConfusion);
        return merged.Sums.SequenceEqual(counts.Sums) ? counts
            : Math.Abs((ModelMetrics.Of(merged).Auc - ModelMetrics.Of(counts).Auc) ?? 0) > AucErrorMax ? null
            : keepsConfusion || !(IsOneSided(counts) || RevealsErrors(counts, merged, cellMin)) ? merged : null;
    }

    internal static bool IsSmall(long count, int cellMin) => count > 0 && count < cellMin;

    private static bool HasSmall(ReadOnlySpan<long> counts, int cellMin) => counts.ContainsAnyInRange(1, cellMin - 1);

    private static bool IsOneSided(ScoreCounts counts)
    {
        IEnumerable<int> classes = Enumerable.Range(0, counts.Classes);
        long rows = counts.Examples;
        return classes.Any(one => ScoreCounts.Sum(counts.ConfusionRow(one)) == rows
            || classes.Sum(truth => counts.ConfusionRow(truth)[one]) == rows);
    }

    /// <summary>Whether the histograms and the number of errors together determine a small count of one class.</summary>
    private static bool RevealsErrors(ScoreCounts exact, ScoreCounts merged, int cellMin)
    {
        int[] classes = [.. Enumerable.Range(0, exact.Classes)];
        long[] found = [.. classes.Select(truth => exact.ConfusionRow(truth)[truth])];
        long[] missed = [.. classes.Select(truth => ScoreCounts.Sum(exact.ConfusionRow(truth)) - found[truth])];
        (long Least, long Most)[] bounds = [.. classes.Select(truth => MissedBounds(merged, truth))];
        (long wrong, long least, long most) = (missed.Sum(), bounds.Sum(one => one.Least), bounds.Sum(one => one.Most));
        return classes.Any(truth => (IsSmall(missed[truth], cellMin) || IsSmall(found[truth], cellMin))
            && Math.Max(bounds[truth].Least, wrong - (most - bounds[truth].Most))
                >= Math.Min(bounds[truth].Most, wrong - (least - bounds[truth].Least)));
    }

    /// <summary>
    /// Bounds the number of misclassified rows of a class: it includes all with a probability below 1/classes and none above
    /// 1/2.
    /// </summary>
    private static (long Least, long Most) MissedBounds(ScoreCounts merged, int truth)
    {
        (int scored, bool isOfClass) = merged.Classes == 2 ? (0, truth == 1) : (truth, true);
        long[] rising = merged.HistogramOf(scored, isOfClass).ToArray(), falling = [.. Enumerable.Reverse(rising)];
        (rising, falling) = isOfClass ? (rising, falling) : (falling, rising);
        bool isAtMedians = ScoreMerging.IsAtMedians(merged, scored, isOfClass);
        return (rising.Sum() - MostBefore(falling, merged.Bins - merged.BinOf(1.0 / merged.Classes), isAtMedians),
            MostBefore(rising, merged.BinOf(0.5), isAtMedians));
    }

    /// <summary>
    /// Returns the maximum number of rows before a bin: all earlier groups, plus the rows of the next group that may lie before
    /// that group's bin.
    /// </summary>
    private static long MostBefore(long[] histogram, int bin, bool isAtMedians)
    {
        long next = Math.Max(0, histogram.Skip(bin).FirstOrDefault(count => count > 0) - 1);
        return histogram.Take(bin).Sum() + (isAtMedians ? next / 2 : next);
    }
}
