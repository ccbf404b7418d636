namespace FedActors.Analyses.Smoothing;

/// <summary>A series' deviations from its moving average over one season. Those of amounts are relative.</summary>
/// <param name="Weights">The trend of an amount, whose small values have noisy ratios; otherwise 1.</param>
internal sealed record Detrended(double[] Deviations, double[] Weights)
{
    /// <summary>Uses the longest season that the values span, and returns null if there is none.</summary>
    public static Detrended? Compute(ReadOnlySpan<double> times, ReadOnlySpan<double> values, SmoothingRules rules)
    {
        double span = times.IsEmpty ? 0 : times[^1] - times[0];
        int period = rules.Seasons.LastOrDefault(season => span >= season - 1);
        if (period == 0)
        {
            return null;
        }

        double[] trend = FindTrend(times, values, period);
        var detrended = new Detrended(new double[trend.Length], new double[trend.Length]);
        for (int at = 0; at < trend.Length; at++)
        {
            // No amount exceeds the sum of its season, whatever an extrapolated trend says.
            double unit = rules.IsAmount ? Math.Max(trend[at], values[at] / period) : 1;
            detrended.Weights[at] = unit;
            detrended.Deviations[at] = unit > 0 ? (values[at] - trend[at]) / unit : 0;
        }

        return detrended;
    }

    /// <summary>Joins the means of all whole seasons, and extends both ends by at most a season.</summary>
    private static double[] FindTrend(ReadOnlySpan<double> times, ReadOnlySpan<double> values, int period)
    {
        List<(double Time, double Mean)> means = new(times.Length);
        double sum = 0;
        for (int first = 0, end = 0; first < times.Length && times[^1] - times[first] >= period - 1; sum -= values[first++])
        {
            for (; end < times.Length && times[end] < times[first] + period - 0.5; end++)
            {
                sum += values[end];
            }

            means.Add((times[first] + ((period - 1) / 2.0), sum / (end - first)));
        }

        var trend = new double[times.Length];
        int last = means.Count - 1, reach = Math.Min(last, period);
        for (int at = 0, next = 0; at < trend.Length; at++)
        {
            while (next <= last && means[next].Time < times[at])
            {
                next++;
            }

            (int from, int to) = next switch
            {
                0 => (0, reach),
                _ when next > last => (last - reach, last),
                _ => (next - 1, next),
            };
            double slope = to > from ? (means[to].Mean - means[from].Mean) / (means[to].Time - means[from].Time) : 0;
            double time = Math.Min(times[at], means[last].Time + period);
            trend[at] = means[from].Mean + (slope * (time - means[from].Time));
        }

        return trend;
    }
}
