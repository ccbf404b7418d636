namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// Computes the concordance across sites from counts by event time, event status and risk bin. A pair within one bin counts as
/// half concordant, which is exact if the bin holds a single value and otherwise wrong by at most 0.5.
/// </summary>
internal sealed class RiskBins(CoxQuery query)
{
    private const int CountsWanted = 1 << 18, BinsMin = 32, BinsMax = 512;
    private const double ErrorWanted = 1e-3;

    private readonly int _times = query.Times!.Cells.Length;
    private readonly int _bins = Math.Clamp(CountsWanted / 2 / query.Times!.Cells.Length, BinsMin, BinsMax);

    public SumLayout Layout() =>
        new SumLayout().Fixed(SumTopic.Cox, "rows", checked(2 * _times * _bins)).Exact(SumTopic.Cox, "position", _bins)
            .Exact(SumTopic.Cox, "squares", _bins);

    public void Answer(CoxRows rows, double[] risks, SumWriter sum)
    {
        Span<long> counts = sum.Integers("rows");
        Span<double> positions = sum.Values("position"), squares = sum.Values("squares");
        foreach ((int row, double risk) in risks.Index())
        {
            // The transformation below spreads normally distributed risks roughly evenly over the bins.
            double z = query.Spread[1] > 0 ? (risk - query.Spread[0]) / query.Spread[1] : 0;
            double place = _bins * (1 + (z / Math.Sqrt(2 + (z * z)))) / 2;
            int bin = Math.Clamp((int)place, 0, _bins - 1);
            if (query.Occupied is { } occupied)
            {
                int parts = _bins / occupied.Length, first = Array.BinarySearch(occupied, bin) * parts;
                place = first + ((place - bin) * parts);
                bin = Math.Clamp((int)place, first, first + parts - 1);
            }

            counts[(((bin * _times) + rows.Times[row]) * 2) + (int)rows.Events[row]]++;
            positions[bin] += place - bin;
            squares[bin] += (place - bin) * (place - bin);
        }
    }

    /// <summary>
    /// A model with only categorical terms has few distinct risk scores, but two of them may fall into the same bin. One more
    /// round with finer bins separates them.
    /// </summary>
    public CoxState Next(CoxState state, SumReader total)
    {
        Concordance? found = Read(total);
        int[] occupied = [.. total.Integers("rows").Chunk(2 * _times).Index()
            .Where(bin => bin.Item.AsSpan().ContainsAnyExcept(0)).Select(bin => bin.Index)];
        return query.Occupied is null && found?.ErrorMax > ErrorWanted && 2 * occupied.Length <= _bins
            ? state with { Query = query with { Occupied = occupied } } : state.Finished(found);
    }

    private Concordance? Read(SumReader total)
    {
        double[] positions = total.Values("position"), squares = total.Values("squares");
        RiskSets sets = query.Times!.Sets;
        var rows = total.Integers("rows").Index().Where(cell => cell.Item > 0)
            .Select(cell => (Time: cell.Index / 2 % _times, Event: (double)(cell.Index % 2),
                Risk: (double)(cell.Index / 2 / _times), Weight: (double)cell.Item))
            .ToList();
        bool IsMixed(int bin, double count) => squares[bin] - (positions[bin] * positions[bin] / count) > 1e-11 * count;
        double undecided = rows.GroupBy(row => (int)row.Risk).Where(bin => IsMixed(bin.Key, bin.Sum(row => row.Weight)))
            .Sum(bin => Concordance.Sum(sets, bin)[1]);
        double[] sums = Concordance.Sum(sets, rows);
        return Concordance.Of(sums) is { } found ? found with { ErrorMax = undecided / sums[1] / 2 } : null;
    }
}
