using System.Numerics;

namespace FedActors.Core.Metrics;

/// <summary>The area under the ROC curve (AUC), as the Mann-Whitney statistic.</summary>
internal static class RocArea
{
    /// <summary>
    /// Returns the probability that a case scores higher than another row, or null if a class is absent. Both spans count rows in
    /// the same bins of ascending scores. Two rows in one bin are a tie, which counts as a half.
    /// </summary>
    public static double? Compute<T>(ReadOnlySpan<T> cases, ReadOnlySpan<T> others)
        where T : INumber<T>
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(others.Length, cases.Length);
        double wins = 0, caseCount = 0, othersBelow = 0;
        for (int bin = 0; bin < cases.Length; bin++)
        {
            double casesInBin = double.CreateChecked(cases[bin]), othersInBin = double.CreateChecked(others[bin]);
            wins += casesInBin * (othersBelow + (othersInBin / 2));
            caseCount += casesInBin;
            othersBelow += othersInBin;
        }

        // The order of the divisions decides the last digit, and so the digest of an analysis's result.
        return caseCount == 0 || othersBelow == 0 ? null : wins / caseCount / othersBelow;
    }

    /// <summary>The same for single scores.</summary>
    public static double? ComputeFromScores(IEnumerable<double> cases, IEnumerable<double> others)
    {
        Dictionary<double, int> caseCounts = cases.CountBy(score => score).ToDictionary();
        Dictionary<double, int> otherCounts = others.CountBy(score => score).ToDictionary();
        double[] scores = [.. caseCounts.Keys.Union(otherCounts.Keys).Order()];
        return Compute<int>(
            [.. scores.Select(score => caseCounts.GetValueOrDefault(score))],
            [.. scores.Select(score => otherCounts.GetValueOrDefault(score))]);
    }
}
