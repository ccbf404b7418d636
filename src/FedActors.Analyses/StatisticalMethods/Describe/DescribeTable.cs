using FedActors.Analyses.StatisticalMethods.Suppression;

namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>The published table: the totals after the disclosure threshold is applied, as numbers and as text.</summary>
internal sealed class DescribeTable
{
    private const string Withheld = "*", None = "-";

    private readonly DescribePlan _plan;
    private readonly long?[] _sizes;
    private readonly int[] _groups;
    private readonly ColumnSummary[][] _summaries;

    public DescribeTable(DescribePlan plan, long?[] sizes, long?[]? people, ColumnFigures[] figures)
    {
        (_plan, _sizes) = (plan, CellSuppression.OfLine(sizes, plan.Study.CellMin, people));
        _groups = [plan.All, .. Enumerable.Range(0, plan.All).Where(group => group < plan.All - 1 || sizes[group] != 0)];
        _summaries = [.. plan.Columns.Zip(
            figures.Select(own => own.Protect(_sizes, plan.Study.CellMin)),
            (column, own) => _groups.Select(group => Summarise(column, own, group)).ToArray())];
    }

    public AnalysisResult Result()
    {
        string title = _plan.By is { } by ? $"Characteristics by {by.Name}" : "Characteristics";
        string[][] rows =
            [["Rows", .. _groups.Select(group => $"{_sizes[group]?.ToString(CultureInfo.InvariantCulture) ?? Withheld}")],
            .. _plan.Columns.Zip(_summaries, RowsOf).SelectMany(own => own)];
        bool withholds = rows.Any(row => row.Skip(1).Any(cell => cell.Contains(Withheld, StringComparison.Ordinal)));
        string note = "Percentages are based on all rows in the group." + (withholds
            ? $" {Withheld} Withheld by a site's policy or the disclosure threshold of {_plan.Study.CellMin}, or to protect "
                + "another withheld value." : "");
        return new AnalysisResult(title)
        {
            Method =
                "Numbers are described by mean, standard deviation and quartiles (linear interpolation), categories by counts.",
            Statistics = _sizes[^1] is { } all ? new Dictionary<string, double> { ["rows"] = all } : null,
            Tables = [new ResultTable(title, ["", .. _groups.Select(Heading)], rows) { Note = note }],
            Summaries = [.. _summaries.SelectMany(own => own)],
            Warnings = withholds && !_plan.Study.IsMasked && _plan.Study.Sites.Count > 1 && _plan.Study.CellMin > 1
                ? ["Without secure aggregation, a statistic is withheld if any site contributes too few rows to it. Quartiles "
                    + "that combine several sites are also withheld."]
                : null,
        };
    }

    private static string Count(long? count, long? rows) =>
        count is null ? Withheld : rows > 0 ? $"{count} ({100.0 * count / rows:F1}%)" : $"{count}";

    /// <summary>
    /// Returns a number format that shows two significant digits of the standard deviation, and at least one decimal place for
    /// values below 100.
    /// </summary>
    private static string FormatOf(ColumnSummary[] summaries)
    {
        double scale = summaries.Select(own => own.StandardDeviation ?? own.UpperQuartile - own.LowerQuartile)
            .Concat(summaries.Select(own => own.Mean is { } mean ? Math.Abs(mean) : own.Median))
            .FirstOrDefault(value => value > 0) ?? 1;
        return scale is < 1e-5 or > 1e12 ? "G4" : scale >= 100 ? "F0" : $"F{Math.Max(1, 1 - (int)Math.Floor(Math.Log10(scale)))}";
    }

    private static IEnumerable<string[]> RowsOf(StudyColumn column, ColumnSummary[] summaries)
    {
        string name = column.Unit is { } unit ? $"{column.Name} ({unit})" : column.Name, format = FormatOf(summaries);
        string[] Row(string label, Func<ColumnSummary, string> cell) =>
            [label, .. summaries.Select(own => own.Rows == 0 ? None : cell(own))];
        string Number(double? value) => value?.ToString(format, CultureInfo.InvariantCulture) ?? Withheld;
        string Figures(ColumnSummary own, double? first, string rest) =>
            own.Rows - own.Missing == 0 ? None : first is null ? Withheld : $"{Number(first)} {rest}";

        string[][] rows = column.Levels is { } levels
            ? [[$"{name}, n (%)", .. summaries.Select(_ => "")],
                .. levels.Select(level => Row($"  {level}", own => Count(own.Counts![level], own.Rows)))]
            : summaries[0].Counts is not null ? [Row($"{name} = 1, n (%)", own => Count(own.Counts!["1"], own.Rows))]
            :
            [
                Row($"{name}, mean (SD)",
                    own => Figures(own, own.Mean, $"({(own.StandardDeviation is null ? None : Number(own.StandardDeviation))})")),
                Row("  median [Q1, Q3]",
                    own => Figures(own, own.Median, $"[{Number(own.LowerQuartile)}, {Number(own.UpperQuartile)}]")),
            ];
        return summaries[0].Missing == 0 ? rows : rows.Append(Row("  missing", own => Count(own.Missing, own.Rows)));
    }

    private string? NameOf(int group) => group == _plan.All ? null : _plan.By!.Levels!.ElementAtOrDefault(group) ?? "(missing)";

    private string Heading(int group) =>
        NameOf(group) is not { } name ? "All" : _plan.IsBySite ? name : $"{_plan.By!.Name}: {name}";

    private ColumnSummary Summarise(StudyColumn column, ColumnFigures figures, int group)
    {
        long?[] counts = [.. figures.Counts.Select(row => row[group])];
        bool isNumeric = figures.Values.Length > 0;
        double?[] values = isNumeric ? figures.Values[group]
            : column.Levels is null && counts is [{ } zeros, { } ones, ..] && zeros + ones > 0
                ? OfBinary(zeros, ones, _plan.Study.RowsMinWith(figures.Repeats(group)))
            : new double?[ColumnFigures.ValueCount];
        return new ColumnSummary(column.Name, NameOf(group), _sizes[group], counts[^2])
        {
            Mean = values[0],
            StandardDeviation = values[1],
            LowerQuartile = values[2],
            Median = values[3],
            UpperQuartile = values[4],
            Counts = isNumeric ? null : (column.Levels ?? ["0", "1"]).Zip(counts).ToDictionary(),
        };
    }

    private static double?[] OfBinary(long zeros, long ones, int rowsMin) =>
    [
        (double)ones / (zeros + ones),
        zeros + ones > 1 ? Math.Sqrt((double)zeros * ones / (zeros + ones) / (zeros + ones - 1)) : null,
        .. Enumerable.Range(1, 3).Select(
            quartile => Quartiles.Of(zeros + ones, quartile, rowsMin, rank => rank < zeros ? 0 : 1)),
    ];
}
