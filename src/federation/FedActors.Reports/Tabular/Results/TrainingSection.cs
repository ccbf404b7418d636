using static FedActors.Reports.Tabular.Results.ResultDocument;

namespace FedActors.Reports.Tabular.Results;

/// <summary>The feature importance and the learning curve of boosted trees.</summary>
internal static class TrainingSection
{
    // Limits on the features and curve points shown on the page. The CSV file has all features and iterations.
    private const int FeaturesShownMax = 20, PointsMax = 500;

    /// <summary>Returns the table of the most important features, or null if the trees have no splits.</summary>
    public static ResultTable? ImportanceOf(TrainingResult training)
    {
        FeatureImportance[] shown = Shown(training);
        int others = training.Importance.Count - shown.Length;
        string rest = others == 0 ? "" : $" Not shown: {Figures.Count(others, "feature")} with "
            + $"{training.Importance.Skip(shown.Length).Sum(each => each.Share):0.0%} of the total";
        if (training.Contest is not null && shown.Length > 0)
        {
            string[][] rows = [.. shown.Select(column => new[] { column.Feature, $"{column.Share:0.0%}" })];
            return new ResultTable("Feature importance", ["Column", "Share"], rows)
            {
                Note = $"A share measures how much the test loss rises if each site shuffles that column."
                    + (others == 0 ? "" : $"{rest}."),
            };
        }

        return shown.Length == 0 ? null : new ResultTable(
            "Feature importance", ["Feature", "Share of gain", "Splits"],
            [.. shown.Select(feature => new[] { feature.Feature, $"{feature.Share:0.0%}", StudyNumbers.Count(feature.Splits) })])
        {
            Note = "The gain of a split is the reduction in training loss." + (others == 0 ? "" : $"{rest} gain."),
        };
    }

    public static void Draw(ResultDocument page, TrainingResult training)
    {
        if (ImportanceOf(training) is { } table)
        {
            FeatureImportance[] shown = Shown(training);
            page.Table(table.Title, [table.Header[0], "", .. table.Header.Skip(1)], table.Rows.Select((row, at) =>
                Row(row[0], row.Skip(1).Select(Text), Bar(shown[at].Share / shown[0].Share))), table.Note);
        }

        if (training.Choice is { Losses: { } losses } choice)
        {
            page.Figure(
                $"Loss of {Figures.Count(choice.Trials, "trial model")} on validation rows. The vertical line marks "
                + "the chosen number of iterations.",
                $"<div class=\"panels\">\n{Curve("Validation loss", losses, choice.Trees)}</div>\n");
        }

        if (training.Curves is { } curves)
        {
            IEnumerable<string> panels = new[] { "loss", training.BestBy ?? "loss" }.Distinct()
                .Select(name => Curve($"Test {name}", curves[name], training.BestBy is null ? null : training.Kept));
            page.Figure(
                $"Learning curve on {Figures.Count(training.TestRows, "test row")}."
                    + (training.BestBy is null ? ""
                        : $" The vertical line marks the {training.Kept} iterations that the model keeps."),
                $"<div class=\"panels\">\n{string.Concat(panels)}</div>\n");
        }
    }

    private static FeatureImportance[] Shown(TrainingResult training) =>
        [.. training.Importance.Where(feature => feature.Share > 0).Take(FeaturesShownMax)];

    private static string Bar(double length)
    {
        var plot = new FluidPlot("", description: null);
        plot.Line(0, 50, 100 * length, 50, "share");
        return plot.Finish();
    }

    private static string Curve(string title, double[] values, int? marked)
    {
        Axis along = new(0, 100, 0, Math.Max(1, values.Length - 1), 5, isWhole: true, isTight: true);
        Axis across = new(100, 0, values.Min(), values.Max(), 5);
        var plot = new FluidPlot("wide",
            $"{title} by iteration, from {StudyNumbers.Value(values[0])} to {StudyNumbers.Value(values[^1])}");
        plot.Axes(FluidPlot.TicksOf(along), FluidPlot.TicksOf(across), "Iteration");
        int step = 1 + (values.Length / PointsMax);
        plot.Path(values.Index().Where(point => point.Index % step == 0 || point.Index == values.Length - 1)
            .Select(point => (along[point.Index], across[point.Item])), "trace c0");
        if (marked is { } kept)
        {
            plot.Line(along[kept], 0, along[kept], 100, "null");
        }

        return plot.Framed(title);
    }
}
