using FedActors.Analyses.StatisticalMethods.Suppression;

namespace FedActors.Analyses.StatisticalMethods.Describe;

/// <summary>A site's statistics, and the rules that decide which statistics the site may disclose.</summary>
internal sealed class SiteFigures
{
    private readonly DescribePlan _plan;
    private readonly ISiteData _data;
    private readonly int[] _groupOf;
    private readonly long?[] _sizes;

    private SiteFigures(DescribePlan plan, ISiteData data)
    {
        (_plan, _data) = (plan, data);
        _groupOf = plan.By is null ? new int[data.Rows]
            : [.. data[plan.By.Name].ToArray().Select(level => double.IsNaN(level) ? plan.All - 1 : (int)level)];
        _sizes = Tabulate(1, _ => 0)[^1];
        People = TabulatePeople(1, _ => 0)?[^1];
        Sizes = [.. CellSuppression.OfLine(_sizes, data.CellMin, People)
            .Select((size, group) => IsRefused(group) ? null : IsChecked(group) ? size : _sizes[group])];
    }

    /// <summary>The number of rows in each group; null for a group whose size is withheld.</summary>
    public long?[] Sizes { get; }

    /// <summary>The people in each group; null if each row is a person.</summary>
    public long?[]? People { get; }

    public static SiteFigures Of(DescribePlan plan, ISiteData data) => data.Cached(plan, () => new SiteFigures(plan, data));

