namespace FedActors.Reports.Sweeps;

/// <summary>One simulation of a policy.</summary>
/// <param name="Curve">The accuracy after each round, by virtual time.</param>
/// <param name="Wasted">The share of the sites' working time that went into updates that did not count.</param>
/// <param name="Failure">Why the run failed, or null.</param>
internal sealed record PolicyRun(
    ulong Seed, IReadOnlyList<(double Seconds, double Accuracy)> Curve, double Seconds, double? WorstSite, double Wasted, string? Failure)
{
    public double Accuracy => AccuracyAt(Seconds);

    public double AccuracyAt(double seconds) => Curve.LastOrDefault(point => point.Seconds <= seconds).Accuracy;

    /// <summary>Returns infinity if the run never reached the target.</summary>
    public double SecondsTo(double target) =>
        Curve.Where(point => point.Accuracy >= target).Select(point => point.Seconds).FirstOrDefault(double.PositiveInfinity);
}

/// <summary>A policy's settings, and its runs with several random seeds.</summary>
internal sealed record PolicyResult(string Name, IReadOnlyList<string> Settings, IReadOnlyList<PolicyRun> Runs)
{
    private const double TargetShare = 0.95;

    /// <summary>Returns the default target: a share of the best policy's final accuracy.</summary>
    public static double TargetOf(IEnumerable<PolicyResult> policies) =>
        Math.Round(TargetShare * policies.Max(policy => policy.Over(run => run.Accuracy).Median), 3);

    public (double Median, double Min, double Max) Over(Func<PolicyRun, double> value)
    {
        double[] sorted = [.. Runs.Select(value).Order()];
        return ((sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2, sorted[0], sorted[^1]);
    }
}
