namespace FedActors.Reports.Tabular.Studies;

/// <summary>
/// A study's result as plain text. It includes text from the sites' data, so callers must replace control characters before
/// printing it.
/// </summary>
internal static class StudyText
{
    private const int Width = 110, SitesShownMax = 40;

    public static IEnumerable<string> Lines(StudyResult result, params string[] heading) =>
        [.. Paragraph(StudyWarnings.FewerRows(result.Participants)), .. heading, .. Paragraph(result.Partial?.Notice()),
            .. DescribeRows(result),
            .. AttendanceSection.Tabulate(result) is { } attendance ? Lines(attendance, "") : [],
            .. result.Analyses.SelectMany(analysis => Lines(analysis).Prepend(""))];

    /// <summary>
    /// Returns a trained model's kind, quality, absent sites and warnings. The tables of an analysis or a cross-validation are
    /// what was asked for, so such a result is complete.
    /// </summary>
    public static IEnumerable<string> Summarise(StudyResult result)
    {
        bool isOfModel = result.IsOfTraining || result.Study.Label is not null;
        if (!isOfModel || result.Analyses is not [{ TestSummary: { } summary, Validation: null or [] or [_] } model])
        {
            return Lines(result);
        }

        return
        [
            .. Paragraph(StudyWarnings.FewerRows(result.Participants)), .. Paragraph(result.Partial?.Notice()),
            .. result is { Study.Privacy: null, Participants.Incomplete: 0 } ? [] : DescribeRows(result),
            .. AttendanceSection.Tabulate(result) is { } attendance ? Lines(attendance, "") : [],
            "", model.Title, .. Paragraph(model.Method), .. Summarise(summary),
            .. model.WarningsBesideSummary.SelectMany(warning => Paragraph($"warning: {warning}")),
        ];
    }

    /// <summary>Like <see cref="Lines(ModelSummary)"/>, without the tables.</summary>
    public static IEnumerable<string> Summarise(ModelSummary? summary) => Describe(summary, hasTables: false);

    public static IEnumerable<string> Lines(AnalysisResult analysis)
    {
        string statistics = string.Join("; ", (analysis.Statistics ?? new Dictionary<string, double>())
            .Select(each => $"{StudyNumbers.StatisticName(each.Key)} {StudyNumbers.Statistic(each.Key, each.Value)}"));
        string references = string.Join("; ", analysis.References?.Select(each => $"{each.Key} = {each.Value}") ?? []);
        return
        [
            analysis.Name is { } name && name != analysis.Kind ? $"{analysis.Title} ({name})" : analysis.Title,
            .. Paragraph(analysis.Formula),
            .. Paragraph(analysis.Method),
            .. analysis.Terms is { Count: > 0 } terms ? Table(TermsOf(terms, analysis.RatioName)).Prepend("").Append("") : [],
            .. Paragraph(references.Length > 0 ? $"Reference levels: {references}" : null),
            .. Paragraph(statistics),
            .. (analysis.Tables ?? []).SelectMany(table => Lines(table, analysis.Title)),
            .. analysis.Training is { } training && TrainingSection.ImportanceOf(training) is { } importance
                ? Lines(importance, "") : [],
            .. StepSection.Tabulate(analysis.Training) is { } steps ? Lines(steps, "") : [],
            .. ValidationText.Lines(analysis.Validation ?? [], hasSummary: analysis.TestSummary is not null),
            .. Lines(analysis.TestSummary),
            .. analysis.WarningsBesideSummary.SelectMany(warning => Paragraph($"warning: {warning}")),
        ];
    }

    /// <summary>Returns the lines that say how good a model is, after an empty one; none without a summary.</summary>
    public static IEnumerable<string> Lines(ModelSummary? summary) => Describe(summary, hasTables: true);

    /// <summary>Aligns cells in columns: the first column left, the others right.</summary>
    public static IEnumerable<string> Table(IReadOnlyList<IReadOnlyList<string>> rows)
    {
        int[] widths = [.. Enumerable.Range(0, rows.Max(row => row.Count))
            .Select(i => rows.Max(row => TextWidth.Measure(row.ElementAtOrDefault(i) ?? "")))];
        string Align(string cell, int i) => i == 0 ? TextWidth.AlignLeft(cell, widths[i]) : TextWidth.AlignRight(cell, widths[i]);
        return rows.Select(row => $"  {string.Join("  ", row.Select(Align))}".TrimEnd());
    }

