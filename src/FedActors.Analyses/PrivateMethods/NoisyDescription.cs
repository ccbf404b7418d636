namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// Table 1 and histograms. Each group has a count and, for each column, a count of missing values and of each level or bin. A
/// numeric column adds the sums of u and 2u^2 - 1, where u is the value scaled to its bounds.
/// </summary>
internal sealed class NoisyDescription : SingleRelease
{
    // A mean or a share is shown only if its denominator is this many standard deviations of the noise.
    private const double SignalMin = 5;

    private readonly List<(StudyColumn Column, int Place, int First)> _columns = [];
    private readonly StudyColumn? _by;
    private readonly int _bins, _byPlace, _width = 1;

    public NoisyDescription(AnalysisSettings settings, Study study, int bins)
    {
        _by = settings.Has("by") ? study.Column(settings.Text("by")) : null;
        (_bins, _byPlace) = (bins, _by is null ? -1 : study.PlaceOf(_by));
        foreach (StudyColumn column in settings.Has("columns")
            ? settings.Texts("columns").Select(study.Column).Distinct() : study.Columns.Where(column => column != _by))
        {
            _columns.Add((column, study.PlaceOf(column), _width + 1));
            _width += 1 + (column.Levels?.Count ?? bins + 2);
        }
    }

    private int Groups => (_by?.Levels!.Count ?? 0) + 1;

    public override SumLayout Layout(string query) =>
        Vector(checked(Groups * _width), Math.Sqrt(1 + _columns.Sum(each => each.Column.Levels is null ? 3 : 1)));

    public override AnalysisResult Finish(NoisySums state)
    {
        double[][] parts = [.. state.Values.Chunk(_width)];
        var all = new NoisySums(
            [.. Enumerable.Range(0, _width).Select(at => parts.Sum(part => part[at]))], state.Deviation * Math.Sqrt(Groups));
        string?[] names = _by is null ? [null] : [.. _by.Levels!, "(missing)", null];
        NoisySums[] groups = _by is null ? [all] : [.. parts.Select(part => state with { Values = part }), all];
        string[] header = ["", .. names.Select(name => name ?? "All")];
        List<IReadOnlyList<string>> rows = [["n", .. groups.Select(group => Count(group, 0))]];
        (List<ResultTable> histograms, List<ColumnSummary> summaries) = ([], []);
        foreach ((StudyColumn column, _, int first) in _columns)
        {
            ColumnSummary[] own = [.. groups.Zip(names, (group, name) => Summarise(column, first, group, name))];
            IEnumerable<IReadOnlyList<string>> Counts(string prefix) => CellsOf(column)
                .Select((cell, at) => (string[])[prefix + cell, .. groups.Select(group => Count(group, first + at))]);
            summaries.AddRange(own);
            rows.AddRange(column.Levels is null ? Figures(column, own, groups) : Counts($"{column.Name}: "));
            rows.Add([$"{column.Name}: missing", .. groups.Select(group => Count(group, first - 1))]);
            histograms.AddRange(column.Levels is null ? [new($"Histogram of {column.Name}", header, [.. Counts("")])] : []);
        }

        const string Title = "Characteristics of the participants";
        return new(Title)
        {
            Method =
                "All figures include noise. Numbers were clamped to their declared bounds, undeclared levels count as missing, "
                + $"and quartiles were interpolated in {_bins} bins.",
            Summaries = summaries,
            Tables =
            [
                new(Title, header, rows)
                {
                    Note = "The noise is within the margin (±) 19 times in 20. Standard deviations and quartiles are rougher "
                        + "than means. A dash marks a group that is too small for its noise.",
                },
                .. histograms,
            ],
        };
    }

    public override IEnumerable<(string Figure, double Margin)> Errors(double people, Func<SumLayout, double> deviationOf)
    {
        double margin = Z * deviationOf(Layout("")), size = people / Math.Max(1, Groups - 1);
        return _columns.Where(each => each.Column.Levels is null)
            .Select(each => ($"the mean of {each.Column.Name} among {size:0} people", margin * each.Column.Radius() / size))
            .Prepend(("a group's count of a level or bin", margin));
    }

