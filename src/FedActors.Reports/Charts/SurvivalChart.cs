namespace FedActors.Reports.Charts;

/// <summary>Kaplan-Meier curves with confidence bands, and the numbers at risk under the time axis.</summary>
internal static class SurvivalChart
{
    /// <summary>
    /// The number of colours in the palette. Readers with a colour vision deficiency can distinguish all of them.
    /// </summary>
    public const int CurvesMax = 6;

    /// <summary>The maximum number of confidence bands to draw. More bands would obscure the curves.</summary>
    public const int BandsMax = 4;

    /// <param name="end">The last time on the axis, shared by all panels of an analysis. Must be positive.</param>
    public static string Draw(IReadOnlyList<SurvivalCurve> curves, double end, string timeName, bool hasBands)
    {
        var across = new Axis(100, 0, 0, 1, 5);
        var plot = new FluidPlot("wide", $"Survival curves of {string.Join(", ", curves.Select(curve => curve.Group))}");
        plot.Axes(curves[0].AtRisk.Select(count => (X(count.Time), $"{count.Time:G6}")), FluidPlot.TicksOf(across), timeName);
        foreach ((int i, SurvivalCurve curve) in curves.Index().Where(_ => hasBands))
        {
            SurvivalPoint[] bounded = [.. curve.Points.Select(point => point with
            {
                Lower = point.Lower ?? point.Survival, Upper = point.Upper ?? point.Survival,
            })];
            plot.Path([.. Steps(bounded, point => point.Upper), .. Steps(bounded, point => point.Lower).Reverse()], $"band c{i}");
        }

        var legend = new StringBuilder("<div class=\"at-risk\"><b>Number at risk</b>\n");
        foreach ((int i, SurvivalCurve curve) in curves.Index())
        {
            plot.Path(Steps(curve.Points, point => point.Survival), $"trace c{i}");
            var (key, counts) = (new FluidPlot("key", null), new FluidPlot("counts", null));
            key.Line(0, 50, 100, 50, $"trace c{i}");
            foreach ((double time, long? rows) in curve.AtRisk)
            {
                counts.Text(X(time), 0, 0, 13, "middle", rows?.ToString() ?? "–");
            }

            legend.Append($"<p>{key.Finish()}{SvgCanvas.Escape(curve.Group)}</p>{counts.Finish()}\n");
        }

        return $"{plot.Framed("Survival probability")}{legend}</div>\n";

        double X(double time) => 100 * time / end;

        IEnumerable<(double X, double Y)> Steps(IEnumerable<SurvivalPoint> points, Func<SurvivalPoint, double?> value)
        {
            double level = across[1];
            yield return (0, level);
            foreach (SurvivalPoint point in points)
            {
                yield return (X(point.Time), level);
                yield return (X(point.Time), level = across[value(point)!.Value]);
            }
        }
    }
}
