namespace FedActors.Reports.Pages;

/// <summary>Renders a run's report as a self-contained, accessible HTML page without scripts.</summary>
internal sealed class ReportPage(ReportContents contents)
{
    private const int TableRowsMax = 40, FailuresMax = 20, MinutesFrom = 600, HoursFrom = 4 * 3600;

    private readonly StringBuilder _html = new();

    private RunSummary Summary => contents.Summary;

    /// <summary>The unit of the time axis, chosen by the run's duration.</summary>
    private (double Seconds, string Name) TimeUnit => contents.Rows is [.., { ClosedSeconds: var last }] && last > MinutesFrom ? last > HoursFrom ? (3600, "hours") : (60, "minutes") : (1, "seconds");

    private string TimeName => contents.IsVirtualTime ? $"virtual {TimeUnit.Name}" : TimeUnit.Name;

    public string Draw()
    {
        _html.Append(Begin(Text(Summary.Scenario)));
        DrawHead();
        if (Summary.Quality is { } quality)
        {
            Section(SummaryText.Title, SummarySection.Draw(quality));
        }

        IReadOnlyList<string> labels = MetricText.Labels(contents.Rows);
        foreach (string label in labels)
        {
            DrawCurves(label, row => row.Named?.FirstOrDefault(metric => metric.Label == label)?.Value, value => Figures.Metric(value), isShare: false, "");
        }

        if (contents.Rows.Any(row => row.ValidationLoss is not null))
        {
            DrawCurves("Validation loss", row => row.ValidationLoss, value => Figures.Loss(value), isShare: false, "");
            if (contents.ValidationEnd is { } end && end < Summary.CommittedRounds)
            {
                _html.Append(
                    CultureInfo.InvariantCulture, $"<p class=\"soft\">{Text(MetricText.ExplainValidationEnd(end))}</p>\n");
            }
        }

        if (Summary.Best is { By: not ("accuracy" or "loss") and var by } && !labels.Contains(by)
            && by != MetricGoal.Validation.Name)
        {
            DrawCurves(MetricText.Title(by), row => row.Measure, value => MetricText.Score(value), isShare: false,
                "This metric was not recorded for individual rounds.",
                isScore: by is "auc" or "f1" or "r2" or "precision" or "recall");
        }

        // The charts above may have shown a score that the user's code has measured.
        bool hasAccuracy = labels.Any(label => label is "test_accuracy" or "train_accuracy");
        bool hasLoss = labels.Contains("test_loss") || contents.Rows.Any(row => row.ValidationLoss is not null);
        string period = Summary.Accuracy is null ? "in this run" : "for individual rounds";
        DrawCurves("Accuracy", row => row.Accuracy, value => Figures.Percent(value), isShare: true,
            hasAccuracy ? null : $"Accuracy was not measured {period}.");
        DrawCurves("Loss", row => row.Loss, value => Figures.Loss(value), isShare: false,
            hasLoss ? null : "Loss was not measured in this run.");
        DrawMetrics();
        DrawOutcomes();
        _html.Append(contents.Timeline is { } timeline ? TimelineSection.Draw(timeline) : "");
        DrawMembers();
        DrawCentres();
        DrawPartition();
        DrawFailures();
        DrawTable();
        DrawFoot();
        return _html.Append("</main>\n</body>\n</html>\n").ToString();
    }

    /// <summary>Returns the start of a page, up to its first heading.</summary>
    /// <param name="title">The page title, already escaped.</param>
    internal static string Begin(string title) => $"""
        <!doctype html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <link rel="icon" href="data:,">
        <title>{title} - FedActors</title>
        <style>
        {ReportStyle.Css}
        </style>
        </head>
        <body>
        <main>

        """;

    /// <summary>Returns a table that scrolls horizontally if it is wider than the page.</summary>
    /// <param name="heads">The column headings, already escaped.</param>
    /// <param name="rows">The rows, with one escaped cell for each heading.</param>
    internal static string Table(IEnumerable<string> heads, IEnumerable<IEnumerable<string>> rows)
    {
        var table = new StringBuilder($"<div class=\"scroll\"><table>\n<tr>{string.Concat(heads.Select(head => $"<th>{head}</th>"))}</tr>\n");
        foreach (IEnumerable<string> cells in rows)
        {
            table.Append(CultureInfo.InvariantCulture, $"<tr>{string.Concat(cells.Select(cell => $"<td>{cell}</td>"))}</tr>\n");
        }

        return table.Append("</table></div>\n").ToString();
    }

