using static FedActors.Reports.Tabular.Results.ResultDocument;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>The report's section on the rows that a study analyses and excludes.</summary>
internal static class ParticipantsSection
{
    public static void DrawFlow(ResultDocument page, StudyResult result, StudyFacts facts)
    {
        if (result.Study.Privacy is not null)
        {
            page.Heading(2, "Privacy");
            GuaranteeText.Paragraphs(result.Study).ToList().ForEach(text => page.Paragraph(text));
            return;
        }

        Participants rows = result.Participants;
        string source = $"Rows at {Figures.Count(StudyBasis.Read(result).Sites, "site")}"
            + (facts.Data?.Where is { } filter ? $" where {filter}" : "")
            + (rows.HoldsBack ? $", excluding {HeldBackRows.Describe(rows.HeldBackMax)} that sites hold back" : "");
        string missing = string.Concat(rows.Missing.OrderByDescending(pair => pair.Value)
            .Select(pair => $"<li>{Text(pair.Key)} missing: {(pair.Value is null ? "withheld" : Count(pair.Value))}</li>"));
        string excluded = rows.Incomplete == 0 ? "" : $"<div class=\"box out\">Excluded as incomplete {Size(rows.Incomplete)}"
            + $"{(missing.Length > 0 ? $"<ul>{missing}</ul>" : "")}</div>\n";
        page.Heading(2, "Participants");
        page.Warnings(StudyWarnings.Of(result.Study, rows));
        StudyWarnings.ListRemarks(result.Study, rows).ToList().ForEach(remark => page.Paragraph(remark, "soft"));
        page.Figure(
            rows.Incomplete == 0 ? "Flow of participants. No row has a missing value in a required column."
            : "Flow of participants. All analyses use the same "
                + $"rows.{(rows.Missing.Count > 1 ? " A row can have more than one missing value." : "")}",
            $"<div class=\"flow\">\n<div class=\"box\">{Text(source)} {Size(rows.Analysed + rows.Incomplete)}</div>\n"
            + $"<div class=\"down\"></div>\n{excluded}<div class=\"box\">Analysed {Size(rows.Analysed)}</div>\n</div>\n");
    }

    public static void DrawSites(ResultDocument page, StudyResult result)
    {
        Participants all = result.Participants;
        if (all.Sites.All(site => site.Analysed is null))
        {
            string names = string.Join(", ", StudyBasis.Read(result).Names);
            page.Paragraph($"The sites are {names}. They did not disclose their row counts.");
            return;
        }

        SiteParticipants[] rows = [.. all.Sites, new("All sites", all.Analysed, all.Incomplete)];
        page.Table(
            "Rows by site", ["Site", "Excluded", "Analysed", "Share of analysed"],
            rows.Select(row => Row(row.Site,
                [Count(row.Incomplete), Count(row.Analysed),
                    Number((1.0 * row.Analysed / Math.Max(1, all.Analysed ?? 0))?.ToString("0.0%",
                        CultureInfo.InvariantCulture))])),
            rows.Any(row => row.Analysed is null || row.Incomplete is null)
                ? "A dash marks a count that is withheld by the disclosure threshold or the site's policy." : null);
    }

    private static string Size(long? rows) => rows is null ? "<b>number withheld</b>" : $"<b>n = {Count(rows)}</b>";
}
