namespace FedActors.Reports.Tabular.Charts;

/// <summary>The ROC curve and the calibration plot of held-out predictions.</summary>
internal static class ValidationCharts
{
    public static string Roc(IReadOnlyList<RocPoint> points, string? auc)
    {
        Axis along = new(0, 100, 0, 1, 5), across = new(100, 0, 0, 1, 5);
        FluidPlot plot = Square($"ROC curve. {auc}", along, across, "1 − specificity");
        RocPoint[] curve = [new(0, 0), .. points.OrderBy(point => (point.FalsePositiveRate, point.TruePositiveRate)), new(1, 1)];
        plot.Path(curve.Select(point => (along[point.FalsePositiveRate], across[point.TruePositiveRate])), "trace c0");
        plot.Text(100, 100, -6, -10, "end", auc ?? "");
        return plot.Framed("Sensitivity");
    }

    /// <param name="areShares">Whether the predictions are probabilities.</param>
    public static string Calibration(IReadOnlyList<CalibrationPoint> points, bool areShares)
    {
        double[] values = [.. points
            .SelectMany(point => new[] { point.Predicted, point.Observed.Estimate, point.Observed.Lower, point.Observed.Upper })
            .OfType<double>()];
        (double min, double max) = areShares ? (0, Math.Min(1, values.Max())) : (values.Min(), values.Max());
        Axis along = new(0, 100, min, max, 5), across = new(100, 0, min, max, 5);
        FluidPlot plot = Square("Calibration plot", along, across, areShares ? "Predicted probability" : "Mean prediction");
        foreach ((_, double predicted, Interval observed) in points)
        {
            if (observed is { Lower: { } lower, Upper: { } upper })
            {
                plot.Line(along[predicted], Math.Min(100, across[lower]), along[predicted], Math.Max(0, across[upper]), "whisker");
            }

            plot.Dot(along[predicted], across[observed.Estimate], "mark");
        }

        return plot.Framed(areShares ? "Observed proportion" : "Observed mean");
    }

    private static FluidPlot Square(string description, Axis along, Axis across, string name)
    {
        var plot = new FluidPlot("square", description);
        plot.Axes(FluidPlot.TicksOf(along), FluidPlot.TicksOf(across), name);
        plot.Line(0, 100, 100, 0, "null");
        return plot;
    }
}
