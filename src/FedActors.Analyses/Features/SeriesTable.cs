using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Features;

/// <summary>A table's rows as series. It keeps what it has sorted and smoothed, whatever origins are asked for.</summary>
internal sealed class SeriesTable
{
    private readonly FeaturePlan _plan;
    private readonly ISiteData _rows;
    private readonly int[] _keys;
    private readonly Dictionary<string, Track[]> _tracks = [];
    private readonly Dictionary<string, SmoothedSeries[]> _smoothed = [];

    public SeriesTable(FeaturePlan plan, ISiteData rows)
    {
        (_plan, _rows) = (plan, rows);
        Times = Array.ConvertAll(rows[plan.Series!.Time].ToArray(), plan.Series.ToSteps);
        People numbered = People.Of(rows[Study.SeriesColumn].ToArray());
        _keys = [.. Enumerable.Range(0, rows.Rows).Select(row => numbered[row])];
    }

    /// <summary>Each row's time in steps.</summary>
    public double[] Times { get; }

    /// <summary>Returns the number of a row's series.</summary>
    public int SeriesOf(int row) => _keys[row];

    public double ReadCell(string column, int row) => _rows[column][row];

    /// <summary>Returns a column's smoothing in each series.</summary>
    public SmoothedSeries[] Smooth(string column)
    {
        if (_smoothed.TryGetValue(column, out SmoothedSeries[]? known))
        {
            return known;
        }

        SmoothingRules rules = _plan.FindSmoothing(column);
        return _smoothed[column] = Array.ConvertAll(FindTracks(column), track => track.Smooth(rules, _plan.Series!.Horizon));
    }

    /// <summary>Returns the known values of a column in each series.</summary>
    public Track[] FindTracks(string column)
    {
        if (_tracks.TryGetValue(column, out Track[]? known))
        {
            return known;
        }

        double[] values = _rows[column].ToArray();
        StudyColumn source = _plan.Inputs.Append(_plan.Label.Column).First(each => each.Name == column);
        bool hasLevels = source.Levels is not null;

        // Series are numbered in order of appearance, as the groups are.
        return _tracks[column] =
        [
            .. Enumerable.Range(0, values.Length).GroupBy(row => _keys[row])
                .Select(rows => new Track(rows.Select(row => (Times[row], values[row])), hasLevels)),
        ];
    }
}
