namespace FedActors.Reports.Pages;

/// <summary>Writes a privacy plan's page and its JSON summary.</summary>
internal static class PrivacyPlanReport
{
    private const string SummaryName = "summary.json";

    /// <summary>Returns the reason why the report cannot be written to the directory, or null if it can.</summary>
    public static string? ObstacleAt(string directory) => ReportWriter.ObstacleAt(directory)
        ?? (Directory.Exists(directory) ? Directory.EnumerateFiles(directory).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)
            .Where(name => !ResultFiles.IsTemporary(name))
            .FirstOrDefault(name => name is not (ReportWriter.PageName or SummaryName)) is { } other ?
                $"the directory contains {other} from a run's report" : null : null);

    /// <summary>Writes the page and summary.json, overwriting the files of any earlier plan.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory contains other files or is not writable.</exception>
    public static string Write(string directory, PlanText plan, string command)
    {
        if (ObstacleAt(directory) is { } obstacle)
        {
            throw new IOException(obstacle);
        }

        return ReportWriter.Write(directory, [(SummaryName, plan.Json + "\n"), (ReportWriter.PageName, Page(plan, command))]);
    }

    private static string Page(PlanText plan, string command)
    {
        var html = new StringBuilder(ReportPage.Begin("Privacy plan"));
        html.Append(CultureInfo.InvariantCulture,
            $"<header>\n<h1>Privacy plan</h1>\n<p>{Text(plan.Question)}</p>\n<dl class=\"facts\">\n");
        foreach (PlanFigure figure in plan.Figures)
        {
            html.Append(CultureInfo.InvariantCulture,
                $"<div><dt>{Text(figure.Name)}</dt><dd>{Text(figure.Value)}<small>{Text(figure.Detail)}</small></dd></div>\n");
        }

        html.Append("</dl>\n</header>\n");
        var chart = new LineChart { Title = "Epsilon by round", AlongLabel = "round", IsAlongWhole = true, Format = value => $"{value:0.###}" };
        string picture = chart.Draw([.. plan.Curve.Select(point => ((double)point.Round, point.Epsilon))]) ??
            "<p>This plan has no finite epsilon.</p>\n";
        html.Append(CultureInfo.InvariantCulture,
            $"<section>\n<h2>{chart.Title}</h2>\n{picture}</section>\n<section>\n<h2>What it costs</h2>\n");
        foreach (string line in plan.Noise.Concat(plan.Costs))
        {
            html.Append(CultureInfo.InvariantCulture, $"<p>{Text(line)}</p>\n");
        }

        html.Append("</section>\n<section>\n<h2>Epsilon at selected rounds</h2>\n")
            .Append(ReportPage.Table(["round", "epsilon"], plan.Curve.Select(point => (string[])[$"{point.Round}", $"{point.Epsilon:0.0000}"])));
        return html.Append(CultureInfo.InvariantCulture,
            $"</section>\n<section><h2>Compute it again</h2>\n<p><code>{Text(command)}</code></p></section>\n</main>\n</body>\n</html>\n").ToString();
    }

    private static string Text(string text) => SvgCanvas.Escape(text);
}
