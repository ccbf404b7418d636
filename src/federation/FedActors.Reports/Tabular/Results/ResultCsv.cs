namespace FedActors.Reports.Tabular.Results;

/// <summary>
/// Writes results as long-format CSV files with full precision. An empty cell is a withheld or undefined value.
/// </summary>
internal static class ResultCsv
{
    private static readonly (string Name, string Header, Func<AnalysisResult, IEnumerable<object?[]>?> Rows)[] Tables =
    [
        ("coefficients.csv", "term,label,estimate,standard_error,lower,upper,statistic,p_value,ratio,ratio_lower,ratio_upper,note",
            result => result.Terms?.Select(term => (object?[])
            [
                term.Name, term.Label, term.Estimate, term.StandardError, term.Lower, term.Upper, term.Statistic, term.PValue,
                .. Cells(term.Ratio), term.Note,
            ])),
        ("statistics.csv", "statistic,value", result => result.Statistics?.Select(pair => (object?[])[pair.Key, pair.Value])),
        ("descriptives.csv", "column,group,level,rows,missing,mean,standard_deviation,lower_quartile,median,upper_quartile",
            result => result.Summaries?.SelectMany(Descriptives)),
        ("survival.csv", "group,time,at_risk,events,survival,standard_error,lower,upper",
            result => result.Curves?.SelectMany(curve => curve.Points.Select(point => (object?[])
            [
                curve.Group, point.Time, point.AtRisk, point.Events, point.Survival, point.StandardError, point.Lower, point.Upper,
            ]))),
        ("incidence.csv", "group,event,time,incidence,standard_error,lower,upper",
            result => result.Incidences?.SelectMany(curve => curve.Points.Select(point => (object?[])
                [curve.Group, curve.Event, point.Time, point.Incidence, point.StandardError, point.Lower, point.Upper]))),
        ("importance.csv", "feature,share,gain,splits",
            result => result.Training?.Importance.Select(each => (object?[])[each.Feature, each.Share, each.Gain, each.Splits])),
        ("learning-curve.csv", "measure,iteration,value",
            result => result.Training?.Curves?.SelectMany(
                curve => curve.Value.Select((value, at) => (object?[])[curve.Key, at, value]))),
        ("validation-curve.csv", "iteration,loss",
            result => result.Training?.Choice?.Losses?.Select((loss, at) => (object?[])[at, loss])),
        ("steps.csv", "first,last,rows,model,last_value,last_season,smoothing",
            result => result.Training?.Steps?.Select(step => (object?[])
                [step.First, step.Last, step.Rows, step.Model, step.LastValue, step.LastSeason, step.Smoothing])),
        ("validation.csv", "scheme,site,rows,events,measure,estimate,lower,upper,note",
            result => result.Validation?.SelectMany(Scores)),
        ("roc.csv", "scheme,false_positive_rate,true_positive_rate",
            result => result.Validation?.SelectMany(scheme => (scheme.Roc ?? [])
                .Select(point => (object?[])[scheme.Scheme, point.FalsePositiveRate, point.TruePositiveRate]))),
        ("calibration.csv", "scheme,rows,predicted,observed,lower,upper",
            result => result.Validation?.SelectMany(scheme => (scheme.Calibration ?? [])
                .Select(point => (object?[])[scheme.Scheme, point.Rows, point.Predicted, .. Cells(point.Observed)]))),
    ];

    private const string ParticipantsName = "participants.csv";

    /// <summary>Whether the file name is that of one of the report's CSV files.</summary>
    public static bool IsName(string name) => name == ParticipantsName || Tables.Any(table => table.Name == name)
        || (name.Split('-', '.') is ["table", var number, "csv"] && number.Length > 0 && number.All(char.IsAsciiDigit));

    /// <summary>Returns the CSV files that have at least one row.</summary>
    public static IEnumerable<(string Name, string Text)> Files(IReadOnlyList<AnalysisResult> results) =>
        from table in Tables
        let rows = results.SelectMany(result => (table.Rows(result) ?? []).Select(row => row.Prepend(result.Name))).ToList()
        where rows.Count > 0
        select (table.Name, MarkForExcel($"analysis,{table.Header}\n{string.Concat(rows.Select(Line))}"));

    public static (string Name, string Text) File(int number, ResultTable table) =>
        ($"table-{number}.csv", MarkForExcel(string.Concat(table.Rows.Prepend(table.Header).Select(Line))));

    public static (string Name, string Text) File(Participants participants)
    {
        object?[][] rows =
        [
            ["site", "count", "column", "rows"], [null, "analysed", null, participants.Analysed],
            [null, "incomplete", null, participants.Incomplete],
            .. participants.Missing.Select(pair => (object?[])[null, "missing", pair.Key, pair.Value]),
            .. participants.Sites.SelectMany(site => (object?[][])
                [[site.Site, "analysed", null, site.Analysed], [site.Site, "incomplete", null, site.Incomplete]]),
        ];
        return (ParticipantsName, MarkForExcel(string.Concat(rows.Select(Line))));
    }

    /// <summary>Excel needs a byte-order mark to recognise UTF-8. Other programs may read it as part of the first name.</summary>
    private static string MarkForExcel(string text) =>
        OperatingSystem.IsWindows() && !Ascii.IsValid(text) ? $"\uFEFF{text}" : text;

    private static IEnumerable<object?[]> Descriptives(ColumnSummary one) =>
    [
        [
            one.Column, one.Group, null, one.Rows, one.Missing, one.Mean, one.StandardDeviation, one.LowerQuartile, one.Median,
            one.UpperQuartile,
        ],
        .. one.Counts?.Select(level => (object?[])[one.Column, one.Group, level.Key, level.Value, .. new object?[6]]) ?? [],
    ];

    private static IEnumerable<object?[]> Scores(ValidationResult scheme) =>
        from scores in (scheme.Sites ?? []).Prepend(scheme.All)
        from score in ValidationSection.Scores
        where (score.Of(scores) ?? score.Of(scheme.All)) is not null
        select (object?[])[scheme.Scheme, scores.Site, scores.Rows, scores.Events, score.Key, .. Cells(score.Of(scores)), scores.Note];

    private static object?[] Cells(Interval? interval) => [interval?.Estimate, interval?.Lower, interval?.Upper];

    private static string Line(IEnumerable<object?> cells) =>
        $"{string.Join(',', cells.Select(cell => cell is string text ? CsvText.Cell(text) : $"{cell}"))}\n";
}
