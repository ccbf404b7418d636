namespace FedActors.Reports.Tabular.Studies;

/// <summary>A model's performance on held-out rows as plain text.</summary>
internal static class ValidationText
{
    private const int SitesShownMax = 40, ScoresBySiteMax = 4;

    /// <param name="hasSummary">Whether the model's summary gives the pooled scores on the test rows.</param>
    public static IEnumerable<string> Lines(IReadOnlyList<ValidationResult> schemes, bool hasSummary = false) =>
        schemes.SelectMany(scheme => !hasSummary || scheme.Scheme != ValidationResult.TestScheme ? Lines(scheme)
            : scheme.Sites is { Count: > 1 and <= SitesShownMax } sites
                ? ["", "  Test rows by site", .. BySite(sites).Skip(1)] : []);

    private static IEnumerable<string> Lines(ValidationResult scheme)
    {
        HeldOutScores all = scheme.All;
        var scores = ValidationSection.Scores.Where(score => score.Of(all) is not null).ToArray();
        string rows = all.Rows is { } count ? $", {StudyNumbers.Count(count)} held-out rows" : "";
        string events = all.Events is { } known ? $", {StudyNumbers.Count(known)} events" : "";
        return
        [
            "",
            $"  {StudyNumbers.Capitalised(scheme.Scheme)}{rows}{events}",
            .. scores.Length == 0 ? [] : StudyText.Table(
                [["score", "estimate (95% CI)"], .. scores.Select(score => new[] { score.Name, WithInterval(score.Of(all)) })]),
            .. (scheme.Notes ?? []).Prepend(all.Note).SelectMany(StudyText.Paragraph),
            .. scheme.Sites is { Count: > 1 and <= SitesShownMax } sites ? BySite(sites) : [],
        ];
    }

    private static IEnumerable<string> BySite(IReadOnlyList<HeldOutScores> sites)
    {
        var scores = ValidationSection.Scores.Where(score => sites.Any(site => score.Of(site) is not null))
            .Take(ScoresBySiteMax).ToArray();
        string[] RowOf(HeldOutScores site) =>
        [
            site.Site!, site.Rows is { } rows ? StudyNumbers.Count(rows) : "-",
            .. scores.Select((score, at) => at == 0 ? WithInterval(score.Of(site))
                : score.Of(site) is { } own ? ScoreIntervals.Text(own.Estimate) : "-"),
        ];
        return
        [
            "",
            .. scores.Length == 0 ? []
                : StudyText.Table([["site", "rows", .. scores.Select(score => score.Name)], .. sites.Select(RowOf)]),
            .. sites.Where(site => site.Note is not null).GroupBy(site => site.Note, site => site.Site)
                .SelectMany(note => StudyText.Paragraph($"{string.Join(", ", note)}: {note.Key}")),
        ];
    }

    private static string WithInterval(Interval? score) => score is null ? "-" : StudyNumbers.WithInterval(score, decimalsMin: 3);
}
