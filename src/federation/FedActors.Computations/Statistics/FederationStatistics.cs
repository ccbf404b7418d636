namespace FedActors.Computations.Statistics;

/// <summary>The publishable statistics of the pooled rows of all sites.</summary>
/// <param name="Columns">The feature columns, followed by the label.</param>
internal sealed record FederationStatistics(long Rows, IReadOnlyList<ColumnStatistics> Columns)
{
    /// <summary>The number of sites that contributed to every sum; null if unknown.</summary>
    public int? Sites { get; init; }

    /// <summary>The disclosure threshold that was applied; null if the seed node had no threshold.</summary>
    public int? CellMin { get; init; }

    /// <summary>Computes the statistics from the summed vector.</summary>
    /// <param name="layout">The layout of the vector.</param>
    /// <param name="sums">The summed vector after the last round.</param>
    /// <param name="valuesMin">
    /// A lower threshold for the number of values behind a mean, whose people each site has checked; null for none.
    /// </param>
    public static FederationStatistics Of(ColumnLayout layout, ReadOnlySpan<float> sums, int cellMin, int? valuesMin = null)
    {
        var columns = new ColumnStatistics[layout.Fields.Count];
        long rows = layout.RowsOf(sums[0]) is var all && all >= (valuesMin ?? cellMin) ? all : 0;
        for (int field = 0; field < columns.Length; field++)
        {
            columns[field] = layout.Fields[field].Words is null ? Number(layout, field, sums, rows, cellMin, valuesMin ?? cellMin)
                : Words(layout, field, sums, rows, cellMin);
        }

        return new FederationStatistics(rows, columns) { CellMin = cellMin };
    }

    /// <summary>
    /// Withholds the counts that differ by only a few rows from previously published counts. Otherwise, adding a site, changing
    /// the filter or switching secure aggregation on or off could reveal a small count by subtraction.
    /// </summary>
    public FederationStatistics Beside(IReadOnlyList<FederationStatistics> published)
    {
        ILookup<string, (long Rows, IReadOnlyList<CategoryCount> Counts)> before = published
            .SelectMany(run => run.Columns.Where(column => column.Categories is not null).Select(column => (run.Rows, Column: column)))
            .ToLookup(each => Wording.Key(each.Column.Name), each => (each.Rows, each.Column.Categories!));
        ColumnStatistics Limit(ColumnStatistics column)
        {
            List<CategoryCount> shown = [.. column.Categories ?? []], withheld = [];
            while (before[Wording.Key(column.Name)].Select(run => Revealing(shown, run.Rows, run.Counts)).FirstOrDefault(cell => cell is not null) is { } cell)
            {
                shown.Remove(cell);
                withheld.Add(cell);
            }

            return withheld.Count == 0 ? column : column with
            {
                Missing = column.Missing + withheld.Sum(cell => cell.Count),
                Categories = shown,
                Suppressed = [.. (column.Suppressed ?? []).Concat(withheld.Select(cell => cell.Value)).Order(StringComparer.Ordinal)],
            };
        }

        return this with { Columns = [.. Columns.Select(Limit)] };
    }

    /// <summary>Completes the draft schema with the federation's means, standard deviations and fill values.</summary>
    public Schema Complete(Schema draft)
    {
        SchemaColumn[] columns = [.. draft.Columns.Zip(Columns, (column, found) => column.HasCategories
            ? column with { FillCategory = column.FillCategory ?? found.Categories!.MaxBy(category => category.Count)?.Value ?? column.Categories[0] }
            : column with { Mean = found.Mean ?? 0, Deviation = ScaleOf(found), Limit = TableScale.Limit, FillNumber = found.Mean ?? 0 })];
        ColumnStatistics label = Columns[^1];
        return draft with
        {
            Columns = columns,
            Label = draft.Label.IsClass ? draft.Label : draft.Label with { Mean = label.Mean ?? 0, Deviation = ScaleOf(label) },
        };
    }

    /// <summary>Scales the vectors of a completed schema as wholes, if the model is a user's network.</summary>
    public Schema UniteVectors(Schema scaled, ModelOptions model) =>
        model.IsKnownToSites ? VectorScale.Unite(scaled, column => Columns[column].Deviation) : scaled;

