using static FedActors.Reports.Tabular.Results.ResultDocument;

namespace FedActors.Reports.Tabular.Results;

/// <summary>The report section on a model's performance on held-out rows. Used for both studies and trained models.</summary>
internal static class ValidationSection
{
    /// <summary>Each score's display name and CSV key.</summary>
    public static readonly (string Name, string Key, Func<HeldOutScores, Interval?> Of)[] Scores =
    [
        ("AUC", "auc", scores => scores.Auc),
        ("Concordance", "concordance", scores => scores.Concordance),
        ("RMSE", "rmse", scores => scores.Rmse),
        ("R²", "r2", scores => scores.R2),
        ("Brier score", "brier", scores => scores.Brier),
        ("Calibration slope", "calibration_slope", scores => scores.CalibrationSlope),
        ("Calibration intercept", "calibration_intercept", scores => scores.CalibrationIntercept),
        ("Log loss", "log_loss", scores => scores.LogLoss),
        ("Accuracy", "accuracy", scores => scores.Accuracy),
    ];

    /// <summary>Returns the HTML body of the section. The page must include <see cref="ResultStyle"/>.</summary>
    public static string Draw(IReadOnlyList<ValidationResult> schemes)
    {
        var page = new ResultDocument();
        DrawOverall(page, schemes);
        foreach (ValidationResult scheme in schemes)
        {
            DrawSites(page, scheme, "The model");
        }

        return $"<div class=\"results\">\n{page}</div>\n";
    }

    /// <param name="hasSummary">Whether the model's summary gives the pooled scores on the test rows.</param>
    public static void DrawOverall(ResultDocument page, IReadOnlyList<ValidationResult> schemes, bool hasSummary = false)
    {
        bool IsSummarised(ValidationResult scheme) => hasSummary && scheme.Scheme == ValidationResult.TestScheme;
        if (!schemes.All(IsSummarised))
        {
            DrawScores(page, [.. schemes.Where(scheme => !IsSummarised(scheme))]);
        }

        foreach (ValidationResult scheme in schemes)
        {
            DrawCurves(page, IsSummarised(scheme) ? scheme with { All = scheme.All with { Auc = null } } : scheme);
        }
    }

    private static void DrawScores(ResultDocument page, ValidationResult[] schemes)
    {
        HeldOutScores[] all = [.. schemes.Select(scheme => scheme.All)];
        string[] rows =
        [
            Row("Held-out rows", all.Select(scores => Count(scores.Rows))),
            .. all.Any(scores => scores.Events is not null) ? [Row("Events", all.Select(one => Count(one.Events)))] : (string[])[],
            .. Scores.Where(score => all.Any(scores => score.Of(scores) is not null))
                .Select(score => Row(score.Name, all.Select(scores => Cell(score.Of(scores))))),
        ];
        IEnumerable<string?> notes = schemes.SelectMany(scheme => (scheme.Notes ?? []).Prepend(scheme.All.Note));
        page.Table(
            "Performance on held-out rows", ["Measure", .. schemes.Select(scheme => StudyNumbers.Capitalised(scheme.Scheme))], rows,
            string.Join(' ', notes.OfType<string>().Distinct().Select(Sentence).Prepend("95% confidence intervals in parentheses.")));
    }

    /// <param name="model">The model's name in the table's title.</param>
    public static void DrawSites(ResultDocument page, ValidationResult scheme, string model)
    {
        if (scheme.Sites is not { Count: > 0 } sites)
        {
            return;
        }

        HeldOutScores[] rows = [.. sites, scheme.All];
        var scores = Scores.Where(score => rows.Any(row => score.Of(row) is not null)).ToArray();
        string title = $"{model}: {scheme.Scheme}, by site";
        string note = string.Join(' ', sites.Where(site => site.Note is not null).GroupBy(site => site.Note!, site => site.Site)
            .Select(group => Sentence($"{string.Join(", ", group)}: {group.Key}")));
        if (scores is not [var main, .. var others] || main.Of(scheme.All) is not { } pooled
            || sites.All(site => scores.All(score => score.Of(site) is null)))
        {
            page.Paragraph($"{title}. No site's scores are available. {note}", "note");
            return;
        }

        var plot = ForestPlot.Linear(rows.Select(main.Of).OfType<Interval>(), pooled.Estimate);
        others = [.. others.Take(3)];
        page.Table(
            title, ["Site", $"{main.Name} (95% CI)", .. others.Select(score => score.Name), "Rows"],
            rows.Select(row => Row(
                row.Site ?? "All sites",
                [Cell(main.Of(row)), .. others.Select(score => Estimate(score.Of(row))), Count(row.Rows)],
                plot.Strip(main.Of(row)))),
            $"The vertical line marks the estimate for all sites. {note}", plot);
    }

    private static void DrawCurves(ResultDocument page, ValidationResult scheme)
    {
        List<(string Caption, string Html)> panels = [];
        if (scheme.Roc is { Count: > 0 } roc)
        {
            string? auc = scheme.All.Auc is { } area ? $"AUC {StudyNumbers.WithInterval(area, decimalsMin: 3)}" : null;
            panels.Add(("ROC curve", ValidationCharts.Roc(roc, auc)));
        }

        if (scheme.Calibration is { Count: > 0 } groups)
        {
            panels.Add((
                $"calibration in {Figures.Count(groups.Count, "group")} of similar predictions, with 95% confidence intervals",
                ValidationCharts.Calibration(groups, areShares: scheme.All.Rmse is null)));
        }

        if (panels.Count > 0)
        {
            page.Figure(
                $"{StudyNumbers.Capitalised(scheme.Scheme)}: {string.Join(" and ", panels.Select(panel => panel.Caption))}.",
                $"<div class=\"panels\">\n{string.Concat(panels.Select(panel => panel.Html))}</div>\n");
        }
    }

    private static string Cell(Interval? score) => Number(score is null ? null : StudyNumbers.WithInterval(score, decimalsMin: 3));

    private static string Estimate(Interval? score) => Number(score is null ? null : StudyNumbers.Fixed(score.Estimate, 3));

    private static string Sentence(string text) => $"{text.TrimEnd('.')}.";
}
