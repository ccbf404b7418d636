namespace FedActors.Core.Metrics;

/// <summary>Merges neighbouring cells of <see cref="ScoreCounts"/> into groups of a minimum size (microaggregation).</summary>
internal static class ScoreMerging
{
    /// <param name="exact">
    /// The unmerged counts. Each class must have either no rows or at least <paramref name="cellMin"/> rows.
    /// </param>
    /// <param name="keepsConfusion">If false, the confusion matrix and the confidence levels are omitted.</param>
    public static ScoreCounts Merge(ScoreCounts exact, int cellMin, bool keepsConfusion)
    {
        ScoreCounts merged = ScoreCounts.ForClasses(exact.Classes);
        merged.IsMerged = true;
        for (int scored = 0; scored < exact.ScoredClasses; scored++)
        {
            bool larger = IsAtMedians(exact, scored, isOfClass: true);
            foreach (Group group in GroupsOf(exact, scored, larger, cellMin, keepsConfusion))
            {
                merged.HistogramOf(scored, larger)[group.Median] += group.Bins.Sum(bin => bin.Rows);
            }

            PlaceByRank(
                GroupsOf(exact, scored, !larger, cellMin, keepsConfusion), Ranks(exact.HistogramOf(scored, larger)),
                Ranks(merged.HistogramOf(scored, larger)), merged.HistogramOf(scored, !larger));
        }

        if (keepsConfusion)
        {
            for (int truth = 0; truth < exact.Classes; truth++)
            {
                exact.ConfusionRow(truth).CopyTo(merged.ConfusionRow(truth));
            }

            MergeLevels(exact, cellMin, merged);
        }

        return merged;
    }

    /// <summary>
    /// Whether this is the larger of a class's two histograms. In the larger histogram, each merged group is placed in its
    /// median bin.
    /// </summary>
    public static bool IsAtMedians(ScoreCounts counts, int scored, bool isOfClass) =>
        isOfClass == ScoreCounts.Sum(counts.HistogramOf(scored, isOfClass: true)) > ScoreCounts.Sum(counts.HistogramOf(scored, isOfClass: false));

    private static List<Group> GroupsOf(ScoreCounts exact, int scored, bool isOfClass, int cellMin, bool keepsConfusion)
    {
        // With two classes, the confusion matrix splits each histogram at the decision threshold. If a merged group of bins
        // spanned that threshold, a small count could be derived by subtraction.
        long belowCut = keepsConfusion && exact.Classes == 2 ? exact.ConfusionRow(isOfClass ? 1 : 0)[0] : 0;
        List<(int Bin, long Rows)> below = [], above = [];
        ReadOnlySpan<long> histogram = exact.HistogramOf(scored, isOfClass);
        for (int bin = 0; bin < histogram.Length; bin++)
        {
            long low = Math.Min(belowCut, histogram[bin]);
            belowCut -= low;
            below.Add((bin, low));
            above.Add((bin, histogram[bin] - low));
        }

        return [.. GroupsOf(below, cellMin), .. GroupsOf(above, cellMin)];
    }

    private static List<Group> GroupsOf(List<(int Bin, long Rows)> bins, int cellMin)
    {
        List<Group> groups = [];
        long left = bins.Sum(bin => bin.Rows), rows = cellMin;
        foreach ((int Bin, long Rows) bin in bins.Where(bin => bin.Rows > 0))
        {
            if (groups.Count == 0 || (rows >= cellMin && left >= cellMin))
            {
                groups.Add(new Group([]));
                rows = 0;
            }

            groups[^1].Bins.Add(bin);
            (rows, left) = (rows + bin.Rows, left - bin.Rows);
        }

        return groups;
    }

    /// <summary>
    /// Returns each bin's weight in the Mann-Whitney statistic: twice the number of rows below the bin, plus the number of rows
    /// in it.
    /// </summary>
    private static long[] Ranks(ReadOnlySpan<long> histogram)
    {
        var ranks = new long[histogram.Length];
        long below = 0;
        for (int bin = 0; bin < ranks.Length; bin++)
        {
            ranks[bin] = (2 * below) + histogram[bin];
            below += histogram[bin];
        }

        return ranks;
    }

    /// <summary>
    /// Places each merged group's rows in whichever of the group's bins best preserves the AUC. Using the median bin would
    /// overstate the AUC of a rare class.
    /// </summary>
    private static void PlaceByRank(List<Group> groups, long[] exactRanks, long[] mergedRanks, Span<long> histogram)
    {
        double owed = 0;
        double[] shares = [.. groups.Select(group => group.Bins.Sum(bin => (double)bin.Rows * exactRanks[bin.Bin]))];

        // Each group's placement compensates for the AUC error of the groups before it. In the second pass, the first groups
        // compensate for the error left by the last ones.
        for (int pass = 0; pass < 2; pass++)
        {
            histogram.Clear();
            foreach ((int at, Group group) in groups.Index())
            {
                (long rows, int median, int first) = (group.Bins.Sum(bin => bin.Rows), group.Median, group.Bins[0].Bin);
                double wanted = owed + shares[at];
                int place = Enumerable.Range(first, group.Bins[^1].Bin - first + 1)
                    .MinBy(bin => (Math.Abs(wanted - ((double)rows * mergedRanks[bin])), Math.Abs(bin - median)));
                histogram[place] += rows;
                shares[at] = (double)rows * mergedRanks[place];
                owed = wanted - shares[at];
            }
        }
    }

    /// <summary>
    /// Merges confidence levels into groups. A group is complete once neither the group nor the remaining levels have a count
    /// of correct or wrong predictions that is too small to disclose.
    /// </summary>
    private static void MergeLevels(ScoreCounts exact, int cellMin, ScoreCounts merged)
    {
        IEnumerable<int> levels = Enumerable.Range(0, ScoreCounts.ConfidenceLevels);
        long answersLeft = exact.Examples, rightLeft = levels.Sum(level => exact.ConfidenceLevel(level)[1]);
        (long answers, long right, long confidence) = (0, 0, 0);
        foreach (int level in levels)
        {
            ReadOnlySpan<long> next = exact.ConfidenceLevel(level);
            (answers, right, confidence) = (answers + next[0], right + next[1], confidence + next[2]);
            (answersLeft, rightLeft) = (answersLeft - next[0], rightLeft - next[1]);
            long[] counts = [right, answers - right, rightLeft, answersLeft - rightLeft];
            if (answers > 0 && !counts.Any(count => Threshold.IsFew(count, cellMin)))
            {
                Span<long> group = merged.ConfidenceLevel(ScoreCounts.LevelOf(confidence / ScoreCounts.ConfidenceUnit / answers));
                (group[0], group[1], group[2]) = (group[0] + answers, group[1] + right, group[2] + confidence);
                (answers, right, confidence) = (0, 0, 0);
            }
        }
    }

    private sealed record Group(List<(int Bin, long Rows)> Bins)
    {
        /// <summary>
        /// The group's median bin. The mean is not used because, with few distinct scores, it would reveal how many rows have
        /// each score.
        /// </summary>
        public int Median
        {
            get
            {
                long before = (Bins.Sum(bin => bin.Rows) - 1) / 2;
                return Bins.First(bin => (before -= bin.Rows) < 0).Bin;
            }
        }
    }
}
