namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>Records the rows of a forecast's only block while they are predicted.</summary>
internal sealed class ForecastTracer
{
    private static readonly double[] UsualCoverages = [0.8, 0.95];

    private readonly PlanFeatures _features;
    private readonly InputBlock _block;
    private readonly double[] _times, _keys;

    // The name of each series, and the time of its last label.
    private readonly Dictionary<double, (string? Name, double? End)> _series;

    /// <param name="coverages">Empty for the usual intervals, if the model has any.</param>
    public ForecastTracer(PlanFeatures features, InputBlock block, IReadOnlyList<double> coverages)
    {
        (_features, _block, _times, _keys) = (features, block, features.ReadTimes(block), features.NumberSeries(block));
        _series = Enumerable.Range(0, block.Count).GroupBy(row => _keys[row]).ToDictionary(rows => rows.Key, rows => (
            features.Forecast!.Key is null ? null : string.Join(", ", features.ReadKey(block, rows.First())),
            rows.Where(row => double.IsFinite(block.Truths[row] + _times[row])).Max(row => (double?)_times[row])));
        IEnumerable<double> shown = coverages is [] && features.HasIntervals ? UsualCoverages : coverages;
        Trace = new ForecastTrace(features.Forecast!, features.Schema.Label.Name, [.. shown.OrderDescending()]);
    }

    public ForecastTrace Trace { get; }

    public void Record(int row, string timeText, Prediction answer)
    {
        (string? name, double? end) = _series[_keys[row]];
        bool isHistory = _times[row] <= end;
        Trace.Points.Add(new SeriesPoint(name, _times[row], timeText, _block.Truths[row], answer)
        {
            IsHistory = isHistory, Bands = isHistory || answer.Problem is not null ? [] : FindBands(row, answer.Scores[0]),
        });
    }

    private (double Lower, double Upper)[] FindBands(int row, double prediction)
    {
        (double Lower, double Upper)[] bands =
            [.. Trace.Coverages.Select(coverage => _features.FindInterval(_block, row, prediction, coverage))];
        return bands.All(band => double.IsFinite(band.Upper - band.Lower)) ? bands : [];
    }
}
