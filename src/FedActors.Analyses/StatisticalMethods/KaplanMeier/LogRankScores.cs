using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>
/// Each row's part of the observed minus expected events in one stratum. Summed by person, they give the variance of the robust
/// log-rank test, which is the robust score test of R's <c>coxph</c> with Breslow's ties.
/// </summary>
internal sealed class LogRankScores
{
    // The first element stands for the time before all events.
    private readonly List<int> _intervals = [int.MinValue];
    private readonly List<double> _hazardSoFar = [0];
    private readonly List<double[]> _shares = [[]], _expectedSoFar;

    public LogRankScores(LifeTable[] groups)
    {
        _expectedSoFar = [new double[groups.Length]];
        foreach ((int interval, double events, double[] atRisk) in LogRank.ListEventTimes(groups))
        {
            double all = atRisk.Sum(), hazard = events / all;
            _intervals.Add(interval);
            _shares.Add(Array.ConvertAll(atRisk, rows => rows / all));
            _hazardSoFar.Add(_hazardSoFar[^1] + hazard);
            _expectedSoFar.Add(PackedMatrix.Add(_expectedSoFar[^1], hazard, _shares[^1]));
        }
    }

    /// <summary>Adds a row's score for each group to its person's scores.</summary>
    public void Add(CurveRow row, int group, Span<double> scores)
    {
        (int entry, int exit) = (FindLast(row.Entry), FindLast(row.Exit));
        for (int other = 0; other < scores.Length; other++)
        {
            double own = other == group ? 1 : 0;
            double observed = row.Cause < 0 ? 0 : own - _shares[exit][other];
            double expected = (own * (_hazardSoFar[exit] - _hazardSoFar[entry]))
                - (_expectedSoFar[exit][other] - _expectedSoFar[entry][other]);
            scores[other] += observed - expected;
        }
    }

    private int FindLast(int interval) => _intervals.BinarySearch(interval) is var found && found < 0 ? ~found - 1 : found;
}
