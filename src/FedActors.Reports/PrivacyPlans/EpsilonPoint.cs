namespace FedActors.Reports.PrivacyPlans;

/// <summary>What has been spent after a round.</summary>
/// <param name="Round">1 or more.</param>
/// <param name="Epsilon">At the plan's delta.</param>
internal sealed record EpsilonPoint(int Round, double Epsilon)
{
    // A curve of so many points looks smooth; each costs an accounting.
    private const int CurvePoints = 24;

    /// <summary>The rounds after which people want to know: 1, a tenth, a half, all.</summary>
    /// <param name="rounds">All of them, 1 or more.</param>
    internal static IReadOnlyList<int> Milestones(int rounds) => [.. new[] { 1, rounds / 10, rounds / 2, rounds }.Where(round => round >= 1).Distinct().Order()];

    /// <summary>The rounds of a curve, milestones included.</summary>
    internal static IEnumerable<int> Stops(int rounds) =>
        Enumerable.Range(1, CurvePoints).Select(i => (int)Math.Max(1, (long)rounds * i / CurvePoints)).Concat(Milestones(rounds)).Distinct().Order();
}
