namespace FedActors.Core.Metrics;

/// <summary>
/// Applies disclosure control to test metrics: no statistic is based on fewer rows than the disclosure threshold, and no
/// withheld count can be derived from the disclosed ones.
/// </summary>
/// <remarks>
/// A count is small if it is between 1 and <c>cellMin - 1</c> inclusive. Histogram bins and confidence levels are merged until
/// none is small. A confusion matrix with a small cell is withheld entirely, because its margins would reveal individual cells.
/// Accuracy and loss are means over all test rows and are kept even if only a few rows are misclassified, unless they reveal
/// the class of those rows.
/// </remarks>
internal static class ScoreDisclosure
{
    // The largest AUC error that merging may cause; with a larger error, the scores are withheld. With only a few rows per
    // class, merging yields a single bin and a misleading AUC of 0.5.
    private const double AucErrorMax = 0.05;

    /// <summary>
    /// Returns the part of a report that may be disclosed. The result is empty if the report has too few rows or no row count.
    /// </summary>
    /// <param name="report">
    /// The unfiltered report. Disclosure control needs the row count and the scores, so call this method before a policy
    /// removes either of them.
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
        if (TellsCell(counts, report.Accuracy ?? report.PersonalAccuracy, cellMin))
        {
            limited = limited with { Accuracy = null, Loss = null, Metrics = null };
        }

        return TellsCell(counts, report.PersonalAccuracy, cellMin) ? limited with { PersonalAccuracy = null, PersonalLoss = null } : limited;
    }

    /// <summary>
    /// Whether the accuracy reveals a per-class count below the disclosure threshold. This can happen if all rows have the same
    /// class, or if the model always predicts the same class.
    /// </summary>
    public static bool TellsCell(ScoreCounts counts, double? accuracy, int cellMin) =>
        counts.HasConfusion && accuracy is { } share && (long)Math.Round(share * counts.Examples) is var right
        && (Threshold.IsFew(right, cellMin) || Threshold.IsFew(counts.Examples - right, cellMin)) && IsOneSided(counts);

    /// <summary>
    /// Returns the part of the counts that may be disclosed together with the exact accuracy, or null if nothing may be
    /// disclosed. The input is not modified.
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
            // Disclosure control has already been applied to these counts. Without the confusion matrix, they cannot be merged
            // further.
            return HasSmall(counts.Sums, cellMin) ? null : counts;
        }

        // Withhold all scores if any class is rare, because its size could be derived from the row count and the other classes'
        // sizes.
        if (classes.Any(truth => Threshold.IsFew(ScoreCounts.Sum(counts.ConfusionRow(truth)), cellMin)))
        {
            return null;
        }

        bool keepsConfusion = !classes.Any(truth => HasSmall(counts.ConfusionRow(truth), cellMin));
        ScoreCounts merged = ScoreMerging.Merge(counts, cellMin, keepsConfusion);
        return merged.Sums.SequenceEqual(counts.Sums) ? counts
            : Math.Abs((ModelMetrics.Of(merged).Auc - ModelMetrics.Of(counts).Auc) ?? 0) > AucErrorMax ? null
            : keepsConfusion || !(IsOneSided(counts) || RevealsErrors(counts, merged, cellMin)) ? merged : null;
    }

    private static bool HasSmall(ReadOnlySpan<long> counts, int cellMin) => counts.ContainsAnyInRange(1, cellMin - 1);

    private static bool IsOneSided(ScoreCounts counts)
    {
        IEnumerable<int> classes = Enumerable.Range(0, counts.Classes);
        long rows = counts.Examples;
        return classes.Any(one => ScoreCounts.Sum(counts.ConfusionRow(one)) == rows
            || classes.Sum(truth => counts.ConfusionRow(truth)[one]) == rows);
    }

    /// <summary>
    /// Whether the histograms and the number of errors together reveal a per-class count below the disclosure threshold.
    /// </summary>
    private static bool RevealsErrors(ScoreCounts exact, ScoreCounts merged, int cellMin)
    {
        int[] classes = [.. Enumerable.Range(0, exact.Classes)];
        long[] found = [.. classes.Select(truth => exact.ConfusionRow(truth)[truth])];
        long[] missed = [.. classes.Select(truth => ScoreCounts.Sum(exact.ConfusionRow(truth)) - found[truth])];
        (long Least, long Most)[] bounds = [.. classes.Select(truth => MissedBounds(merged, truth))];
        (long wrong, long least, long most) = (missed.Sum(), bounds.Sum(one => one.Least), bounds.Sum(one => one.Most));
        return classes.Any(truth => (Threshold.IsFew(missed[truth], cellMin) || Threshold.IsFew(found[truth], cellMin))
            && Math.Max(bounds[truth].Least, wrong - (most - bounds[truth].Most))
                >= Math.Min(bounds[truth].Most, wrong - (least - bounds[truth].Least)));
    }

    /// <summary>
    /// Returns bounds on the number of misclassified rows of a class. A row is always misclassified if the probability of its
    /// class is below 1/classes, and never if the probability is above 1/2.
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
    /// Returns an upper bound on the number of rows that were below the given bin before merging. The bound counts all rows of
    /// earlier merged groups, plus any rows of the next group that may have been moved to a higher bin.
    /// </summary>
    private static long MostBefore(long[] histogram, int bin, bool isAtMedians)
    {
        long next = Math.Max(0, histogram.Skip(bin).FirstOrDefault(count => count > 0) - 1);
        return histogram.Take(bin).Sum() + (isAtMedians ? next / 2 : next);
    }
}