    private void DrawHead()
    {
        _html.Append(
            CultureInfo.InvariantCulture, $"<header>\n<h1>{Text(Summary.Scenario)}</h1>\n<p>{Text(contents.Description)}</p>\n");
        _html.Append(CultureInfo.InvariantCulture, $"<p class=\"soft\">{Text(Ended())}</p>\n");
        _html.AppendJoin("", ParticipationReport.Lines(Summary.Centres?.Participation).Select(line => $"<p>{Text(line)}</p>\n"));
        _html.Append(Summary.Approximate is { } note ? $"<p><strong>Note:</strong> {Text(note)}</p>\n" : "");
        LeakWarning? leak = FindingList.FindEarlyLeak(Summary.Leak, Summary.Quality);
        _html.Append(leak is not null ? $"<p><strong>Warning:</strong> {Text($"{leak}")}</p>\n" : "").Append("<dl class=\"facts\">\n");
        Fact("rounds committed", $"{Summary.CommittedRounds}", $"of {Summary.Rounds}");
        Fact("accuracy", Figures.Percent(Summary.Accuracy), Summary.IsOfCentres ? "mean of the sites' own models" : On());
        Fact("loss", Figures.Loss(Summary.Loss), Summary.IsOfCentres ? "of the last model" : On());
        if (Summary.Best is { } best)
        {
            Fact("best model", $"round {best.Round}", $"{MetricText.Title(best.By)} {best.Value:0.####}; the run's final model");
        }

        if (Summary.Basis is { } basis)
        {
            string size = basis.TrainingRows is { } rows ? Figures.Count(rows, "training row") : "their rows are withheld";
            Fact("fitted to", Figures.Count(basis.Sites, "site"),
                basis.DescribeThroughout() is { } throughout ? $"{size}; {throughout}" : size);
        }

        Fact(contents.IsVirtualTime ? "virtual time" : "time", Figures.Seconds(Summary.VirtualSeconds),
            $"{Figures.Seconds(Summary.WallSeconds)} wall-clock");
        Fact("updates counted", Figures.Count(Summary.ClientUpdates), $"{Figures.Count(Summary.LateUpdates)} arrived late");
        long missed = Summary.Stragglers + Summary.Silent + Summary.Dropouts;
        Happened("missed tasks", missed, SiteEvents.DescribeMissedTasks(Summary) ?? "");
        Happened("updates refused", Summary.Refused, "failed validation");
        Happened("failed attempts", Summary.FailedAttempts, "their rounds were retried");
        _html.Append("</dl>\n</header>\n");
    }

    private string Ended()
    {
        string reason = Summary.EndDetail.Length == 0 ? Summary.EndReason : Summary.EndDetail;
        return $"The run {(Summary.Reason == RunEndReason.Failed ? "has failed" : "has ended")}: {reason.TrimEnd('.')}. The random seed "
            + $"was {Summary.Seed}.";
    }

    private string On() => MetricText.Basis(Summary) is { } rows ? $"on {rows}" : "of the last model";

    private void DrawMetrics()
    {
        if (Summary.Metrics is { } metrics)
        {
            string basis = MetricText.Basis(Summary) is { } rows ? $"<p class=\"soft\">Measured on {Text(rows)}.</p>\n" : "";
            Section("Model quality", basis + MetricsSection.Draw(metrics));
        }

        if (Summary.Validation is { } validation)
        {
            Section("Validation", $"<style>{ResultStyle.Css}</style>\n{ValidationSection.Draw(validation)}");
        }
    }

    private void Fact(string name, string value, string detail) =>
        _html.Append(CultureInfo.InvariantCulture,
            $"<div><dt>{Text(name)}</dt><dd>{Text(value)}<small>{Text(detail)}</small></dd></div>\n");

    /// <summary>Adds a count to the page header, unless the count is zero.</summary>
    private void Happened(string name, long count, string detail)
    {
        if (count > 0)
        {
            Fact(name, Figures.Count(count), detail);
        }
    }

    /// <param name="absent">What to say if no round has the value; null for nothing.</param>
    private void DrawCurves(
        string name, Func<ReportedRound, double?> value, Func<double, string> format, bool isShare, string? absent,
        bool isScore = false)
    {
        ReportedRound[] rows = [.. contents.Rows.Where(row => value(row) is not null)];
        var byRound = new LineChart
        {
            Title = $"{name} by round", AlongLabel = "round", IsAlongWhole = true, Format = format, IsShare = isShare, IsScore = isScore,
        };
        LineChart byTime = byRound with { Title = $"{name} by time", AlongLabel = TimeName, IsAlongWhole = false };
        string? left = byRound.Draw([.. rows.Select(row => ((double)row.Round, value(row)!.Value))]);
        string? right = byTime.Draw([.. rows.Select(row => (row.ClosedSeconds / TimeUnit.Seconds, value(row)!.Value))]);
        if (left is null || right is null)
        {
            if (absent is not null)
            {
                Section(name, $"<p class=\"soft\">{Text(absent)}</p>\n");
            }

            return;
        }

        _html.Append("<div class=\"pair\">\n");
        Section(byRound.Title, left);
        Section(byTime.Title, right);
        _html.Append("</div>\n");
    }

