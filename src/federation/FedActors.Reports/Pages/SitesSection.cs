namespace FedActors.Reports.Pages;

/// <summary>
/// The report's sections on sites: their participation, the model's quality at each site, and their contributions.
/// </summary>
internal static class SitesSection
{
    private const int TableRowsMax = 40;

    /// <summary>Returns the charts with their titles, or an empty sequence if there are no per-site results.</summary>
    public static IEnumerable<(string Title, string Body)> Draw(CentresSummary centres)
    {
        if (centres.Rows.Count == 0)
        {
            yield break;
        }

        if (Curve("Updates counted per site, fewest first", centres.Rows.Select(row => (double?)row.Counted), value => $"{value:0}", isShare: false) is { } counted)
        {
            yield return counted;
        }

        string on = centres.MeasuredOn == "test" ? "each site's test data" : "each site's training data";
        (string Title, string Body)? measured = centres.Accuracy is not null
            ? Curve($"Accuracy on {on}, worst site first", centres.Rows.Select(row => row.Accuracy), value => Figures.Percent(value), isShare: true)
            : Curve($"Loss on {on}, best site first", centres.Rows.Select(row => row.Loss), value => Figures.Loss(value), isShare: false);
        if (measured is { } curve)
        {
            yield return curve;
        }
    }

    /// <summary>Returns a table of the sites, starting with those where the model performs worst.</summary>
    public static string Table(CentresSummary centres)
    {
        bool isWorth = centres.Rows.Any(row => row.LossGain is not null), isPersonal = centres.PersonalAccuracy is not null, isScored = centres.Auc is not null;
        string[] heads = ["site", "examples", "selected", "counted", "missed", "refused", "events", "accuracy", "loss", .. isScored ? (string[])["AUC", "recall", "rarest class"] : [], .. isPersonal ? (string[])["accuracy "
            + "of personal model"] : [], .. isWorth ? (string[])["loss lowered by", "accuracy raised by"] : []];
        CentreRow[] sorted = [.. centres.Rows.OrderBy(row => row.Accuracy ?? -row.Loss ?? 0)];
        IReadOnlyList<int> shown = Figures.Spread(sorted.Length, TableRowsMax);
        string table = ReportPage.Table(heads, shown.Select(i => sorted[i]).Select(row => (string[])
        [
            ShownText.Escape(row.Name ?? $"{row.Centre}"), Figures.Count(row.Examples),
            $"{row.Asked}", $"{row.Counted}", $"{centres.CountMissed(row)}", $"{row.Refused}",
            SiteEvents.NameKinds(centres.FindShare(row.Centre)),
            Figures.Percent(row.Accuracy), Figures.Loss(row.Loss),
            .. isScored ? (string[])[MetricText.Score(row.Metrics?.Auc), Figures.Percent(row.Metrics?.Recall), row.Metrics?.RarestClassExamples is { } few ? Figures.Count(few, "row") : "-"] : [], .. isPersonal ? (string[])[Figures.Percent(row.PersonalAccuracy)] : [], .. isWorth ? (string[])[Figures.Loss(row.LossGain), Figures.Percent(row.AccuracyGain)] : [],
        ]));
        string note = shown.Count < sorted.Length ? $"<p class=\"soft\">Showing {shown.Count} of {sorted.Length} sites, taken "
            + "at even intervals from the sorted list; centres.csv has all of them.</p>\n" : "";
        return $"{note}{table}";
    }

    /// <summary>Returns a table of the sites whose share of the work falls furthest below their share of the data.</summary>
    public static string Table(IReadOnlyList<SiteShare> shares) => ReportPage.Table(
        ["site", "share of data", "share of work", "counted", "missed", "task completed", "cause", "gave"],
        shares.OrderBy(site => site.WorkShare - site.DataShare).Take(TableRowsMax).Select(site => (string[])
        [
            ShownText.Escape(site.Name), Figures.Percent(site.DataShare), Figures.Percent(site.WorkShare), $"{site.Counted}",
            $"{site.Missed}", Figures.Percent(site.TaskShare), site.Cause ?? "-", ShownText.Escape(Contributions.Describe(site)),
        ]));

    private static (string Title, string Body)? Curve(string title, IEnumerable<double?> values, Func<double, string> format, bool isShare)
    {
        var chart = new LineChart { Title = title, AlongLabel = "sites", IsAlongWhole = true, Format = format, IsShare = isShare };
        string? picture = chart.Draw([.. values.OfType<double>().Order().Select((value, i) => ((double)(i + 1), value))]);
        return picture is null ? null : (title, picture);
    }
}
