namespace FedActors.Reports.PrivacyPlans;

/// <summary>The privacy budget spent after a round.</summary>
/// <param name="Round">The round, counted from 1.</param>
/// <param name="Epsilon">Epsilon at the plan's delta.</param>
internal sealed record EpsilonPoint(int Round, double Epsilon)
{
    // The number of points on the epsilon curve: enough to look smooth, but limited because each point requires a privacy
    // accountant computation.
    private const int CurvePoints = 24;

    /// <summary>Returns the rounds to highlight: the first, and 10 %, 50 % and 100 % of the run.</summary>
    /// <param name="rounds">The total number of rounds, at least 1.</param>
    internal static IReadOnlyList<int> Milestones(int rounds) => [.. new[] { 1, rounds / 10, rounds / 2, rounds }.Where(round => round >= 1).Distinct().Order()];

    /// <summary>Returns the rounds at which the curve is computed, including the milestones.</summary>
    internal static IEnumerable<int> Stops(int rounds) =>
        Enumerable.Range(1, CurvePoints).Select(i => (int)Math.Max(1, (long)rounds * i / CurvePoints)).Concat(Milestones(rounds)).Distinct().Order();
}