    private void DrawOutcomes()
    {
        string? chart = OutcomeChart.Draw(contents.Rows, contents.Failures);
        Section("Outcomes of the selected sites", chart is null
            ? "<p class=\"soft\">No round was committed.</p>\n"
            : SvgCanvas.Legend([.. OutcomeChart.Legend, ("failed", "failed attempt")]) + Broad(chart));
    }

    private void DrawMembers()
    {
        if (contents.Rows.Select(row => row.Members).Distinct().Count() < 2)
        {
            return;
        }

        var chart = new LineChart { Title = "Connected sites over time", AlongLabel = TimeName, IsAlongWhole = false, Format = value => $"{value:0}" };
        IEnumerable<(double, double)> steps = contents.Rows.SelectMany(
            row => (double[])[row.StartedSeconds, row.ClosedSeconds], (row, at) => (at / TimeUnit.Seconds, (double)row.Members));
        _html.Append("<div class=\"pair\">\n");
        Section(chart.Title, chart.Draw([.. steps]) ?? "");
        _html.Append("</div>\n");
    }

    private void DrawCentres()
    {
        if (Summary.Centres is not { Rows.Count: > 0 } centres)
        {
            return;
        }

        _html.Append("<div class=\"pair\">\n");
        foreach ((string title, string body) in SitesSection.Draw(centres))
        {
            Section(title, body);
        }

        _html.Append("</div>\n");
        Section("Results by site", SitesSection.Table(centres));
        if (centres.Participation is { } shares)
        {
            Section("Who did the work", SitesSection.Table(shares));
        }
    }

    private void DrawPartition()
    {
        if (contents.PartitionSvg is { } svg)
        {
            Section("Data by site", $"<div class=\"partition\">\n{svg}</div>\n");
        }
    }

    private void DrawFailures()
    {
        if (contents.Failures.Count == 0)
        {
            return;
        }

        var table = new StringBuilder("<div class=\"scroll\"><table>\n<tr><th>round</th><th>attempt</th><th "
            + "class=\"text\">reason</th></tr>\n");
        foreach ((int round, int attempt, string reason) in contents.Failures.Take(FailuresMax))
        {
            table.Append(CultureInfo.InvariantCulture,
                $"<tr><td>{round}</td><td>{attempt}</td><td class=\"text\">{Text(reason)}</td></tr>\n");
        }

        int more = contents.Failures.Count - FailuresMax;
        Section("Failed attempts", table.Append(CultureInfo.InvariantCulture,
            $"</table></div>\n{(more > 0 ? $"<p class=\"soft\">and {more} more</p>\n" : "")}").ToString());
    }

    private void DrawTable()
    {
        IReadOnlyList<int> shown = Figures.Spread(contents.Rows.Count, TableRowsMax);
        string table = Table(
            ["round", "closed at", "sites", "selected", "counted", "carried over", "stragglers", "silent", "dropouts", "refused",
                "accuracy", "loss", "wall-clock time"],
            shown.Select(i => contents.Rows[i]).Select(row => (string[])
            [
                $"{row.Round}", Figures.Seconds(row.ClosedSeconds), $"{row.Members}", $"{row.Asked}", $"{row.Counted}", $"{row.Carried}",
                $"{row.Stragglers}", $"{row.Silent}", $"{row.Dropouts}", $"{row.Refused}",
                Figures.Percent(row.Accuracy), Figures.Loss(row.Loss), Figures.Seconds(row.WallSeconds),
            ]));
        string note = shown.Count < contents.Rows.Count
            ? $"<p class=\"soft\">{shown.Count} of {contents.Rows.Count} rounds, evenly spaced; rounds.csv has all of "
                + "them.</p>\n" : "";
        Section("Rounds", $"{note}{table}");
    }

    private void DrawFoot()
    {
        _html.Append(contents.Command is { } command
            ? $"<section><h2>Run it again</h2>\n<p><code>{Text(command)}</code></p>\n" : "<section><h2>Files</h2>\n");
        _html.Append(CultureInfo.InvariantCulture,
            $"<p class=\"soft\">Model {SharedStyle.Code(Summary.ModelDigest)} (SHA-256 of its safetensors file). ");
        _html.Append("Data files in this folder: rounds.csv, rounds.jsonl, timeline.csv, centres.csv, "
            + "summary.json.");
        _html.Append(contents.BarsLeftOut > 0 ? $" timeline.csv omits the last {Figures.Count(contents.BarsLeftOut)} tasks." : "")
            .Append("</p></section>\n");
    }

    /// <summary>Lets a full-width chart scroll on a phone instead of shrinking until its labels are unreadable.</summary>
    private static string Broad(string svg) => $"<div class=\"scroll broad\">{svg}</div>\n";

    private void Section(string title, string body) =>
        _html.Append(CultureInfo.InvariantCulture, $"<section>\n<h2>{Text(title)}</h2>\n{body}</section>\n");

    private static string Text(string text) => SvgCanvas.Escape(text);
}
