using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Suppression;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>
/// One group's Kaplan-Meier estimate, and the part of it that may be published. Each step of the curve discloses a number of
/// events, so the number of events between any two published values must reach the disclosure threshold. If two values are too
/// close, the one that is requested first is published.
/// </summary>
internal sealed class ProductLimit
{
    private readonly List<SurvivalPoint> _points = [];
    private readonly List<long> _eventsSoFar = [];
    private readonly SpacedCounts _events, _departures;
    private readonly int _atRiskMin;
    private readonly long _rows;

    public ProductLimit(CurvePlan plan, CurveState state, int group)
    {
        (LifeTable table, CurveLimits limits) = (state.Tables![group], state.LimitsOf(group, plan.Frame.Study));
        (_events, _departures) = (new SpacedCounts(limits.EventsMin), new SpacedCounts(limits.AtRiskMin));
        (_atRiskMin, _rows) = (limits.AtRiskMin, table.Rows);
        (double survival, double greenwood, long atRisk) = (1, 0, table.First);
        foreach ((int at, (int interval, long events)) in table.Intervals.Zip(table.Events).Index())
        {
            survival *= events == 0 ? 1 : (double)(atRisk - events) / atRisk;
            greenwood += events == 0 ? 0 : events / ((double)atRisk * (atRisk - events));
            var point = new SurvivalPoint(state.Query.Grid!.TimeOf(interval), survival, atRisk, events);
            double? error = state.Errors.Kind == CurveErrorKind.Plain
                ? Math.Sqrt(greenwood) : state.Errors.FindClustered(group, at) / survival;
            _points.Add(error is null ? point : WithInterval(point, error.Value, plan.IsLogLog));
            _eventsSoFar.Add(_eventsSoFar.LastOrDefault() + events);
            atRisk -= table.Leaving(at);
        }
    }

    /// <summary>
    /// The median and its confidence limits. Each is null if the corresponding curve stays above 0.5 while enough rows are at
    /// risk.
    /// </summary>
    public Interval? Median => MedianOf(point => point.Survival) is { } median
        ? new Interval(median, MedianOf(point => point.Lower), MedianOf(point => point.Upper)) : null;

    /// <summary>
    /// The lower confidence limit of the median survival time. The limit may be defined even if the median is not.
    /// </summary>
    public double? MedianLower => MedianOf(point => point.Lower);

    private int Last => _points.FindLastIndex(point => point.AtRisk >= _atRiskMin);

    /// <summary>Whether follow-up reaches the time, or all rows have had the event before it.</summary>
    public bool Covers(double time) => time <= _points[^1].Time || _points[^1].Survival == 0;

    public long? AtRisk(double time) => (_points.Find(point => point.Time >= time)?.AtRisk ?? 0) is var rows
        && !Threshold.IsFew(rows, _atRiskMin) && _departures.Admit(_rows - rows) ? rows : null;

    /// <summary>Returns the survival estimate at the given time, or null if the estimate is withheld.</summary>
    public SurvivalPoint? At(double time) => _points.FindLastIndex(point => point.Time <= time) is var at && at < 0
        ? new SurvivalPoint(time, 1, null, null) { StandardError = 0, Lower = 1, Upper = 1 }
        : at <= Last && Covers(time) && _events.Admit(_eventsSoFar[at]) ? _points[at] : null;

    /// <summary>
    /// Returns the points that may be published. Without a disclosure threshold, returns all points with their counts.
    /// </summary>
    public List<SurvivalPoint> Curve()
    {
        int last = Last;
        bool hasEnd = last >= 0 && _events.Admit(_eventsSoFar[last]);
        return _atRiskMin <= 1 ? _points : [.. _points
            .Where((point, at) => at == last ? hasEnd : at < last && point.Events > 0 && _events.Admit(_eventsSoFar[at]))
            .Select(point => point with { AtRisk = null, Events = null })];
    }

    /// <param name="error">The standard error of the log survival probability.</param>
    public static SurvivalPoint WithInterval(SurvivalPoint point, double error, bool isLogLog)
    {
        double survival = point.Survival, reach = Distributions.Normal95 * error;
        double Limit(int sign) =>
            error == 0 ? survival : isLogLog ? Math.Pow(survival, Math.Exp(sign * reach / Math.Log(survival)))
            : Math.Min(1, survival * Math.Exp(sign * reach));
        return survival == 0 ? point : point with { StandardError = survival * error, Lower = Limit(-1), Upper = Limit(1) };
    }

    // As in R, if the curve equals 0.5 over an interval, the median is the midpoint of that interval.
    private double? MedianOf(Func<SurvivalPoint, double?> curve)
    {
        const double Tolerance = 1.4901161193847656e-8;
        List<SurvivalPoint> below =
            [.. _points.Take(Last + 1).Where(point => point.AtRisk >= _atRiskMin && curve(point) < 0.5 + Tolerance)];
        return below is not [var first, ..] ? null
            : curve(first) > 0.5 - Tolerance && below.Find(point => curve(point) < curve(first)) is { } next
            ? (first.Time + next.Time) / 2
            : first.Time;
    }
}
