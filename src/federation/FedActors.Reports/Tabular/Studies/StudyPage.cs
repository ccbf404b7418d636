using static FedActors.Reports.Tabular.Results.ResultDocument;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// The HTML page of a study's report, ordered like the results section of a paper. The page is self-contained and has no
/// scripts.
/// </summary>
internal static class StudyPage
{
    public static ResultDocument Draw(StudyResult result, StudyFacts facts)
    {
        var page = new ResultDocument();
        DrawHead(page, result, facts);
        if (!result.IsOfTraining)
        {
            ParticipantsSection.DrawFlow(page, result, facts);
        }

        // The description of the participants comes first, so that it is Table 1.
        AnalysisResult[] analyses = [.. result.Analyses.OrderBy(one => one.Summaries is not null ? 0 : 1)];
        foreach (AnalysisResult analysis in analyses)
        {
            DrawAnalysis(page, analysis, TitleOf(analysis, analyses), result.Study);
        }

        page.Heading(2, "Results by site");
        if (!result.IsOfTraining)
        {
            ParticipantsSection.DrawSites(page, result);
        }

        foreach (AnalysisResult analysis in analyses)
        {
            foreach (ValidationResult scheme in analysis.Validation ?? [])
            {
                ValidationSection.DrawSites(page, scheme, TitleOf(analysis, analyses));
            }
        }

        AttendanceSection.Draw(page, result, facts.Course);
        page.Heading(2, "Methods");
        page.Paragraph(StudyProse.Methods(result, facts));
        foreach (AnalysisResult analysis in analyses.Where(analysis => analysis.Method is not null))
        {
            page.Append($"<p><b>{Text(TitleOf(analysis, analyses))}.</b> {Text(StudyProse.Method(analysis))}</p>\n");
        }

        page.Heading(2, "Protections");
        page.Definitions("entries", StudyProse.Protections(result.Study, facts).Select(entry => (entry.Name, Text(entry.Text))));
        page.Heading(2, "Run details");
        page.Definitions("entries", StudyProse.Run(result, facts)
            .Select(entry => (entry.Name, entry.IsCode ? SharedStyle.Code(entry.Text) : Text(entry.Text))));
        page.End();
        return page;
    }

    private static void DrawHead(ResultDocument page, StudyResult result, StudyFacts facts)
    {
        page.Begin(facts.Run, StudyStyle.Css);
        page.Warnings(StudyWarnings.FewerRows(result.Participants) is { } fewer ? [fewer] : []);
        page.Warnings(result.Partial is { } partial ? [partial.Notice()] : []);
        if (!string.IsNullOrEmpty(facts.Purpose))
        {
            page.Paragraph(facts.Purpose, "lead");
        }

        int warnings = result.Analyses.Sum(analysis => analysis.Warnings?.Count ?? 0)
            + StudyWarnings.Of(result.Study, result.Participants).Count();
        ModelBasis basis = StudyBasis.Read(result);
        page.Paragraph(
            $"{(basis.Rows is { } analysed ? Count(analysed) : "A withheld number of")} rows "
            + $"analysed at {Figures.Count(basis.Sites, "site")}"
            + (basis.DescribeThroughout() is { } throughout ? $", but {throughout}." : ".")
            + (facts.Finished is { } finished && result.Partial is null ? $" Finished on {finished.UtcDateTime:d MMMM yyyy}."
                : "")
            + (warnings > 0 ? $" The results include {Figures.Count(warnings, "warning")}." : ""), "soft");
    }

    private static void DrawAnalysis(ResultDocument page, AnalysisResult analysis, string title, Study study)
    {
        page.Heading(2, title);
        if (analysis.Formula is { } formula)
        {
            page.Paragraph(formula, "formula");
        }

        page.Warnings(analysis.WarningsBesideSummary);
        if (analysis.TestSummary is { } summary)
        {
            page.Heading(3, SummaryText.Title);
            SummarySection.Draw(page, summary);
        }

        StepSection.Draw(page, analysis.Training);
        TermTable.Draw(page, analysis);
        SurvivalSection.Draw(page, analysis, study);
        foreach (ResultTable table in analysis.Tables ?? [])
        {
            page.Table(table);
        }

        if (analysis is { Statistics: { Count: > 0 } statistics, Summaries: null })
        {
            page.Definitions("statistics", statistics.Select(
                pair => (StudyNumbers.StatisticName(pair.Key), Number(StudyNumbers.Statistic(pair.Key, pair.Value)))));
        }

        if (analysis.Training is { } training)
        {
            TrainingSection.Draw(page, training);
        }

        if (analysis.Validation is { Count: > 0 } validation)
        {
            page.Heading(3, "Validation");
            ValidationSection.DrawOverall(page, validation, hasSummary: analysis.TestSummary is not null);
        }
    }

    /// <summary>Returns an analysis's title, with its name appended if another analysis has the same title.</summary>
    private static string TitleOf(AnalysisResult analysis, AnalysisResult[] all) =>
        all.Count(other => other.Title == analysis.Title) > 1 ? $"{analysis.Title} ({analysis.Name})" : analysis.Title;
}
