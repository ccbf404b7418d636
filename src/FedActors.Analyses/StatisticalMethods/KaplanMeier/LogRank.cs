using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>The sums for the log-rank test, which are additive over strata.</summary>
/// <param name="Expected">Each group's expected number of events if all groups had the same hazard.</param>
/// <param name="Covariance">The packed covariance matrix of observed minus expected events.</param>
internal sealed record LogRank(double[] Expected, double[] Covariance)
{
    public static LogRank Empty(int groups) => new(new double[groups], new double[SymmetricSystem.PackedLength(groups)]);

    /// <summary>Returns each interval that has events, with each group's rows at risk.</summary>
    public static IEnumerable<(int Interval, double Events, double[] AtRisk)> ListEventTimes(LifeTable[] groups)
    {
        double[] atRisk = [.. groups.Select(group => (double)group.First)];
        var cells = groups.SelectMany((table, group) => table.Intervals.Select(
            (interval, at) => (Interval: interval, Group: group, Events: table.Events[at], Leaving: table.Leaving(at))));
        foreach (var time in cells.GroupBy(cell => cell.Interval).OrderBy(time => time.Key))
        {
            if (time.Sum(cell => cell.Events) is > 0 and var events)
            {
                yield return (time.Key, events, [.. atRisk]);
            }

            foreach (var cell in time)
            {
                atRisk[cell.Group] -= cell.Leaving;
            }
        }
    }

    public void AddStratum(LifeTable[] groups)
    {
        foreach ((_, double events, double[] atRisk) in ListEventTimes(groups))
        {
            double all = atRisk.Sum(), spread = all > 1 ? events * (all - events) / (all - 1) : 0;
            for (int row = 0; row < atRisk.Length; row++)
            {
                Expected[row] += events * atRisk[row] / all;
                for (int column = 0; column <= row && atRisk[row] > 0; column++)
                {
                    Covariance[SymmetricSystem.At(row, column)] +=
                        spread * atRisk[row] / all * ((row == column ? 1 : 0) - (atRisk[column] / all));
                }
            }
        }
    }

    /// <returns>
    /// The test statistic and degrees of freedom. The latter is 0 if no two groups are at risk at any event time.
    /// </returns>
    public (double ChiSquared, int DegreesOfFreedom) Test(IEnumerable<long> observed)
    {
        double[] excess = [.. observed.Zip(Expected, (events, expected) => events - expected)];
        var system = new SymmetricSystem(Covariance, excess.Length, tolerance: 1e-9);
        return (PackedMatrix.Dot(system.Solve(excess), excess), system.IsDropped.Count(isDropped => !isDropped));
    }
}
