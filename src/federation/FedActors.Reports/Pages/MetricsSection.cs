namespace FedActors.Reports.Pages;

/// <summary>The report's section on model quality: a summary line, per-class metrics and the confusion matrix.</summary>
internal static class MetricsSection
{
    private const int ClassesMax = 40, ConfusionMax = 20;

    public static string Draw(ModelMetrics metrics)
    {
        string line = $"<p>{SvgCanvas.Escape(MetricText.Line(metrics))}</p>\n";
        return metrics is not { Classes: { } classes, Confusion: { } confusion } ? line
            : line + ByClass(classes) + (classes.Count <= ConfusionMax ? Confused(classes, confusion) : "");
    }

    private static string ByClass(IReadOnlyList<ClassMetrics> classes)
    {
        string note = classes.Count > ClassesMax ? $"<p class=\"soft\">Showing the {ClassesMax} classes with the lowest recall, "
            + $"out of {classes.Count}; summary.json has all of them.</p>\n" : "";
        return note + ReportPage.Table(
            ["class", "rows", "correct", "recall", "precision", "F1", "AUC"],
            classes.OrderBy(one => one.Recall ?? 2).Take(ClassesMax).Select(one => (string[])
            [
                Name(one), Figures.Count(one.Examples), Figures.Count(one.Found), Figures.Percent(one.Recall), Figures.Percent(one.Precision),
                MetricText.Score(one.F1), MetricText.Score(one.Auc),
            ]));
    }

    /// <summary>Draws the confusion matrix. Each row is a true class, and a cell's shade is its share of that row.</summary>
    private static string Confused(IReadOnlyList<ClassMetrics> classes, IReadOnlyList<IReadOnlyList<long>> confusion)
    {
        var table = new StringBuilder("<h3>Confusion matrix</h3>\n<div class=\"scroll\"><table "
            + "class=\"confusion\">\n<tr><th>actual \\ predicted</th>");
        table.AppendJoin("", classes.Select(one => $"<th>{Name(one)}</th>")).Append("</tr>\n");
        foreach (ClassMetrics one in classes)
        {
            table.Append(CultureInfo.InvariantCulture, $"<tr><th>{Name(one)}</th>")
                .AppendJoin("", confusion[one.Class].Select(count => $"<td style=\"--share:{50.0 * count / Math.Max(1, one.Examples):0}%\">{Figures.Count(count)}</td>")).Append("</tr>\n");
        }

        return table.Append("</table></div>\n").ToString();
    }

    private static string Name(ClassMetrics one) => SvgCanvas.Escape(one.Name ?? $"{one.Class}");
}
