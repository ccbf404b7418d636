using FedActors.Simulation.Chaos;
using Shared;

namespace FedActors.Simulation.Tests.Chaos;

public sealed class AutomaticWorldTests
{
    private static readonly Dictionary<int, KnownGap> Gaps =
        KnownGaps.All.Where(gap => gap is { Check: "chaos", Subject: "automatic" }).ToDictionary(gap => gap.Seed);

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 40).Union(FailedDraws.ListSeeds("chaos", "automatic"))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Automatic_runs_on_unlike_sites_end_with_a_good_model(int seed)
    {
        string repeat = $"Repeat it with: ./fedactors chaos --automatic --seed {seed} --seeds 1";
        if (Gaps.TryGetValue(seed, out KnownGap? gap))
        {
            // The runner would simulate a failing world several times, to find the faults that it needs.
            ChaosVerdict verdict = ChaosRun.Of(AutomaticWorlds.Draw((ulong)seed));
            Assert.Equal(0, verdict.FaultCounts["RunSpent"]);
            gap.Confirm(verdict.Violation?.Invariant, $"{verdict.Violation?.Detail}\n{repeat}");
        }

        ChaosSummary summary = ChaosRunner.Run((ulong)seed, 1, null, null, () => 0, CancellationToken.None, automatic: true);

        Assert.True(summary.Failures is [], $"{string.Concat(summary.Failures)}\n{repeat}");
        Assert.Equal(0, summary.FaultCounts["RunSpent"]);
    }
}
