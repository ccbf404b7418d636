namespace FedActors.Analyses.Studies;

/// <summary>Puts the findings on the sites' data into the summary of trees, or among the warnings of an analysis.</summary>
internal static class StudyFindings
{
    public static AnalysisResult AddTo(AnalysisResult result, Study study)
    {
        Finding[] findings = [.. (result.Findings ?? []).Union((result.Validation ?? []).SelectMany(FindReversed))];
        if (result.Training is { Summary: { } summary } training)
        {
            ValidationResult? test = findings is [] && result.Validation is [var first, ..] ? first : null;
            double? worst = test?.Sites?.Min(site => site.Accuracy?.Estimate);
            Finding[] badlyServed = Finding.SiteBadlyServed.Compare(test?.All.Accuracy?.Estimate, worst, canLimitWeight: false);
            summary = ModelSummary.AddFindings(summary, [.. study.Findings ?? [], .. findings, .. badlyServed]);
            return result with { Training = training with { Summary = summary } };
        }

        // The notes of other studies have the study's findings, but those of unfinished trees do not.
        findings = result.Training is null ? findings : [.. study.Findings ?? [], .. findings];
        IEnumerable<string> sentences =
            findings.Select(each => each.Describe()).Select(text => char.ToUpperInvariant(text[0]) + text[1..]);
        return findings is [] ? result : result with { Findings = findings, Warnings = [.. result.Warnings ?? [], .. sentences] };
    }

    private static Finding[] FindReversed(ValidationResult scheme)
    {
        static double? MeasureSkill(HeldOutScores scores) =>
            LabelCheck.MeasureSkill(scores.Auc?.Estimate, scores.Rows, scores.Events);
        IReadOnlyList<HeldOutScores> sites = scheme.Sites ?? [];
        return LabelCheck.Find(
            sites.Where(site => LabelCheck.IsReversed(MeasureSkill(site), sites.Count)).Select(site => site.Site!),
            MeasureSkill(scheme.All));
    }
}
