namespace FedActors.Reports.Tabular.Charts;

/// <summary>A forest plot drawn as one SVG strip for each table row, so that labels and numbers remain HTML text.</summary>
internal sealed class ForestPlot
{
    // Limits on the axis range, so that one wide confidence interval does not shrink the others to points. Clipped intervals
    // end in an arrow.
    private const double RatioMax = 1000, BeyondEstimatesMax = 5;
    private const int TicksMax = 6;

    private readonly Func<double, double> _position;
    private readonly IReadOnlyList<double> _ticks;
    private readonly double _reference;

    private ForestPlot(Func<double, double> position, IReadOnlyList<double> ticks, double reference) =>
        (_position, _ticks, _reference) = (position, ticks, reference);

    /// <param name="reference">The value at which the vertical reference line is drawn.</param>
    public static ForestPlot Linear(IEnumerable<Interval> intervals, double reference)
    {
        double[] values = [reference, .. Values(intervals)];
        var axis = new Axis(0, 100, values.Min(), values.Max(), 4);
        return new ForestPlot(value => axis[value], axis.Ticks, reference);
    }

    /// <summary>Creates a forest plot for ratios, with a logarithmic axis and the reference line at 1.</summary>
    public static ForestPlot Ratios(IReadOnlyList<Interval> intervals)
    {
        double[] estimates = [1, .. intervals.Select(one => one.Estimate)];
        double low = Math.Max(1 / RatioMax, estimates.Min() / BeyondEstimatesMax);
        double high = Math.Min(RatioMax, estimates.Max() * BeyondEstimatesMax);
        double[] values = [1, .. Values(intervals).Select(value => Math.Clamp(value, low, high))];
        double[] ticks = RatioTicks(values.Min(), values.Max());
        return new ForestPlot(value => 100 * Math.Log(value / ticks[0]) / Math.Log(ticks[^1] / ticks[0]), ticks, 1);
    }

    /// <param name="interval">The estimate and its confidence interval, or null for a row without an estimate.</param>
    /// <param name="isReference">
    /// Whether the row is a reference level, which is drawn as a hollow marker on the reference line.
    /// </param>
    public string Strip(Interval? interval, bool isReference = false)
    {
        var strip = new FluidPlot("strip", null);
        strip.Line(_position(_reference), 0, _position(_reference), 100, "null");
        if (isReference)
        {
            strip.Dot(_position(_reference), 50, "open");
        }
        else if (interval is not null)
        {
            double at = _position(interval.Estimate);
            double from = _position(interval.Lower ?? interval.Estimate), to = _position(interval.Upper ?? interval.Estimate);
            strip.Line(Math.Clamp(from, 0, 100), 50, Math.Clamp(to, 0, 100), 50, "whisker");
            foreach (double end in new[] { from, to }.Where(end => !IsInside(end)))
            {
                strip.Arrow(end < 0, 50, "mark");
            }

            if (IsInside(at))
            {
                strip.Dot(at, 50, "mark");
            }
        }

        return strip.Finish();
    }

    public bool Exceeds(Interval interval) =>
        !IsInside(_position(interval.Lower ?? interval.Estimate)) || !IsInside(_position(interval.Upper ?? interval.Estimate));

    public string Scale()
    {
        var scale = new FluidPlot("scale", null);
        scale.Line(0, 0, 100, 0, "axis");
        foreach (double tick in _ticks)
        {
            scale.Line(_position(tick), 0, _position(tick), 20, "axis");
            string label =
                tick.ToString(Math.Abs(tick) is >= 1e5 or (> 0 and < 1e-4) ? "0.#e0" : "0.#####", CultureInfo.InvariantCulture);
            scale.Text(_position(tick), 0, 0, 19, "middle", label.Replace('-', '−'));
        }

        return scale.Finish();
    }

    private static bool IsInside(double position) => position is > -0.01 and < 100.01;

    private static IEnumerable<double> Values(IEnumerable<Interval> intervals) =>
        intervals.SelectMany(one => new[] { one.Estimate, one.Lower, one.Upper }).OfType<double>().Where(double.IsFinite);

    private static double[] RatioTicks(double min, double max)
    {
        if (max / min < 2.5)
        {
            return [.. new Axis(0, 1, min, max, 4).Ticks.Where(tick => tick > 0)];
        }

        (min, max) = (Math.Min(min, 0.99), Math.Max(max, 1.01));
        double[] fine = Covering(1, 2, 5);
        return fine.Length <= TicksMax ? fine : Covering(1, 3) is { Length: <= TicksMax } middle ? middle : Covering(1);

        double[] Covering(params double[] digits)
        {
            double[] all = [.. Enumerable.Range(-4, 9).SelectMany(power => digits.Select(digit => digit * Math.Pow(10, power)))];
            return all[Array.FindLastIndex(all, tick => tick <= min)..(Array.FindIndex(all, tick => tick >= max) + 1)];
        }
    }
}