    /// <summary>Returns the number of values in a sorted array that are below a bound.</summary>
    public static int CountBelow(double[] sorted, double bound)
    {
        int low = 0;
        for (int high = sorted.Length; low < high;)
        {
            int middle = (low + high) >>> 1;
            (low, high) = sorted[middle] < bound ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    public long CountFar(int column, int group, double mean, double deviation) =>
        CountPeople(column, group, value => Math.Abs(value - mean) > deviation / 2);

    public static double Squares(double[] values, double mean) => values.Sum(value => (value - mean) * (value - mean));

    public bool HasRows(int group) => _sizes[group] > 0;

    /// <summary>
    /// Whether this site may be the only one with rows in the group. If so, the site sends final statistics, and no quartile
    /// search is needed.
    /// </summary>
    public bool IsOwn(int group) =>
        _plan.Study.Sites.Count == 1 || (!_data.CountsOverAllSites && group != _plan.All && _sizes[group] == _data.Rows);

    /// <summary>
    /// Whether the site may take part in the quartile search, which counts the values below arbitrary cut points. Without
    /// secure aggregation, such counts reveal individual rows.
    /// </summary>
    public bool AllowsSearch(int group) => !HasRows(group) || (!IsChecked(group) && !IsRefused(group));

    public bool AllowsMoments(int column, int group) => Figures(column, 1) is var figures
        && (figures.Counts[0][group] == 0
            || (figures.Counts[0][group] > 0 && figures.Values[group][ColumnFigures.Mean] is not null));

    /// <summary>Returns a numeric column's values for one group, in ascending order.</summary>
    public double[] Sorted(int column, int group) => _data.Cached((_plan, column), () =>
    {
        ReadOnlySpan<double> values = _data[_plan.Columns[column].Name];
        List<double>[] groups = [.. _sizes.Select(_ => new List<double>())];
        int[] order = [.. Enumerable.Range(0, values.Length)];
        double[] sorted = values.ToArray();
        Array.Sort(sorted, order);
        for (int i = sorted.Count(double.IsNaN); i < sorted.Length; i++)
        {
            groups[_groupOf[order[i]]].Add(sorted[i]);
        }

        return groups[..^1].Select(own => own.ToArray()).Append([.. sorted.SkipWhile(double.IsNaN)]).ToArray();
    })[group];

    /// <summary>Returns the statistics that the site may disclose.</summary>
    /// <param name="levels">The number of levels of the column, or 1 for a numeric column.</param>
    public ColumnFigures Figures(int column, int levels) => _data.Cached((_plan, column, levels), () =>
    {
        double[] values = _data[_plan.Columns[column].Name].ToArray();
        int LevelOf(int row) => double.IsNaN(values[row]) ? levels : levels == 1 ? 0 : (int)values[row];
        var own = new ColumnFigures(
            Tabulate(levels + 1, LevelOf),
            levels == 1 && _plan.Columns[column].Levels is null ? [.. _sizes.Select((_, group) => ValuesOf(column, group))] : [])
        {
            People = TabulatePeople(levels + 1, LevelOf),
        };
        ColumnFigures safe = own.Protect(CellSuppression.OfLine(_sizes, _data.CellMin, People), _data.CellMin);
        ColumnFigures For(int group) => IsChecked(group) ? safe : own;
        return new ColumnFigures(
            [.. own.Counts.Select(
                (row, level) => row.Select((_, group) => IsRefused(group) ? null : For(group).Counts[level][group]).ToArray())],
            [.. own.Values.Select(
                (_, group) => IsRefused(group) ? new double?[ColumnFigures.ValueCount] : For(group).Values[group])])
        {
            People = own.People,
        };
    });

    // Whether the site must apply the disclosure threshold itself. The seed node can see this site's statistics if they are
    // unmasked, or if this may be the only site with rows in the group.
    private bool IsChecked(int group) => _data.CellMin > 1 && (!_data.IsMasked || IsOwn(group));

    private bool IsRefused(int group) =>
        _plan.IsBySite && group != _plan.All && HasRows(group) && !_data.Permits(SitePermissions.FiguresBySite);

    private double?[] ValuesOf(int column, int group)
    {
        double[] sorted = Sorted(column, group);
        int cellMin = IsChecked(group) ? _data.CellMin : 1;
        double mean = sorted.Sum() / sorted.Length, deviation = Math.Sqrt(Squares(sorted, mean) / (sorted.Length - 1));
        long people = CountPeople(column, group, value => !double.IsNaN(value));
        int rowsMin = (int)Math.Min(_data.People.RowsMin(cellMin), cellMin + sorted.Length - people);
        bool hasMoments =
            people >= cellMin && !ColumnFigures.IsDominated(CountFar(column, group, mean, deviation), people, cellMin);
        return
        [
            hasMoments ? mean : null,
            hasMoments && sorted.Length > 1 ? deviation : null,
            .. Enumerable.Range(1, 3).Select(quartile => Quartiles.Of(sorted.Length, quartile, rowsMin, rank => sorted[rank])),
        ];
    }

    private long CountPeople(int column, int group, Func<double, bool> holds) => !_data.People.Repeat
        ? Sorted(column, group).Count(holds)
        : _data.People.Count(
            row => (group == _plan.All || _groupOf[row] == group) && holds(_data[_plan.Columns[column].Name][row]));

    /// <summary>The margins are counted separately, because a person can be in several cells.</summary>
    private long?[][]? TabulatePeople(int levels, Func<int, int> levelOf)
    {
        IEnumerable<long?[]> Lines(int count, Func<int, int> lineOf) => _data.People
            .CountByCell(count * _plan.Groups, row => (lineOf(row) * _plan.Groups) + _groupOf[row]).Chunk(_plan.Groups)
            .Zip(_data.People.CountByCell(count, lineOf), long?[] (cells, all) => [.. cells[..^1], all]);
        return _data.People.Repeat ? [.. Lines(levels, levelOf), .. Lines(1, _ => 0)] : null;
    }

    private long?[][] Tabulate(int levels, Func<int, int> levelOf)
    {
        long[][] counts = [.. Enumerable.Range(0, levels + 1).Select(_ => new long[_plan.Groups])];
        for (int row = 0; row < _groupOf.Length; row++)
        {
            counts[levelOf(row)][_groupOf[row]]++;
            counts[levels][_groupOf[row]]++;
        }

        return [.. counts.Select(row => row.Select((count, group) => (long?)(group == _plan.All ? row.Sum() : count)).ToArray())];
    }
}
