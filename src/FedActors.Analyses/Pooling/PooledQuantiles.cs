using FedActors.Analyses.Pooling.Binning;

namespace FedActors.Analyses.Pooling;

/// <summary>
/// The rounds that find pooled quantiles, which become bin edges, knots and a label's range. A quantile needs enough people at
/// or beyond it on each side. The search never enters the tails, so they are in no query, checkpoint or model.
/// </summary>
/// <param name="keepsExtremes">Whether the tails are searched too, as for trees that have no threshold at all.</param>
internal sealed class PooledQuantiles(Study study, bool keepsExtremes = false)
{
    private const string Counts = "bin counts", Beyond = "people beyond the bins";

    private readonly int _threshold = keepsExtremes ? 1 : Extremes.ChooseThreshold(study.Fit.PeopleMin);
    private readonly bool _countsPeople = study.Fit.CountsPeople && !keepsExtremes;

    /// <summary>
    /// Whether a straggler counts only its share of the rows after the first round. That round has fixed the ranks, and the later
    /// ones only divide them.
    /// </summary>
    public bool AllowsSampling { get; init; }

    /// <summary>Whether the seed node would see this site's own sums of a few rows, which the site does not permit.</summary>
    public static bool HidesSmallCells(ISiteData data) => !data.IsMasked && !data.Permits(SitePermissions.UnmaskedHistograms);

    /// <summary>Returns the queries for as many unfinished searches as fit in one answer.</summary>
    public EdgeQuery[] Ask(EdgeSearch[] searches)
    {
        int length = 0, budget = study.AnswerBudget / 4;
        return
        [
            .. searches.Where(search => !search.IsComplete).Select(search => search.Ask())
                .TakeWhile(query => (length += query.Length) <= budget || length == query.Length),
        ];
    }

    public SumLayout AddTo(SumLayout layout, EdgeQuery[] queries, CountPacking packing = default)
    {
        int values = queries.Sum(query => packing.CountValues(query.Length));
        layout = layout.Fixed(SumTopic.Quantiles, Counts, values);
        layout.IsSampled |= IsSampled(queries);
        return _countsPeople ? layout.Fixed(SumTopic.Quantiles, Beyond, 2 * values) : layout;
    }

    /// <param name="readFeature">Returns a feature's values in all rows of the data. Several threads call it.</param>
    public void Answer(
        EdgeQuery[] queries, Func<int, double[]> readFeature, int[] rows, ISiteData data, SumWriter sum,
        CountPacking packing = default)
    {
        Memory<long> counts = sum.Memory(Counts), beyond = _countsPeople ? sum.Memory(Beyond) : default;
        bool coarsens = HidesSmallCells(data) && data.CellMin > 1;
        if (IsSampled(queries) && sum.Stride > 1 && !coarsens)
        {
            rows = [.. rows.Where(row => StrideSample.Contains(row, sum.Stride, turn: 0))];
        }

        int end = 0;
        int[] ends = [.. queries.Select(query => end += packing.CountValues(query.Length))];
        data.Threads.Run(queries.Length, at =>
        {
            (EdgeQuery query, int start) = (queries[at], at == 0 ? 0 : ends[at - 1]);
            double[] values = coarsens ? Extremes.Coarsen(readFeature(query.Feature), rows, data) : readFeature(query.Feature);
            var own = new long[query.Length];
            query.Answer(values, rows, own);
            packing.Pack(own, counts.Span[start..]);
            if (_countsPeople)
            {
                packing.Pack(CountBeyond(query, SiteValues.Select(values, data.People, rows)), beyond.Span[(2 * start)..]);
            }
        });
    }

    /// <param name="rows">The number of rows, including those without a value.</param>
    public EdgeSearch[] Update(EdgeSearch[] searches, SumReader total, int bins, long rows, CountPacking packing = default)
    {
        Dictionary<int, EdgeSearch> next = searches.ToDictionary(search => search.Feature);
        int rowsMin = _countsPeople ? _threshold : Threshold.RowsMin(_threshold, study.RowsPerPerson), start = 0;
        foreach (EdgeQuery query in Ask(searches))
        {
            bool[]? isExtreme =
                _countsPeople ? FindExtremes(packing.Unpack(total.Span(Beyond)[(2 * start)..], 2 * query.Length)) : null;
            long[] counts = packing.Unpack(total.Span(Counts)[start..], query.Length);
            next[query.Feature] = next[query.Feature].Update(counts, bins, rows, rowsMin, isExtreme);
            start += packing.CountValues(query.Length);
        }

        return [.. next.Values];
    }

    /// <summary>Takes evenly spaced bins, so that a column which is mostly zero also gets knots among its other values.</summary>
    public float[]? ChooseKnots(EdgeSearch search, int countMax)
    {
        (float Lower, long Rows)[] bins = [.. search.ListBins().Where(bin => float.IsFinite(bin.Lower))];
        int count = Math.Min(countMax, bins.Length);
        if (count < 3)
        {
            return null;
        }

        IEnumerable<float> inner =
            Enumerable.Range(1, count - 2).Select(knot => bins[knot * (bins.Length - 1) / (count - 1)].Lower);
        return [ExtendTail(bins), .. inner, ExtendTail([.. bins.AsEnumerable().Reverse()])];
    }

    /// <summary>
    /// A spline is flat beyond its outer knots, and the hidden tails are a large part of a small table. In an exponential tail,
    /// the first value is about as far from the k-th as that is from the k²-th, so the knot needs no hidden value.
    /// </summary>
    private float ExtendTail((float Lower, long Rows)[] outermostFirst)
    {
        long passed = 0, rank = Math.Min((long)_threshold * _threshold, outermostFirst.Sum(bin => bin.Rows) / 2);
        double outer = outermostFirst[0].Lower, inner = outermostFirst.First(bin => (passed += bin.Rows) >= rank).Lower;
        return (float)Math.Clamp(outer + (outer - inner), float.MinValue, float.MaxValue);
    }

    private bool IsSampled(EdgeQuery[] queries) =>
        AllowsSampling && queries is not [] && !queries.Any(query => query.IsFirst);

    private bool[] FindExtremes(long[] beyond) => [.. beyond.Chunk(2).Select(sides => sides.Min() < _threshold)];

    /// <summary>Counts the people in or below each cell, and those in or above it, but only up to the threshold.</summary>
    private long[] CountBeyond(EdgeQuery query, SiteValues column)
    {
        var beyond = new long[2 * query.Length];
        (double[] least, double[] greatest) = column.SortExtremes();
        foreach ((double low, double high) in least.Take(_threshold).Zip(greatest.TakeLast(_threshold)))
        {
            for (int cell = 0; cell < query.Length; cell++)
            {
                beyond[2 * cell] += query.Compare(low, cell) <= 0 ? 1 : 0;
                beyond[(2 * cell) + 1] += query.Compare(high, cell) >= 0 ? 1 : 0;
            }
        }

        return beyond;
    }
}
