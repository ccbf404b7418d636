namespace FedActors.Analyses.Validation;

/// <summary>
/// Assigns a site's rows to folds based on their content and the run's random seed, so that the row order does not matter.
/// </summary>
internal static class FoldDraw
{
    /// <summary>
    /// Returns the fold of each row. Fold sizes differ by at most one group, both overall and within each stratum.
    /// </summary>
    /// <param name="contents">A hash of each row. Identical rows may be assigned to different folds.</param>
    /// <param name="groups">The group of each row. Rows of the same group are assigned to the same fold.</param>
    /// <param name="strata">The class of each row, or null if the folds are not stratified.</param>
    public static int[] Of(ulong[] contents, int[] groups, double[]? strata, int count, ulong seed)
    {
        var occurrences = new Dictionary<ulong, ulong>();
        ulong salt = RowFingerprints.Mix(seed + 1);
        (int[] Rows, double Stratum, ulong Key) Unit(int[] rows)
        {
            ulong content = rows.Aggregate(salt, (sum, row) => sum + contents[row]);
            ulong earlier = CollectionsMarshal.GetValueRefOrAddDefault(occurrences, content, out _)++;
            ulong key = RowFingerprints.Mix(RowFingerprints.Mix(content) + earlier);
            return (rows, strata is null ? 0 : rows.Max(row => strata[row]), key);
        }

        var units = Enumerable.Range(0, contents.Length).GroupBy(row => groups[row]).Select(group => Unit([.. group]))
            .OrderBy(unit => unit.Stratum).ThenBy(unit => unit.Key).ToList();

        // Each site starts with a different fold, so that the leftover rows do not all end up in the first fold.
        int first = (int)(units.Aggregate(0UL, (sum, unit) => sum + unit.Key) % (ulong)count);
        int[] folds = new int[contents.Length], sizes = new int[count];
        foreach (int[] rows in units.Select(unit => unit.Rows))
        {
            int smallest = Array.IndexOf(sizes, sizes.Min());
            sizes[smallest] += rows.Length;
            Array.ForEach(rows, row => folds[row] = (first + smallest) % count);
        }

        return folds;
    }

    /// <summary>
    /// Returns a hash of each row of a study. The site's name is excluded, because different hosts may spell it differently.
    /// </summary>
    public static ulong[] ContentsOf(Study study, ISiteData data)
    {
        var contents = new ulong[data.Rows];
        foreach (StudyColumn column in study.Columns.Where(column => column.Name != Study.SiteColumn))
        {
            ulong name = RowFingerprints.Hash(Wording.Key(column.Name));
            ulong[]? levels = column.Levels?.Select(level => RowFingerprints.Hash(Wording.Key(level))).ToArray();
            ReadOnlySpan<double> values = data[column.Name];
            for (int row = 0; row < contents.Length; row++)
            {
                contents[row] += double.IsNaN(values[row]) ? 0
                    : RowFingerprints.Mix(
                    name ^ (levels?[(int)values[row]] ?? BitConverter.DoubleToUInt64Bits(values[row] + 0.0)));
            }
        }

        return contents;
    }
}
