using FedActors.Analyses.Numerics;

namespace FedActors.Reports.Sweeps;

/// <summary>
/// How a policy differs from the baseline within the same random seeds, by a paired t-test. The random seed sets the data, the
/// machines and the faults, which often move a score more than the policy does.
/// </summary>
/// <param name="Margin">Half the width of the mean's 95 % confidence interval. It is infinite with one random seed.</param>
/// <param name="Wins">The number of random seeds with which the policy is better.</param>
internal sealed record PairedDifference(string Policy, MetricGoal Measure, double Mean, double Margin, int Wins)
{
    public bool IsWithinChance => Math.Abs(Mean) <= Margin;

    public string Verdict => this switch
    {
        { Margin: double.PositiveInfinity } => "unknown with one random seed",
        { IsWithinChance: true } => "within chance",
        _ => Measure.IsBetter(Mean, than: 0) ? "better" : "worse",
    };

    /// <summary>Returns null if a run has no finite value.</summary>
    public static PairedDifference? Estimate(
        PolicyResult policy, PolicyResult baseline, MetricGoal measure, Func<PolicyRun, double> value)
    {
        double[] differences = [.. policy.Runs.Zip(baseline.Runs, (own, other) => value(own) - value(other))];
        if (!Array.TrueForAll(differences, double.IsFinite))
        {
            return null;
        }

        int count = differences.Length;
        double mean = differences.Average(), squares = differences.Sum(each => (each - mean) * (each - mean));
        double margin = count < 2
            ? double.PositiveInfinity
            : Distributions.Student95(count - 1) * Math.Sqrt(squares / (count - 1) / count);
        return new PairedDifference(policy.Name, measure, mean, margin, differences.Count(each => measure.IsBetter(each, 0)));
    }
}
