namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>The people behind the rows of one curve, or of all curves together.</summary>
/// <param name="Overlaps">The number of rows that are at risk together with an earlier row of the same person.</param>
internal sealed record CurvePeople(long All, long Censored, long WithEvent, long Overlaps)
{
    public const int Length = 4;

    /// <summary>Returns a site's counts for each curve.</summary>
    public static IEnumerable<long> Count(People people, CurveRow[] rows, int curves, Func<int, int> curveOf)
    {
        long[] all = people.CountByCell(curves, curveOf), overlaps = new long[curves];
        long[] byEnd = people.CountByCell(2 * curves, row => (2 * curveOf(row)) + (rows[row].Cause < 0 ? 0 : 1));
        var atRiskUntil = new Dictionary<(int Curve, int Person), int>();
        foreach ((int at, CurveRow row) in rows.Index().Where(each => each.Item.Entry < each.Item.Exit)
            .OrderBy(each => each.Item.Entry))
        {
            int until = atRiskUntil.GetValueOrDefault((curveOf(at), people[at]), -1);
            overlaps[curveOf(at)] += row.Entry < until ? 1 : 0;
            atRiskUntil[(curveOf(at), people[at])] = Math.Max(until, row.Exit);
        }

        return all.SelectMany((count, curve) => new[] { count, byEnd[2 * curve], byEnd[(2 * curve) + 1], overlaps[curve] });
    }

    public static CurvePeople Read(long[] counts) => new(counts[0], counts[1], counts[2], counts[3]);
}

/// <summary>A row that is at risk after the interval <c>Entry</c>, up to the interval <c>Exit</c>.</summary>
/// <param name="Cause">The cause of the row's event, or -1 if it is censored.</param>
internal readonly record struct CurveRow(int Entry, int Exit, int Cause);

/// <summary>The numbers of a curve's events, and of its rows at risk, that are certain to belong to enough people.</summary>
internal readonly record struct CurveLimits(int EventsMin, int AtRiskMin);
