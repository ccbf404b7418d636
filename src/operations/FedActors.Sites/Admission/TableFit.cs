using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Fitters.Contests.Costs;

namespace FedActors.Sites.Admission;

/// <summary>
/// Decides from the profile of a site's table, before any column is kept, how much of it fits a contest into the node's memory.
/// The decision depends only on the table and the heap's limit, so a restarted node chooses the same rows.
/// </summary>
internal sealed class TableFit
{
    private readonly ContestSize _size;
    private readonly AutoOptions _options;
    private readonly double _cellBytes;
    private readonly string _source;

    public TableFit(StudyPlan plan, SiteRows rows)
    {
        (TableProfile profile, TableOptions table) = (rows.Table.Profile, rows.Table.Options);
        ColumnProfile[] used = [.. SiteTable.Offered(profile, table).Where(column => column.PassedOver is null)];
        int classes = table.IsRegression ? 0 : profile.Find(table.Label!)?.Levels.Count ?? 0;
        int[] levels = Array.ConvertAll(
            used, column => column.Kind == ColumnKind.Category ? Math.Min(column.Levels.Count, FrequentLevels.CountMax) : 0);
        (_options, _source) = (AutoOptions.Read(plan), profile.Source);
        _size = ContestSize.Measure(sites: 1, profile.Rows, levels, texts: 0, classes);
        _cellBytes = used.Select(MeasureCell).DefaultIfEmpty().Average();
    }

    /// <summary>Returns the least power of two such that one in so many rows fits.</summary>
    /// <param name="obstacle">Why the site cannot take part with a sample, as a sentence; null if it can.</param>
    /// <exception cref="DataRequestException">The table is beyond the <see cref="ContestLimits"/>.</exception>
    /// <exception cref="InsufficientMemoryException">The node must decline the run.</exception>
    public int ChooseStride(long heapBytes, string? obstacle)
    {
        if (ContestLimits.FindExcessAtSite(_size) is { } excess)
        {
            throw new DataRequestException(_source, excess, excess);
        }

        int strideMax = obstacle is null ? Attendee.StrideMax : 1;
        for (int stride = 1; stride <= strideMax; stride *= 2)
        {
            if (EstimateHeap(stride) <= heapBytes)
            {
                return stride;
            }
        }

        throw new InsufficientMemoryException($"{Describe(heapBytes)}. Give it more memory, or let the run use fewer columns. "
            + (obstacle ?? $"Even one in {strideMax} rows would not fit."));
    }

    /// <summary>Says what the whole table needs, for the site's own log.</summary>
    public string Describe(long heapBytes) => $"the run needs a heap of about {RunCost.Round(EstimateHeap(stride: 1))} for this "
        + $"site's {_size.Rows:#,0} rows, and the node has {RunCost.Round(heapBytes)}";

    /// <summary>A column's least and greatest value are exact, and usually have as many digits as the others.</summary>
    private static double MeasureCell(ColumnProfile column) => column.Quantiles is [var least, .., var greatest]
        ? NumberColumn.Pack([least, greatest]).Bytes / 2.0
        : sizeof(short);

    /// <summary>
    /// The other sites' rows are not known yet. With few of them, there are more folds, and more trees grow at once. With many,
    /// the answers are longer.
    /// </summary>
    private long EstimateHeap(int stride)
    {
        long rows = _size.Rows / stride;
        long Estimate(long pooled) => _options.Estimate(_size with { Rows = pooled }).EstimateHeap(rows, _cellBytes);
        return Math.Max(Estimate(rows), Estimate(ContestLimits.Rows));
    }
}
