using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>
/// The infinitesimal jackknife of one curve, as in R's <c>survfit</c> with <c>cluster</c>. A person's influence is the derivative
/// of the estimate by the weight of all their rows, and the variance is the sum of the squared influences.
/// </summary>
internal static class CurveJackknife
{
    /// <summary>
    /// Returns a site's part of the variance of each cause's incidence, cause by cause, for each interval of the table. With one
    /// cause, that is also the variance of survival.
    /// </summary>
    /// <param name="table">The curve's counts over all sites.</param>
    /// <param name="people">The person behind each of the rows.</param>
    public static double[] SumSquares(LifeTable table, CurveRow[] rows, People people)
    {
        long[][] causes = table.ByCause ?? [table.Events];
        ILookup<int, int> entering = Enumerable.Range(0, rows.Length).ToLookup(row => rows[row].Entry);
        ILookup<int, int> leaving = Enumerable.Range(0, rows.Length).ToLookup(row => rows[row].Exit);
        double[] ownAtRisk = new double[people.All], onSurvival = new double[people.All];
        double[][] onIncidence = [.. causes.Select(_ => new double[people.All])];
        var squares = new double[causes.Length * table.Intervals.Length];
        (double survival, double atRisk) = (1, table.First);

        Count(entering[-1], 1);
        foreach ((int at, int interval) in table.Intervals.Index())
        {
            if (table.Events[at] > 0)
            {
                Step(at, interval);
            }

            for (int cause = 0; cause < causes.Length; cause++)
            {
                int cell = (cause * table.Intervals.Length) + at;
                bool isUnchanged = at > 0 && causes[cause][at] == 0;
                squares[cell] = isUnchanged ? squares[cell - 1] : PackedMatrix.Dot(onIncidence[cause], onIncidence[cause]);
            }

            Count(entering[interval], 1);
            Count(leaving[interval], -1);
            atRisk -= table.Leaving(at);
        }

        return squares;

        void Count(IEnumerable<int> changed, int change)
        {
            foreach (int row in changed)
            {
                ownAtRisk[people[row]] += change;
            }
        }

        // An incidence grows by survival * hazard. A hazard's influence is (own events - own rows at risk * hazard) / atRisk.
        void Step(int at, int interval)
        {
            double ofOneRow = survival / atRisk, hazard = table.Events[at] / atRisk;
            for (int person = 0; person < people.All; person++)
            {
                double carried = onSurvival[person] - (ownAtRisk[person] * ofOneRow);
                onSurvival[person] -= carried * hazard;
                for (int cause = 0; cause < causes.Length; cause++)
                {
                    onIncidence[cause][person] += carried * causes[cause][at] / atRisk;
                }
            }

            foreach (int row in leaving[interval].Where(row => rows[row].Cause >= 0))
            {
                onIncidence[rows[row].Cause][people[row]] += ofOneRow;
                onSurvival[people[row]] -= ofOneRow;
            }

            survival *= 1 - hazard;
        }
    }
}
