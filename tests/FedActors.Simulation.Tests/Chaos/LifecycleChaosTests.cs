using FedActors.Core.Lifecycle;
using FedActors.Simulation.Chaos;

namespace FedActors.Simulation.Tests.Chaos;

public sealed class LifecycleChaosTests
{
    [Fact]
    public void Three_thousand_worlds_hold_with_failovers_in_every_step_and_before_every_kind_of_effect()
    {
        ChaosSummary summary = ChaosRunner.Run(0, 3000, null, null, () => 0, CancellationToken.None, lifecycle: true);

        Assert.Empty(summary.Failures);
        string[] faults =
        [
            "Reopening", "AnswerWithheld", "TrustedCodeRan", "ApprovedCodeRan",
            .. Enum.GetNames<LifecycleFaultKind>(), .. Enum.GetNames<RunStep>().Select(step => $"FailoverIn{step}"),
            .. typeof(LifecycleEffect).GetNestedTypes().Select(effect => $"FailoverBefore{effect.Name}"),
        ];
        Assert.All(faults, fault => Assert.True(summary.FaultCounts.GetValueOrDefault(fault) >= 20, fault));
    }

    [Theory]
    [InlineData(30607UL)]
    [InlineData(97895UL)]
    public void A_run_whose_site_hangs_leaves_the_privacy_budget_to_a_run_that_enough_sites_accept(ulong seed) =>
        Assert.Null(LifecycleCluster.Simulate(LifecycleWorld.Draw(seed)).Violation);

    [Fact]
    public void A_replay_that_prints_its_events_is_the_same_world()
    {
        List<string> lines = [];

        ChaosVerdict replay = LifecycleCluster.Simulate(LifecycleWorld.Draw(7), lines.Add);

        Assert.Equal(LifecycleCluster.Simulate(LifecycleWorld.Draw(7)).StateHash, replay.StateHash);
        Assert.Contains(lines, line => line.Contains("Store run0", StringComparison.Ordinal));
    }
}
