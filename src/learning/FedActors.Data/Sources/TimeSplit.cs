namespace FedActors.Data.Sources;

/// <summary>
/// Holds out the latest rows. Rows with the same time stay together, unless people have several rows: then each person's rows
/// stay together, at the time of the last one. A row without a time counts as the earliest.
/// </summary>
internal sealed class TimeSplit
{
    private readonly double[] _times;

    // Rows with equal keys cannot be separated.
    private readonly (double Time, int Person)[] _keys;

    /// <param name="times">The time of each row, or NaN.</param>
    public TimeSplit(double[] times, People people)
    {
        _times = Array.ConvertAll(times, time => double.IsNaN(time) ? double.NegativeInfinity : time);
        double[] last = [.. Enumerable.Repeat(double.NegativeInfinity, people.All)];
        for (int row = 0; row < times.Length; row++)
        {
            last[people[row]] = Math.Max(last[people[row]], _times[row]);
        }

        _keys = [.. times.Select((_, row) => (last[people[row]], people.Repeat ? people[row] : 0))];
    }

    /// <summary>Whether most held-out rows are earlier than the last of the other rows, as when groups run in parallel.</summary>
    public bool Overlaps(double share)
    {
        (int[] earlier, int[] latest) = Divide(Enumerable.Range(0, _times.Length), share);
        double last = earlier.Select(row => _times[row]).DefaultIfEmpty().Max();
        return 2 * latest.Count(row => _times[row] < last) > latest.Length;
    }

    public int[] InOrder(IEnumerable<int> rows) => [.. rows.OrderBy(row => _keys[row]).ThenBy(row => _times[row])];

    /// <summary>
    /// Divides rows at the boundary that is nearest to the share, and returns both parts in time order. If there is no
    /// boundary, no row is held out.
    /// </summary>
    public (int[] Earlier, int[] Latest) Divide(IEnumerable<int> rows, double share)
    {
        int[] sorted = InOrder(rows);
        int cut = Enumerable.Range(0, share > 0 ? sorted.Length : 0)
            .Where(at => at > 0 && _keys[sorted[at]] != _keys[sorted[at - 1]] && double.IsFinite(_keys[sorted[at]].Time))
            .DefaultIfEmpty(sorted.Length).MinBy(at => Math.Abs(at - ((1 - share) * sorted.Length)));
        return (sorted[..cut], sorted[cut..]);
    }
}
