using FedActors.Analyses.Features;

namespace FedActors.Analyses.AutoModels;

/// <summary>Collects the rows that an <see cref="AutoModelFile"/> predicts, from a table or from objects.</summary>
internal sealed class InputRows
{
    private readonly FeaturePlan _plan;
    private readonly string[] _numbers, _written;
    private readonly List<double[]> _values = [];
    private readonly List<IReadOnlyList<string>> _cells = [];
    private readonly List<double> _labels = [];
    private readonly List<string?> _problems = [];

    public InputRows(AutoModelFile file)
    {
        (_plan, _written) = (file.Plan, file.WrittenColumns);
        _numbers = [.. _plan.Inputs.Where(column => !column.IsText).Select(column => column.Name)];
    }

    public int Count => _values.Count;

    /// <param name="values">One for each column of the file's schema.</param>
    /// <param name="cells">One for each of <see cref="AutoModelFile.WrittenColumns"/>.</param>
    /// <param name="problem">Why the row cannot be read, or null. Such a row is no history either.</param>
    public void Add(double[] values, IReadOnlyList<string> cells, double? label, string? problem)
    {
        _values.Add(problem is null ? [.. values] : [.. values.Select(_ => double.NaN)]);
        _cells.Add(cells);
        _labels.Add(label ?? double.NaN);
        _problems.Add(problem);
    }

    public void Clear()
    {
        _values.Clear();
        _cells.Clear();
        _labels.Clear();
        _problems.Clear();
    }

    /// <summary>Returns a row's value in the time column.</summary>
    public double TimeOf(int row) => _values[row][Array.IndexOf(_numbers, _plan.Series!.Time)];

    /// <summary>Returns the cell that names a row's series; empty if there is only one.</summary>
    public string SeriesOf(int row) => _plan is { ReadsPast: true, Series.Key: not null } ? _cells[row][^1] : "";

    /// <summary>Whether too many rows repeat a time with another label, as the rows of several series do.</summary>
    public bool MixesSeries()
    {
        double[] keys = NumberSeries();
        return Repeats.AreUsual(Enumerable.Range(0, Count).Where(row => double.IsFinite(TimeOf(row) + _labels[row]))
            .Select(row => (keys[row], TimeOf(row), _labels[row])));
    }

    /// <summary>Returns the median distance between the times of a series, in steps; null if no series has two.</summary>
    public double? MeasureSpacing()
    {
        double[] gaps =
        [
            .. ListSeries().Select(rows => rows.Select(row => _plan.Series!.ToSteps(TimeOf(row))).Distinct().Order().ToArray())
                .SelectMany(times => times.Zip(times.Skip(1), (before, after) => after - before)).Order(),
        ];
        return gaps is [] ? null : gaps[gaps.Length / 2];
    }

    /// <summary>Continues each series until one horizon after its last label.</summary>
    public void AddFuture()
    {
        SeriesPlan series = _plan.Series!;
        foreach (int[] rows in ListSeries().Where(rows => rows.Any(HasLabel)))
        {
            (double known, double end) = (rows.Where(HasLabel).Max(TimeOf), series.ToSteps(rows.Max(TimeOf)));
            string[] cells = [.. _written.Select(column => column == series.Key ? SeriesOf(rows[0]) : "")];
            foreach (double time in Enumerable.Range(1, series.Horizon).Select(step => series.Advance(known, step))
                .Where(time => series.ToSteps(time) > end + 0.5))
            {
                Add([.. _numbers.Select(column => column == series.Time ? time : double.NaN)], cells, label: null, problem: null);
            }
        }
    }

    /// <summary>Returns each row's scores, or why it has none. Two classes get both probabilities.</summary>
    public IEnumerable<(double[] Scores, string? Problem)> Predict(PlannedScorer scorer)
    {
        Dictionary<string, double[]> columns = _numbers.Index()
            .ToDictionary(column => column.Item, column => _values.ConvertAll(row => row[column.Index]).ToArray());
        (columns[_plan.Label.Column.Name], columns[Study.SeriesColumn]) = ([.. _labels], NumberSeries());
        var data = new SiteData(Count, columns)
        {
            Texts = _written.Index().DistinctBy(column => column.Item)
                .ToDictionary(column => column.Item, column => _cells.ConvertAll(row => row[column.Index]).ToArray()),
        };
        PlannedRows planned = PlannedRows.Compute(_plan, data);
        double[] values = scorer.Predict(planned);
        int outputs = _plan.Label.Outputs;
        for (int row = 0; row < Count; row++)
        {
            double[] scores =
                _plan.Label.Classes == 2 ? [1 - values[row], values[row]] : values[(row * outputs)..((row + 1) * outputs)];
            yield return (_problems[row] ?? FindLack(planned.History, row)) is { } problem ? ([], problem) : (scores, null);
        }
    }

    private bool HasLabel(int row) => !double.IsNaN(_labels[row]);

    /// <summary>Returns each series' rows that have a time.</summary>
    private int[][] ListSeries()
    {
        double[] keys = NumberSeries();
        return [.. Enumerable.Range(0, Count).Where(row => double.IsFinite(TimeOf(row)))
            .GroupBy(row => keys[row], (_, rows) => rows.ToArray())];
    }

    private double[] NumberSeries() => FreeText.NumberKeys(Enumerable.Range(0, Count).Select(SeriesOf));

    private string? FindLack(SeriesHistory? history, int row)
    {
        if (_plan.Series is not { Horizon: > 0 } series)
        {
            return null;
        }

        if (!double.IsFinite(history!.Times[row]))
        {
            return $"{series.Time} is missing";
        }

        if (history.OriginOf(row) > history.TrackOf(_plan.Label.Column.Name, row).End + 0.5)
        {
            return $"beyond the horizon: the last known {_plan.Label.Column.Name} "
                + $"is more than {series.Describe(series.Horizon)} earlier";
        }

        if (history.HasHistory(row))
        {
            return null;
        }

        string Back(int steps) => series.FormatTime(series.Advance(TimeOf(row), -steps));
        return $"too little history: the forecast needs {_plan.Label.Column.Name} "
            + $"from {Back(series.Horizon + series.Window - 1)} to {Back(series.Horizon)}";
    }
}
