using MathNet.Numerics.Statistics;

namespace FedActors.Analyses.Smoothing;

/// <summary>A value that lies far outside all that its neighbours and the other cycles suggest.</summary>
/// <param name="IsLast">Whether no later value shows yet if it has begun a new level.</param>
internal readonly record struct Outlier(double Time, double Expected, bool IsLast);

/// <summary>
/// Finds isolated values, such as a mistyped digit or a zero for a missing report. A new level is confirmed by the next value,
/// a seasonal peak by another cycle, and other spikes by being frequent.
/// </summary>
internal sealed class OutlierSearch
{
    // An outlier is this many large changes away from every suggestion. A change is large if this share of them is smaller.
    private const double ChangesMin = 4, UsualShare = 0.8;

    // At most this number or share of the values are outliers. They are this many times as far out as any other value.
    private const double RareCount = 2, RareShare = 0.01, LeadMin = 3;

    private const int ChangesNeeded = 10;

    private static readonly int[] Sides = [-1, 1], Cycles = [-2, -1, 1, 2];

    private readonly double[] _times, _values;
    private readonly SmoothingRules _rules;

    private OutlierSearch(double[] times, double[] values, SmoothingRules rules) =>
        (_times, _values, _rules) = (times, values, rules);

    /// <summary>Replaces the outliers other than the last value by what was expected, and returns all of them.</summary>
    public static Outlier[] Replace(double[] times, Span<double> values, SmoothingRules rules)
    {
        Outlier[] outliers = rules.ReplacesOutliers ? new OutlierSearch(times, [.. values], rules).Find() : [];
        foreach (Outlier outlier in outliers.Where(each => !each.IsLast))
        {
            values[Array.BinarySearch(times, outlier.Time)] = outlier.Expected;
        }

        return outliers;
    }

    private Outlier[] Find()
    {
        int[] all = [.. Enumerable.Range(0, _values.Length)];
        double[] changes = [.. all.Skip(1).Select(MeasureChange).Where(size => size > 0)];
        if (changes.Length < ChangesNeeded)
        {
            return [];
        }

        double limit = ChangesMin * changes.Order().ElementAt((int)(UsualShare * (changes.Length - 1)));
        double typical = _values.Select(Math.Abs).Where(size => size > 0).Median();
        bool IsSuspect(int at) => at == all[^1] || MeasureSpike(at) > limit / LeadMin;
        double[] distances = Array.ConvertAll(all, at => IsSuspect(at) ? MeasureDistance(at, typical) : 0);
        double frequent = distances.OrderDescending().ElementAt((int)Math.Max(RareCount, RareShare * all.Length));
        return [.. all.Where(at => distances[at] > Math.Max(limit, LeadMin * frequent))
            .Select(at => new Outlier(_times[at], Expect(at), IsLast: at == all[^1]))];
    }

    /// <summary>Returns the size of the change before a value, as far as an adjacent cycle does not explain it.</summary>
    private double MeasureChange(int at)
    {
        double change = _values[at] - _values[at - 1];
        int other = FindInCycle(at, -1) is > 0 and var earlier ? earlier : FindInCycle(at, 1);
        double seasonal = other > 0 ? _values[other] - _values[other - 1] : 0;
        return Math.Min(Math.Abs(change), Math.Abs(change - seasonal));
    }

    /// <summary>Returns the distance from the range of the neighbours, which is a quick bound on the whole distance.</summary>
    private double MeasureSpike(int at)
    {
        (double before, double after) = (_values[Exists(at - 1) ? at - 1 : at + 1], _values[Exists(at + 1) ? at + 1 : at - 1]);
        return Math.Max(_values[at] - Math.Max(before, after), Math.Min(before, after) - _values[at]);
    }

    private double MeasureDistance(int at, double typical)
    {
        int[] counterparts = ListCounterparts(at);
        if (counterparts is [] && _rules.Period > 1)
        {
            return 0;
        }

        // A peak such as Easter's can move by a step. The last value is only named, so nothing nearby excuses it.
        IEnumerable<int> nearby = Exists(at + 1) ? counterparts.Append(at).SelectMany(ListNeighbours) : [];
        double[] suggestions = [Expect(at), .. counterparts.Concat(nearby).Select(other => _values[other])];
        double nearest = Math.Clamp(_values[at], suggestions.Min(), suggestions.Max());

        // Large values vary more.
        return Math.Abs(_values[at] - nearest) / Math.Max(1, Math.Abs(nearest) / typical);
    }

    private double Expect(int at) => ListCounterparts(at) is [_, ..] counterparts
        ? counterparts.Select(other => Transfer(other, at)).Median()
        : ListNeighbours(at).Average(other => _values[other]);

    /// <summary>Moves a value of another cycle by as much as its neighbours have moved.</summary>
    private double Transfer(int from, int to)
    {
        int[] sides = Array.FindAll(Sides, side => Exists(from + side) && Exists(to + side));
        if (sides is [])
        {
            return _values[from];
        }

        (double then, double now) = (sides.Average(side => _values[from + side]), sides.Average(side => _values[to + side]));
        return _rules.IsAmount && then > 0 ? _values[from] * now / then : _values[from] + now - then;
    }

    private IEnumerable<int> ListNeighbours(int at) => Sides.Select(side => at + side).Where(Exists);

    private int[] ListCounterparts(int at) => [.. Cycles.Select(cycle => FindInCycle(at, cycle)).Where(Exists)];

    /// <summary>Returns the place of the same point some cycles later, or a negative number.</summary>
    private int FindInCycle(int at, int cycles)
    {
        double time = _rules.Cycle.Shift(_times[at], cycles);
        int found = Array.BinarySearch(_times, time - 0.5), next = found >= 0 ? found : ~found;
        return _rules.Period > 1 && Exists(next) && _times[next] < time + 0.5 ? next : -1;
    }

    private bool Exists(int at) => at >= 0 && at < _values.Length;
}
