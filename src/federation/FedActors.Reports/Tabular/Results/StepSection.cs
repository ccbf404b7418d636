namespace FedActors.Reports.Tabular.Results;

/// <summary>A forecast's test error by step ahead, beside the errors of the simple methods.</summary>
internal static class StepSection
{
    // The plot and the CSV file have all ranges of steps.
    private const int RowsMax = 6;

    private static readonly Method[] Methods =
    [
        new("Model", "c0", step => step.Model), new("Last value", "c1", step => step.LastValue),
        new("Last season", "c2", step => step.LastSeason), new("Exponential smoothing", "c3", step => step.Smoothing),
    ];

    /// <summary>Returns null unless the result has errors by step.</summary>
    public static ResultTable? Tabulate(TrainingResult? training)
    {
        if (training?.Steps is not { Count: > 0 } steps)
        {
            return null;
        }

        Method[] methods = ListMethods(steps);
        string[] ListCells(StepError step) =>
        [
            NameRange(step), StudyNumbers.Count(step.Rows),
            .. methods.Select(method => method.Read(step) is { } error ? StudyNumbers.Value(error) : "-"),
        ];
        return new ResultTable(
            $"{NameError(training)} by steps of {training.StepLength} ahead",
            ["Steps", "Forecasts", .. methods.Select(method => method.Name)],
            [.. Figures.Spread(steps.Count, RowsMax).Select(at => ListCells(steps[at]))]);
    }

    public static void Draw(ResultDocument page, TrainingResult? training)
    {
        if (training?.Steps is not { } steps || Tabulate(training) is not { } table)
        {
            return;
        }

        Method[] methods = ListMethods(steps);
        double largest = methods.Max(method => steps.Max(method.Read))!.Value;
        Axis along = new(0, 100, 0.5, steps[^1].Last + 0.5, 7, isWhole: true), across = new(100, 0, 0, largest > 0 ? largest : 1, 5);
        var plot = new FluidPlot("wide", table.Title);
        plot.Axes(FluidPlot.TicksOf(along), FluidPlot.AbbreviateTicks(across), $"Steps of {training.StepLength} ahead");

        // The model is drawn last, so that no baseline hides it.
        foreach (Method method in Enumerable.Reverse(methods))
        {
            List<(double X, double Y)> points = [.. steps.Where(step => method.Read(step) is not null)
                .Select(step => (along[(step.First + step.Last) / 2.0], across[method.Read(step)!.Value]))];
            plot.Path(points, $"trace {method.Colour}");
            points.ForEach(point => plot.Dot(point.X, point.Y, $"spot {method.Colour}"));
        }

        page.Figure(
            "The error by step ahead, beside simple methods that know the same rows. Lower is better. A range of steps is drawn at "
                + "its middle.",
            FluidPlot.DrawLegend(methods.Select(method => ($"trace {method.Colour}", method.Name))) + plot.Framed(NameError(training)));
        page.Table(
            table.Title, table.Header, table.Rows.Select(row => ResultDocument.Row(row[0], row.Skip(1).Select(ResultDocument.Text))),
            note: null);
    }

    private static Method[] ListMethods(IReadOnlyList<StepError> steps) =>
        [.. Methods.Where(method => steps.Any(step => method.Read(step) is not null))];

    private static string NameRange(StepError step) => step.First == step.Last ? $"{step.First}" : $"{step.First} to {step.Last}";

    /// <summary>Only numbers are smoothed.</summary>
    private static string NameError(TrainingResult training) => training.Steps![0].Smoothing is null ? "Test error rate" : "Test RMSE";

    private sealed record Method(string Name, string Colour, Func<StepError, double?> Read);
}
