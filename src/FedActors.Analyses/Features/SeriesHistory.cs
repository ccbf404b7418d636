using FedActors.Analyses.Smoothing;

namespace FedActors.Analyses.Features;

/// <summary>Computes features from the past of each row's series. It reads nothing later than the row's origin.</summary>
internal sealed class SeriesHistory
{
    // The shares of a series' level and of the label's pooled size that are added before a logarithm.
    private const double LevelPadding = 0.05, SizePadding = 0.001;

    // A constant series has no error to divide by.
    private const double SteadinessMax = 100;

    private readonly FeaturePlan _plan;
    private readonly SeriesPlan _series;
    private readonly SeriesTable _table;
    private readonly Track[] _labels;
    private readonly double[] _origins;

    /// <param name="drawn">
    /// The steps from which each row's own is drawn, for training and scoring. With null, the origin is the series' last label,
    /// or a horizon earlier for a row before that label.
    /// </param>
    /// <param name="rows">The rows that get an origin; null for all.</param>
    public SeriesHistory(FeaturePlan plan, SeriesTable table, StepRange? drawn = null, int[]? rows = null)
    {
        (_plan, _series, _table) = (plan, plan.Series!, table);
        _labels = _series.Horizon > 0 ? table.FindTracks(plan.Label.Column.Name) : [];
        _origins = Array.ConvertAll(Times, _ => double.NaN);
        foreach (int row in rows ?? Enumerable.Range(0, Times.Length))
        {
            _origins[row] = Times[row] - CountSteps(row, drawn);
        }
    }

    /// <inheritdoc cref="SeriesTable.Times"/>
    public double[] Times => _table.Times;

    /// <summary>One for each row; null unless the plan smooths its label.</summary>
    public SimpleForecast[]? SimpleForecasts => _plan.Smoothing is null ? null : field ??= ComputeSimpleForecasts();

    /// <inheritdoc cref="SeriesTable.SeriesOf"/>
    public int SeriesOf(int row) => _table.SeriesOf(row);

    /// <summary>Returns the known values of a column in a row's series.</summary>
    public Track TrackOf(string column, int row) => _table.FindTracks(column)[SeriesOf(row)];

    /// <summary>Returns the outlying labels of a row's series.</summary>
    public Outlier[] FindOutliers(int row) => _table.Smooth(_plan.Label.Column.Name)[SeriesOf(row)].FindOutliers();

    /// <summary>Whether the label is known for <see cref="CountNeeded"/> steps up to the row's origin.</summary>
    public bool HasHistory(int row) =>
        double.IsFinite(OriginOf(row)) && _labels[SeriesOf(row)].Covers(OriginOf(row), _series.Window, _plan.StartsAtOrigin)
        && _labels[SeriesOf(row)].CountUntil(OriginOf(row) - CountNeeded(row) + 1.5) > 0;

    /// <summary>The shared model needs a window, and is not trusted farther ahead than the series is long.</summary>
    public int CountNeeded(int row) =>
        _plan.Smoothing is null ? _series.Window : Math.Max(_series.Window, (int)Math.Round(StepOf(row)));

    public double OriginOf(int row) => _origins[row];

    public double StepOf(int row) => Times[row] - _origins[row];

    /// <summary>Returns each row's level as a margin.</summary>
    public double[] ComputeLevels()
    {
        double[] levels = Compute(new PlannedFeature(FeatureKind.Mean, _plan.Label.Column.Name) { Length = _series.Window });
        return _plan.Label.IsNonNegative ? Array.ConvertAll(levels, level => Math.Log(Pad(level))) : levels;
    }

    public double[] Compute(PlannedFeature feature)
    {
        Track[] tracks = _table.FindTracks(feature.Column);
        var values = new double[Times.Length];
        for (int row = 0; row < values.Length; row++)
        {
            Track track = tracks[SeriesOf(row)];
            values[row] = double.IsFinite(OriginOf(row)) ? Relate(feature, track, row, Read(feature, track, row)) : double.NaN;
        }

        return values;
    }

