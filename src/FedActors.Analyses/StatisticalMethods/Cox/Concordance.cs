using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Cox;

/// <summary>
/// Harrell's concordance index, computed from pairs of rows in the same stratum, with the infinitesimal jackknife standard
/// error that R uses.
/// </summary>
/// <param name="ErrorMax">An upper bound on the error caused by binning, or null if no risk scores were binned.</param>
internal sealed record Concordance(double Value, double StandardError, double? ErrorMax = null)
{
    public const int SumCount = 5;

    /// <summary>Returns the concordance sums, which are additive across strata and sites.</summary>
    /// <param name="rows">
    /// The rows, each with the index of its event time and the number of identical rows that it represents.
    /// </param>
    public static double[] Sum(RiskSets sets, IEnumerable<(int Time, double Event, double Risk, double Weight)> rows)
    {
        var sums = new double[SumCount];
        foreach (var stratum in rows.GroupBy(row => sets.Strata[row.Time]))
        {
            double[] weights = [.. stratum.Select(row => row.Weight)];
            var pairs = PairCounts.Of([.. stratum.Select(row => (double)row.Time)], [.. stratum.Select(row => row.Event)],
                [.. stratum.Select(row => row.Risk)], weights);
            foreach ((double weight, double concordant, double all) in weights.Zip(pairs.Concordant, pairs.Comparable))
            {
                ReadOnlySpan<double> own = [concordant, all, concordant * concordant, concordant * all, all * all];
                System.Numerics.Tensors.TensorPrimitives.MultiplyAdd(own, weight, sums, sums);
            }
        }

        return sums;
    }

    /// <summary>Computes the concordance from the sums, or returns null if no pair is comparable.</summary>
    public static Concordance? Of(double[] sums) => sums[1] == 0 || sums[0] / sums[1] is not (var value and >= 0) ? null
        : new(value, 2 * Math.Sqrt(Math.Max(0, sums[2] - (2 * value * sums[3]) + (value * value * sums[4]))) / sums[1]);
}
