namespace FedActors.Reports.Pages;

/// <summary>What the report's page says of the centres: who took part, whom the last model serves how well, what each was worth.</summary>
internal static class SitesSection
{
    private const int TableRowsMax = 40;

    /// <summary>Its parts, each with a title; none where no centre has a row.</summary>
    public static IEnumerable<(string Title, string Body)> Draw(CentresSummary centres)
    {
        if (centres.Rows.Count == 0)
        {
            yield break;
        }

        if (Curve("Updates counted of each centre, fewest first", centres.Rows.Select(row => (double?)row.Counted), value => $"{value:0}", isShare: false) is { } counted)
        {
            yield return counted;
        }

        string on = centres.MeasuredOn == "test" ? "what each keeps for testing" : "what each trains on";
        (string Title, string Body)? measured = centres.Accuracy is not null
            ? Curve($"Accuracy of the last model on {on}, worst centre first", centres.Rows.Select(row => row.Accuracy), value => Figures.Percent(value), isShare: true)
            : Curve($"Loss of the last model on {on}, best centre first", centres.Rows.Select(row => row.Loss), value => Figures.Loss(value), isShare: false);
        if (measured is { } curve)
        {
            yield return curve;
        }
    }

    /// <summary>The centres as a table, the worst served first.</summary>
    public static string Table(CentresSummary centres)
    {
        bool isWorth = centres.Rows.Any(row => row.LossGain is not null), isPersonal = centres.PersonalAccuracy is not null, isScored = centres.Auc is not null;
        string[] heads = ["centre", "examples", "asked", "counted", "late", "vanished", "refused", "accuracy", "loss", .. isScored ? (string[])["AUC", "recall", "rarest class"] : [], .. isPersonal ? (string[])["accuracy of its own model"] : [], .. isWorth ? (string[])["loss lowered by", "accuracy raised by"] : []];
        CentreRow[] sorted = [.. centres.Rows.OrderBy(row => row.Accuracy ?? -row.Loss ?? 0)];
        IReadOnlyList<int> shown = Figures.Spread(sorted.Length, TableRowsMax);
        string table = ReportPage.Table(heads, shown.Select(i => sorted[i]).Select(row => (string[])
        [
            $"{row.Centre}", Figures.Count(row.Examples), $"{row.Asked}", $"{row.Counted}", $"{row.Late}", $"{row.Vanished}", $"{row.Refused}",
            Figures.Percent(row.Accuracy), Figures.Loss(row.Loss),
            .. isScored ? (string[])[MetricText.Score(row.Metrics?.Auc), Figures.Percent(row.Metrics?.Recall), row.Metrics?.RarestClassExamples is { } few ? Figures.Count(few, "row") : "-"] : [], .. isPersonal ? (string[])[Figures.Percent(row.PersonalAccuracy)] : [], .. isWorth ? (string[])[Figures.Loss(row.LossGain), Figures.Percent(row.AccuracyGain)] : [],
        ]));
        string note = shown.Count < sorted.Length ? $"<p class=\"soft\">{shown.Count} of {sorted.Length} centres, evenly spread; all are in centres.csv.</p>\n" : "";
        return $"{note}{table}";
    }

    private static (string Title, string Body)? Curve(string title, IEnumerable<double?> values, Func<double, string> format, bool isShare)
    {
        var chart = new LineChart { Title = title, AlongLabel = "centres", IsAlongWhole = true, Format = format, IsShare = isShare };
        string? picture = chart.Draw([.. values.OfType<double>().Order().Select((value, i) => ((double)(i + 1), value))]);
        return picture is null ? null : (title, picture);
    }
}
