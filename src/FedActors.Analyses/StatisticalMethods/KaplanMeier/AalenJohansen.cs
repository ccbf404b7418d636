using FedActors.Analyses.StatisticalMethods.Suppression;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>
/// One group's cumulative incidence of each cause. For independent rows, the variance is the delta method's, which equals R's
/// infinitesimal jackknife. A time is published for all causes or for none, because each incidence also depends on the other
/// causes' events.
/// </summary>
internal sealed class AalenJohansen
{
    private readonly (IncidencePoint Point, long EventsSoFar)[][] _causes;
    private readonly SpacedCounts[] _published;
    private readonly double[] _times;
    private readonly int _last;

    public AalenJohansen(CurvePlan plan, CurveState state, int group)
    {
        (LifeTable table, CurveLimits limits) = (state.Tables![group], state.LimitsOf(group, plan.Frame.Study));
        _times = [.. table.Intervals.Select(interval => state.Query.Grid!.TimeOf(interval))];
        _causes = [.. table.ByCause!.Select((_, cause) => Estimate(state, group, cause, plan.IsLogLog).ToArray())];
        _published = [.. _causes.Select(_ => new SpacedCounts(limits.EventsMin))];
        _last = -1;
        for (long atRisk = table.Rows; atRisk >= limits.AtRiskMin;)
        {
            atRisk -= table.Leaving(++_last);
        }
    }

    /// <summary>The last time at which enough rows are at risk.</summary>
    public double End => _last < 0 ? 0 : _times[_last];

    /// <summary>Returns each cause's estimate, or null if it is withheld or follow-up has ended.</summary>
    public IncidencePoint[]? At(double time)
    {
        int found = Array.BinarySearch(_times, time), at = found < 0 ? ~found - 1 : found;
        return at < 0 ? [.. _causes.Select(_ => new IncidencePoint(time, 0, 0, 0, 0))]
            : time <= End && _published.Zip(_causes).All(cause => cause.First.Allows(cause.Second[at].EventsSoFar))
                && _published.Zip(_causes).All(cause => cause.First.Admit(cause.Second[at].EventsSoFar))
            ? [.. _causes.Select(cause => cause[at].Point with { Time = time })] : null;
    }

    /// <summary>Returns the estimates at the times with events that may be published, and at the end.</summary>
    public IncidencePoint[][] Steps() => [.. Enumerable.Range(0, _last + 1)
        .Where(at => at == _last || _causes.Any(cause => cause[at].EventsSoFar > (at == 0 ? 0 : cause[at - 1].EventsSoFar)))
        .Select(at => At(_times[at])).OfType<IncidencePoint[]>()];

    private static IncidencePoint CreatePoint(double time, double incidence, double? error, bool isLogLog)
    {
        if (error is null)
        {
            return new(time, incidence, null, null, null);
        }

        SurvivalPoint limits = ProductLimit.WithInterval(new(0, incidence, null, null), error.Value / incidence, isLogLog);
        return new(time, incidence, error, limits.Lower ?? 0, limits.Upper ?? 0);
    }

    private IEnumerable<(IncidencePoint, long)> Estimate(CurveState state, int group, int cause, bool isLogLog)
    {
        LifeTable table = state.Tables![group];

        // The variance at an incidence F is squares * F^2 - 2 * linear * F + constant.
        (double survival, double incidence, double squares, double linear, double constant) = (1, 0, 0, 0, 0);
        (double atRisk, long eventsSoFar) = (table.Rows, 0);
        foreach ((int at, long own) in table.ByCause![cause].Index())
        {
            double all = table.Events[at], step = survival * own / atRisk;
            double greenwood = all < atRisk ? all / (atRisk * (atRisk - all)) : 0;
            incidence += step;
            (squares, linear) = (squares + greenwood, linear + (incidence * greenwood) + (step / atRisk));
            constant += (incidence * incidence * greenwood)
                + (step * ((survival * (atRisk - own) / atRisk) + (2 * incidence)) / atRisk);
            double? error = state.Errors.Kind == CurveErrorKind.Plain
                ? Math.Sqrt(Math.Max(0, (incidence * ((squares * incidence) - (2 * linear))) + constant))
                : state.Errors.FindClustered(group, (cause * _times.Length) + at);
            yield return (CreatePoint(_times[at], incidence, error, isLogLog), eventsSoFar += own);
            (survival, atRisk) = (survival * (atRisk - all) / atRisk, atRisk - table.Leaving(at));
        }
    }
}
