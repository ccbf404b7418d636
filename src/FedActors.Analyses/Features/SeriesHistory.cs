namespace FedActors.Analyses.Features;

/// <summary>Computes features from the past of each row's series. It reads nothing later than the row's origin.</summary>
internal sealed class SeriesHistory
{
    // The shares of a series' level and of the label's pooled size that are added before a logarithm.
    private const double LevelPadding = 0.05, SizePadding = 0.001;

    private readonly FeaturePlan _plan;
    private readonly SeriesPlan _series;
    private readonly ISiteData _rows;
    private readonly int[] _keys;
    private readonly Dictionary<string, Track[]> _tracks = [];

    public SeriesHistory(FeaturePlan plan, ISiteData rows)
    {
        (_plan, _series, _rows) = (plan, plan.Series!, rows);
        Times = Array.ConvertAll(rows[_series.Time].ToArray(), _series.ToSteps);
        People numbered = People.Of(rows[Study.SeriesColumn].ToArray());
        _keys = [.. Enumerable.Range(0, rows.Rows).Select(row => numbered[row])];
    }

    /// <summary>Each row's time in steps.</summary>
    public double[] Times { get; }

    /// <summary>Returns the number of a row's series.</summary>
    public int SeriesOf(int row) => _keys[row];

    /// <summary>Returns the known values of a column in a row's series.</summary>
    public Track TrackOf(string column, int row) => FindTracks(column)[_keys[row]];

    /// <summary>Whether the label is known for a whole window before the row's origin.</summary>
    public bool HasHistory(int row) =>
        double.IsFinite(Times[row]) && TrackOf(_plan.Label.Column.Name, row).Covers(OriginOf(row), _series.Window);

    public double OriginOf(int row) => Times[row] - _series.Horizon;

    /// <summary>Returns each row's level as a margin.</summary>
    public double[] ComputeLevels()
    {
        double[] levels = Compute(new PlannedFeature(FeatureKind.Mean, _plan.Label.Column.Name) { Length = _series.Window });
        return _plan.Label.IsNonNegative ? Array.ConvertAll(levels, level => Math.Log(Pad(level))) : levels;
    }

    public double[] Compute(PlannedFeature feature)
    {
        Track[] tracks = FindTracks(feature.Column);
        var values = new double[Times.Length];
        for (int row = 0; row < values.Length; row++)
        {
            (Track track, double origin) = (tracks[_keys[row]], OriginOf(row));
            values[row] = double.IsFinite(origin) ? Relate(feature, track, origin, Read(feature, track, origin)) : double.NaN;
        }

        return values;
    }

    private static double Read(PlannedFeature feature, Track track, double origin) => feature.Kind switch
    {
        FeatureKind.Past => track.Latest(origin - feature.Lag),
        FeatureKind.Mean => track.Mean(origin - feature.Lag, feature.Length),
        FeatureKind.Spread => track.Spread(origin - feature.Lag, feature.Length),
        _ => track.SeasonalMean(origin - feature.Lag, origin, feature.Season, feature.Length),
    };

    private double Relate(PlannedFeature feature, Track track, double origin, double value)
    {
        if (feature.Reference is FeatureReference.None or FeatureReference.Latest)
        {
            return feature.Reference == FeatureReference.None ? value : value - track.Latest(origin);
        }

        double level = track.Mean(origin, _series.Window);
        return feature.Reference == FeatureReference.LevelDifference
            ? value - level
            : Math.Log((Math.Max(0, value) / Pad(level)) + LevelPadding);
    }

    private double Pad(double level) => Math.Max(0, level) + (SizePadding * _plan.Label.Size);

    private Track[] FindTracks(string column)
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
