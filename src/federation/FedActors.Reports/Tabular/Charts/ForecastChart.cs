using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Reports.Tabular.Charts;

/// <summary>The history of one series, and its forecast with a band for each interval.</summary>
internal sealed class ForecastChart
{
    /// <summary>The rules beside those of <c>ResultStyle</c>. Bands are opaque, so that the legend has their colours.</summary>
    public const string Css = """
        .results .past { color: var(--ink); stroke-width: 1.4; }
        .results .range { color: color-mix(in srgb, var(--c0) var(--depth, 58%), var(--card)); fill: currentColor; }
        .results line.range { stroke: currentColor; stroke-width: 10; }
        .r0 { --depth: 17%; } .r1 { --depth: 34%; } .r2 { --depth: 47%; }
        """;

    // A line bridges one missing row. It is interrupted at longer gaps, such as a weekend.
    private const double BridgedSteps = 2.5;
    private const int DottedPointsMax = 100;

    private readonly SeriesPlan _plan;
    private readonly Axis _along, _across;
    private readonly FluidPlot _plot;
    private readonly bool _hasDots;

    private ForecastChart(SeriesPlan plan, SeriesPoint[] points, string description)
    {
        double[] values = [.. points.SelectMany(point => point.Bands).SelectMany(band => new[] { band.Lower, band.Upper })
            .Concat(points.Select(ReadValue))];

        // Rounding errors in the forecast of a constant are too small for an axis.
        (double low, double high) = (values.Min(), values.Max());
        _across = new Axis(100, 0, low, high - low > 1e-6 * Math.Abs(high) ? high : low, 5);
        _along = new Axis(1, 99, points[0].Time, points[^1].Time, 5, isWhole: double.IsInteger(plan.Step), isTight: true);
        (_plan, _plot, _hasDots) = (plan, new FluidPlot("wide", description), points.Length <= DottedPointsMax);
    }

    /// <param name="history">At least one labelled row, in time order.</param>
    /// <param name="forecast">The later rows that have a prediction, in time order.</param>
    public static string Draw(ForecastTrace trace, SeriesPoint[] history, SeriesPoint[] forecast, string description)
    {
        var chart = new ForecastChart(trace.Plan, [.. history, .. forecast], description);
        (FluidPlot plot, double origin) = (chart._plot, chart._along[history[^1].Time]);
        plot.Axes(chart.ListTimeTicks(), FluidPlot.AbbreviateTicks(chart._across), trace.Plan.Time);
        foreach (SeriesPoint[] piece in chart.Split([.. forecast.Where(point => point.Bands is not [])]))
        {
            chart.DrawBands(piece);
        }

        plot.Line(origin, 0, origin, 100, "null");
        chart.DrawLine([history[^1], .. forecast], "c0");
        chart.DrawLine(history, "past");
        return plot.Framed(ShownText.Shorten(trace.Label, 30));
    }

    public static string DrawLegend(ForecastTrace trace) => FluidPlot.DrawLegend(
    [
        ("trace past", "History"), ("trace c0", "Forecast"),
        .. trace.Coverages.Select((coverage, at) => ($"range r{at}", $"{100 * coverage:G10} % interval")).Reverse(),
    ]);

    private static double ReadValue(SeriesPoint point) => point.IsHistory ? point.Truth : point.Answer.Scores[0];

    private IEnumerable<(double At, string Label)> ListTimeTicks()
    {
        if (_plan.Clock == SeriesClock.Plain
            || (SeriesPlan.ToDate(_along.Min), SeriesPlan.ToDate(_along.Max)) is not ({ } first, { } last))
        {
            return _along.Ticks.Select(tick => (_along[tick], $"{tick:G13}"));
        }

        return TimeTicks.List(first, last, _plan.Step)
            .Select(tick => (_along[(tick.Time - DateTime.UnixEpoch).TotalDays], tick.Label));
    }

    private void DrawBands(SeriesPoint[] piece)
    {
        for (int band = 0; band < piece[0].Bands.Count; band++)
        {
            List<(double X, double Y)> upper = Place(piece, point => point.Bands[band].Upper);
            List<(double X, double Y)> lower = Place(piece, point => point.Bands[band].Lower);
            if (piece.Length == 1)
            {
                _plot.Line(upper[0].X, upper[0].Y, lower[0].X, lower[0].Y, $"range r{band}");
                continue;
            }

            _plot.Path([.. upper, .. Enumerable.Reverse(lower)], $"range r{band}");
        }
    }

    private void DrawLine(SeriesPoint[] points, string colour)
    {
        foreach (SeriesPoint[] piece in Split(points))
        {
            List<(double X, double Y)> line = Place(piece, ReadValue);
            _plot.Path(line, $"trace {colour}");
            if (_hasDots || piece.Length == 1)
            {
                line.ForEach(point => _plot.Dot(point.X, point.Y, $"spot {colour}"));
            }
        }
    }

    private List<(double X, double Y)> Place(SeriesPoint[] points, Func<SeriesPoint, double> read) =>
        LineChart.Thin([.. points.Select(point => (_along[point.Time], _across[read(point)]))]);

    private IEnumerable<SeriesPoint[]> Split(SeriesPoint[] points)
    {
        for (int first = 0, end = 1; end <= points.Length; end++)
        {
            if (end == points.Length || _plan.ToSteps(points[end].Time) - _plan.ToSteps(points[end - 1].Time) > BridgedSteps)
            {
                yield return points[first..end];
                first = end;
            }
        }
    }
}