    /// <summary>Returns the rows of each site, or the guarantee of a private study, which does not count them.</summary>
    private static IEnumerable<string> DescribeRows(StudyResult result) => result switch
    {
        { IsOfTraining: true } => [],
        { Study.Privacy: null } => ListParticipants(result),
        _ => GuaranteeText.Paragraphs(result.Study).SelectMany(Paragraph),
    };

    private static IEnumerable<string> Describe(ModelSummary? summary, bool hasTables)
    {
        if (summary is null)
        {
            return [];
        }

        // In a short summary, a warning replaces the possible causes that a note goes on to list.
        var text = SummaryText.Of(summary);
        bool shortensNotes = !hasTables && text.Warnings.Any() && summary.Sites < summary.SitesInRun;
        IEnumerable<string> notes = text.Notes.Select(note => shortensNotes ? $"{note.Split(". ")[0].TrimEnd('.')}." : note);
        return
        [
            "", SummaryText.Title, .. Paragraph(text.Lead),
            .. hasTables ? text.Tables.SelectMany(table => Lines(table, table.Title)) : [],
            .. notes.SelectMany(Paragraph), .. text.Warnings.Select(warning => $"warning: {warning}"),
        ];
    }

    private static IEnumerable<string> Lines(ResultTable table, string heading) =>
        ["", .. Paragraph(table.Title == heading ? null : table.Title), .. Table([table.Header, .. table.Rows]),
            .. Paragraph(table.Note)];

    private static IEnumerable<string> ListParticipants(StudyResult result)
    {
        (Study study, Participants participants, _) = result;
        static string Shown(long? count) => count is { } known ? StudyNumbers.Count(known) : "withheld";
        IReadOnlyList<SiteParticipants> sites = participants.Sites.Count is > 1 and <= SitesShownMax ? participants.Sites : [];
        string missing = string.Join(", ", participants.Missing.Select(each => $"{each.Key} {Shown(each.Value)}"));
        bool withholds = participants.Incomplete is null || participants.Missing.Values.Contains(null)
            || sites.Any(site => site.Analysed is null || site.Incomplete is null);
        return
        [
            $"Participants at {Figures.Count(StudyBasis.Read(result).Sites, "site")} "
            + $"({(study.IsMasked ? "masked sums" : "no secure aggregation")})",
            .. Table(
            [
                ["site", "analysed", "incomplete"],
                .. sites.Select(site => new[] { site.Site, Shown(site.Analysed), Shown(site.Incomplete) }),
                ["all", Shown(participants.Analysed), Shown(participants.Incomplete)],
            ]),
            .. Paragraph(missing.Length > 0 ? $"Missing values: {missing}" : null),
            .. Paragraph(withholds
                ? $"A count is withheld if a site's policy requires it, if the count is below {study.CellMin}, or if it would "
                    + "reveal another count that small." : null),
            .. StudyWarnings.ListRemarks(study, participants).SelectMany(remark => Paragraph($"note: {remark}")),
            .. StudyWarnings.Of(study, participants).SelectMany(warning => Paragraph($"warning: {warning}")),
        ];
    }

    private static string[][] TermsOf(IReadOnlyList<TermEstimate> terms, string? ratioName)
    {
        static string Figure(double? value) => value is { } known ? $"{known:G5}".Replace('E', 'e') : "-";
        string IntervalOf(TermEstimate term) => term.Note is { } note ? note
            : ratioName is not null && term.Name == "(Intercept)" ? ""
            : term.Ratio is { } ratio ? StudyNumbers.WithInterval(ratio, isRatio: true)
            : term.Lower is null ? "-" : $"{Figure(term.Lower)} to {Figure(term.Upper)}";
        return
        [
            ["term", "estimate", "std. error", ratioName is null ? "95% CI" : $"{ratioName} (95% CI)", "p"],
            .. terms.Select(term => new[]
            {
                term.Name, Figure(term.Estimate), Figure(term.StandardError), IntervalOf(term),
                term.PValue is { } p ? StudyNumbers.PValue(p) : "-",
            }),
        ];
    }

    public static IEnumerable<string> Paragraph(string? text) =>
        string.IsNullOrEmpty(text) ? [] : SettingFile.Lines(text, Width).Select(line => $"  {line}");
}
