namespace FedActors.Reports.Tabular.Charts;

/// <summary>Kaplan-Meier curves with confidence bands, and the numbers at risk under the time axis.</summary>
internal static class SurvivalChart
{
    /// <summary>
    /// The number of colours in the palette. Readers with a colour vision deficiency can distinguish all of them.
    /// </summary>
    public const int CurvesMax = 6;

    /// <summary>The maximum number of confidence bands to draw. More bands would obscure the curves.</summary>
    public const int BandsMax = 4;

    private static readonly double[] MarkEnds = [-0.5, 0.5];

    /// <param name="end">The last time on the axis, shared by all panels of an analysis. Must be positive.</param>
    /// <param name="isThinned">Whether steps are withheld, so that a curve is known only at its points.</param>
    /// <param name="isIncidence">Whether the curves rise from 0. They then have no numbers at risk.</param>
    public static string Draw(
        IReadOnlyList<SurvivalCurve> curves, double end, string timeName, bool hasBands, bool isThinned, bool isIncidence = false)
    {
        var across = new Axis(100, 0, 0, 1, 5);
        var plot = new FluidPlot("wide",
            $"{(isIncidence ? "Incidence" : "Survival")} curves of {string.Join(", ", curves.Select(curve => curve.Group))}");
        IEnumerable<double> ticks = isIncidence
            ? new Axis(0, 100, 0, end, 5).Ticks : curves[0].AtRisk.Select(count => count.Time);
        plot.Axes(ticks.Where(time => time <= end).Select(time => (X(time), $"{time:G6}")), FluidPlot.TicksOf(across), timeName);
        foreach ((int i, SurvivalCurve curve) in curves.Index().Where(_ => hasBands))
        {
            SurvivalPoint[] bounded = [.. curve.Points.Select(point => point with
            {
                Lower = point.Lower ?? point.Survival, Upper = point.Upper ?? point.Survival,
            })];
            foreach (var (upper, lower) in Known(bounded, point => point.Upper).Zip(Known(bounded, point => point.Lower)))
            {
                plot.Path([.. upper, .. lower.Reverse()], $"band c{i}");
            }
        }

        var legend = new StringBuilder($"<div class=\"at-risk\">{(isIncidence ? "" : "<b>Number at risk</b>")}\n");
        foreach ((int i, SurvivalCurve curve) in curves.Index())
        {
            Known(curve.Points, point => point.Survival).ToList().ForEach(piece => plot.Path(piece, $"trace c{i}"));
            var (key, counts) = (new FluidPlot("key", null), new FluidPlot("counts", null));
            key.Line(0, 50, 100, 50, $"trace c{i}");
            foreach ((double time, long? rows) in curve.AtRisk)
            {
                counts.Text(X(time), 0, 0, 13, "middle", rows?.ToString(CultureInfo.InvariantCulture) ?? "–");
            }

            legend.Append(
                CultureInfo.InvariantCulture, $"<p>{key.Finish()}{SvgCanvas.Escape(curve.Group)}</p>{counts.Finish()}\n");
        }

        return $"{plot.Framed(isIncidence ? "Cumulative incidence" : "Survival probability")}{legend}</div>\n";

        double X(double time) => 100 * time / end;

        IEnumerable<IEnumerable<(double X, double Y)>> Known(
            IEnumerable<SurvivalPoint> points, Func<SurvivalPoint, double?> value) =>
            !isThinned ? [Steps(points, value)]
            : points.Select(point => MarkEnds.Select(side => (X(point.Time) + side, across[value(point)!.Value])));

        IEnumerable<(double X, double Y)> Steps(IEnumerable<SurvivalPoint> points, Func<SurvivalPoint, double?> value)
        {
            double level = across[isIncidence ? 0 : 1];
            yield return (0, level);
            foreach (SurvivalPoint point in points)
            {
                yield return (X(point.Time), level);
                yield return (X(point.Time), level = across[value(point)!.Value]);
            }
        }
    }
}