    /// <summary>
    /// Finds a level whose count differs from an earlier run's count by less than the disclosure threshold. If there is none,
    /// but the total of the remaining rows changed by less than the threshold, returns the level with the smallest count.
    /// </summary>
    private CategoryCount? Revealing(List<CategoryCount> shown, long rowsBefore, IReadOnlyList<CategoryCount> before)
    {
        (CategoryCount Cell, long Difference)[] both = [.. shown.Join(
            before, cell => CategoryKey.Of(cell.Value), cell => CategoryKey.Of(cell.Value), (cell, earlier) => (cell, cell.Count - earlier.Count))];
        bool IsSmall(long difference) => Threshold.IsFew(Math.Abs(difference), CellMin ?? 1);
        return both.FirstOrDefault(each => IsSmall(each.Difference)).Cell
            ?? (both.Length > 0 && IsSmall(Rows - rowsBefore - both.Sum(each => each.Difference)) ? both.MinBy(each => each.Cell.Count).Cell : null);
    }

    /// <summary>A constant column gets scale 1, so that it becomes 0 instead of being divided by zero.</summary>
    private static double ScaleOf(ColumnStatistics column) => column.Deviation > 0 ? column.Deviation.Value : 1;

    private static ColumnStatistics Words(ColumnLayout layout, int field, ReadOnlySpan<float> sums, long rows, int cellMin)
    {
        IReadOnlyList<string> words = layout.Fields[field].Words!;
        long[] counts = [.. sums.Slice(layout.OffsetOf(field), words.Count).ToArray().Select(share => layout.RowsOf(share))];
        SmallCells.Suppress(counts, rows, cellMin);
        long rest = Math.Max(0, rows - counts.Sum());

        // A count of 0 may be a suppressed small count, unless the level counts add up to the number of rows.
        bool mayHide = rest > 0 && cellMin > 1;
        ILookup<bool, CategoryCount> hidden = words.Zip(counts, (word, count) => new CategoryCount(word, count)).ToLookup(each => mayHide && each.Count == 0);
        return new ColumnStatistics(layout.Fields[field].Name, rest)
        {
            Categories = [.. hidden[false]], Suppressed = hidden[true].Any() ? [.. hidden[true].Select(each => each.Value)] : null,
        };
    }

    private static ColumnStatistics Number(
        ColumnLayout layout, int field, ReadOnlySpan<float> sums, long rows, int cellMin, int valuesMin)
    {
        (double Centre, double Unit) frame = layout.FrameOf(sums, field, ColumnLayout.Rounds);
        (double present, double distance, double deviation) = ColumnLayout.Read(sums.Slice(layout.MomentsOf(field, ColumnLayout.Rounds), ColumnLayout.Moments));
        long values = layout.RowsOf(present), missing = Math.Max(0, rows - values);
        if (values < valuesMin)
        {
            return new ColumnStatistics(layout.Fields[field].Name, rows);
        }

        // Treat the standard deviation as zero if it is as small as the rounding error.
        double mean = frame.Centre + (distance * frame.Unit), spread = deviation * frame.Unit;
        spread = spread > Math.Max(Math.Abs(frame.Centre), 1e-30) * 1e-6 ? spread : 0;
        double[] bins = [.. sums.Slice(layout.HistogramOf(field), layout.Bins).ToArray().Select(share => (double)layout.RowsOf(share))];
        bool isBinary = HistogramQuantiles.AreZerosAndOnes(bins, frame, mean, spread);
        if (isBinary && Math.Round(values * Math.Min(mean, 1 - mean)) < cellMin)
        {
            (mean, spread) = (Math.Round(mean), 0);
        }

        return new ColumnStatistics(layout.Fields[field].Name, Threshold.IsFew(missing, cellMin) ? cellMin : missing)
        {
            Mean = mean,
            Deviation = spread,
            Quantiles = layout.Bins == 0 ? null : spread == 0 ? HistogramQuantiles.Constant(mean)
                : isBinary ? HistogramQuantiles.OfZerosAndOnes(mean) : HistogramQuantiles.Of(bins, frame, mean, cellMin),
        };
    }
}