    private double CountSteps(int row, StepRange? drawn)
    {
        if (!_plan.StartsAtOrigin)
        {
            return _series.Horizon;
        }

        (Track labels, double time) = (_labels[SeriesOf(row)], Times[row]);
        if (drawn is not { } range)
        {
            return time > labels.End ? Math.Min(_series.Horizon, time - labels.End) : _series.Horizon;
        }

        // The first label tells series apart in any order of the rows.
        double age = time - labels.Start + 1, offset = 1000 * Math.Sin((float)labels.Latest(labels.Start));
        return range.Draw(time, offset, Math.Min(age - _series.Window, age / 2));
    }

    private SimpleForecast[] ComputeSimpleForecasts()
    {
        SmoothedSeries[] smoothed = _table.Smooth(_plan.Label.Column.Name);
        var forecasts = new SimpleForecast[Times.Length];
        foreach (int row in Enumerable.Range(0, Times.Length).Where(row => double.IsFinite(OriginOf(row))))
        {
            (Track labels, double origin) = (_labels[SeriesOf(row)], OriginOf(row));
            (double value, double error) = smoothed[SeriesOf(row)].Forecast(labels.CountUntil(origin), Times[row]);
            double repeated = labels.RepeatSeason(Times[row], origin, _series.MainCycle);
            forecasts[row] = new(value, labels.Latest(origin), repeated, error, error > 0 && HasHistory(row) ? error : 0)
            {
                IsAmount = smoothed[SeriesOf(row)].IsAmount(labels.CountUntil(origin)),
            };
        }

        return forecasts;
    }

    private double Read(PlannedFeature feature, Track track, int row)
    {
        double origin = OriginOf(row), end = origin - feature.Lag;
        Cycle season = _series.CreateCycle(feature.Season);
        return feature.Kind switch
        {
            FeatureKind.Past => track.Latest(end),
            FeatureKind.Mean => track.Mean(end, feature.Length),
            FeatureKind.Spread => track.Spread(end, feature.Length),
            FeatureKind.Step => Math.Log(StepOf(row)),
            FeatureKind.Steadiness => Math.Log(1 + MeasureSteadiness(row)),
            FeatureKind.LastError => MeasureLastError(feature.Column, track, row),
            FeatureKind.Departure or FeatureKind.ProportionalDeparture => MeasureDeparture(feature, track, row),
            _ when _plan.StartsAtOrigin =>
                track.SeasonalMean(season.StepBack(Times[row], origin), origin, season, feature.Length),
            _ => track.SeasonalMean(end, origin, season, feature.Length),
        };
    }

    private double MeasureSteadiness(int row) =>
        SimpleForecasts![row] is { Unit: > 0 } simple ? Math.Clamp(simple.Smoothed / simple.Unit, 0, SteadinessMax) : 0;

    private double MeasureLastError(string column, Track track, int row)
    {
        int known = track.CountUntil(OriginOf(row));
        if (known == 0)
        {
            return double.NaN;
        }

        (double expected, double error) = _table.Smooth(column)[SeriesOf(row)].Forecast(known - 1, track.GetTime(known - 1));
        return SimpleForecast.Scale(track.Latest(OriginOf(row)) - expected, error) / StepOf(row);
    }

    private double MeasureDeparture(PlannedFeature feature, Track track, int row)
    {
        SmoothedSeries smoothed = _table.Smooth(feature.Column)[SeriesOf(row)];
        (double expected, double error) = smoothed.Forecast(track.CountUntil(OriginOf(row)), Times[row]);
        double departure = _table.ReadCell(feature.Column, row) - expected;
        return feature.Kind == FeatureKind.Departure
            ? SimpleForecast.Scale(departure, error)
            : departure * MeasureSteadiness(row);
    }

    private double Relate(PlannedFeature feature, Track track, int row, double value)
    {
        if (feature.Reference == FeatureReference.Smoothing)
        {
            return SimpleForecasts![row].ToCorrection(value);
        }

        double origin = OriginOf(row);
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
}
