namespace FedActors.Reports.Charts;

/// <summary>Kaplan-Meier curves with confidence bands, and the numbers at risk under the time axis.</summary>
internal static class SurvivalChart
{
    /// <summary>As many as there are colours that readers with a colour deficiency can tell apart.</summary>
    public const int CurvesMax = 6;

    private const int IntervalsMax = 6;

    /// <param name="grid">The times of all curves of the analysis, ascending, so that its panels share an axis.</param>
    public static string Draw(IReadOnlyList<SurvivalCurve> curves, IReadOnlyList<double> grid, string timeName)
    {
        double end = grid is [.., > 0 and var last] ? last : 1;
        var across = new Axis(100, 0, 0, 1, 5);
        double[] ticks = Ticks(grid, end);
        var plot = new FluidPlot("wide", $"Survival curves of {string.Join(", ", curves.Select(curve => curve.Group))}");
        plot.Axes(ticks.Select(time => (X(time), $"{time:0.###}")), FluidPlot.TicksOf(across), timeName);
        foreach ((int i, SurvivalCurve curve) in curves.Index())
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
            foreach (double time in ticks)
            {
                counts.Text(X(time), 0, 0, 13, "middle", AtRisk(curve, time));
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

    /// <summary>Numbers at risk exist only at times of the grid, so the ticks are such times; round ones if possible.</summary>
    private static double[] Ticks(IReadOnlyList<double> grid, double end)
    {
        double[] round = [.. new Axis(0, 1, 0, end, IntervalsMax, isTight: true).Ticks];
        if (round.Skip(1).All(tick => grid.Any(time => IsSame(time, tick))))
        {
            return round;
        }

        List<double> ticks = [0];
        foreach (double time in grid.Where(time => time - ticks[^1] >= end / IntervalsMax * (1 - 1e-9)))
        {
            ticks.Add(time);
        }

        return [.. ticks];
    }

    private static string AtRisk(SurvivalCurve curve, double time) => time == 0 ? $"{curve.Rows}"
        : curve.Points.FirstOrDefault(point => IsSame(point.Time, time)) is { } found ? found.AtRisk?.ToString() ?? "–" : "";

    private static bool IsSame(double time, double other) => Math.Abs(time - other) <= 1e-9 * time;
}