    protected override RowAnswer Answer(string query) => (row, sum) =>
    {
        int start = _width * (_by is null || double.IsNaN(row[_byPlace]) ? Groups - 1 : (int)row[_byPlace]);
        sum.Add(start, 1);
        foreach ((StudyColumn column, int place, int first) in _columns)
        {
            if (double.IsNaN(row[place]) || column.Levels is not null)
            {
                sum.Add(start + first + (double.IsNaN(row[place]) ? -1 : (int)row[place]), 1);
                continue;
            }

            // The tolerance keeps a value on an edge in the bin that begins there.
            double scaled = column.Scale(row[place]);
            sum.Add(start + first + Math.Min(_bins - 1, (int)(((scaled + 1) / 2 * _bins) + 1e-9)), 1);
            sum.Add(start + first + _bins, scaled);
            sum.Add(start + first + _bins + 1, (2 * scaled * scaled) - 1);
        }
    };

    private static string Count(NoisySums group, int at) => $"{Whole(group.Values[at])} ± {Math.Ceiling(Z * group.Deviation)}";

    private static IReadOnlyList<string>[] Figures(StudyColumn column, ColumnSummary[] summaries, NoisySums[] groups)
    {
        string format = $"F{Math.Clamp(3 - (int)Math.Floor(Math.Log10(column.Radius())), 0, 15)}";
        string Text(double? value) => value!.Value.ToString(format, CultureInfo.InvariantCulture);
        string[] Row(string name, Func<ColumnSummary, NoisySums, string> cell) =>
            [$"{column.Name}: {name}", .. summaries.Zip(groups, (each, group) => each.Mean is null ? "-" : cell(each, group))];

        // The denominator is the difference of two noisy counts.
        double? Margin(ColumnSummary each, NoisySums group) => Z * group.Deviation * column.Radius()
            * Math.Sqrt(1 + (2 * Math.Pow(column.Scale(each.Mean!.Value), 2))) / Math.Max(1, each.Rows - each.Missing ?? 0);
        return
        [
            Row("mean", (each, group) => $"{Text(each.Mean)} ± {Text(Margin(each, group))}"),
            Row("SD", (each, _) => each.StandardDeviation is null ? "-" : Text(each.StandardDeviation)),
            Row("median [Q1, Q3]", (each, _) => $"{Text(each.Median)} [{Text(each.LowerQuartile)}, {Text(each.UpperQuartile)}]"),
        ];
    }

    private double Edge(StudyColumn column, double bin) => column.Bounds![0] + (2 * column.Radius() * bin / _bins);

    private IEnumerable<string> CellsOf(StudyColumn column) => column.Levels ?? Enumerable.Range(0, _bins)
        .Select(bin => $"[{Edge(column, bin):G12}, {Edge(column, bin + 1):G12}{(bin == _bins - 1 ? ']' : ')')}");

    private ColumnSummary Summarise(StudyColumn column, int first, NoisySums group, string? name)
    {
        double[] sums = group.Values[first..];
        double present = group.Values[0] - group.Values[first - 1];
        var summary = new ColumnSummary(column.Name, name, Whole(group.Values[0]), Whole(group.Values[first - 1]))
        {
            Counts = CellsOf(column).Zip(sums).DistinctBy(cell => cell.First)
                .ToDictionary(cell => cell.First, cell => (long?)Whole(cell.Second)),
        };
        if (column.Levels is not null || present < Math.Max(1, SignalMin * Math.Sqrt(2) * group.Deviation))
        {
            return summary;
        }

        double mean = Math.Clamp(sums[_bins] / present, -1, 1),
        variance = (((sums[_bins + 1] / present) + 1) / 2) - (mean * mean);
        double Quantile(double share)
        {
            // Negative counts stay, because raising them to 0 would pull the quartiles towards empty bins.
            (double rest, double excess, int bin) = (share * present, (sums[.._bins].Sum() - present) / _bins, 0);
            for (; bin < _bins - 1 && sums[bin] - excess < rest; bin++)
            {
                rest -= sums[bin] - excess;
            }

            return Edge(column, bin + (rest / (sums[bin] - excess)));
        }

        return summary with
        {
            Mean = column.Middle() + (column.Radius() * mean),
            StandardDeviation = variance > Z * group.Deviation / present ? column.Radius() * Math.Sqrt(variance) : null,
            LowerQuartile = Quantile(0.25), Median = Quantile(0.5), UpperQuartile = Quantile(0.75),
        };
    }
}
