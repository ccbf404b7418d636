using FedActors.Simulation.Chaos;

namespace FedActors.Simulation.Tests.Chaos;

public sealed class FollowUpChaosTests
{
    [Fact]
    public void Follow_ups_meet_every_kind_of_fault_and_keep_the_invariants()
    {
        ChaosSummary summary = ChaosRunner.Run(1, 500, null, null, () => 0, CancellationToken.None, followUps: true);

        Assert.Empty(summary.Failures);
        Assert.All(
            "SentMasked SentPlain Summed Declined TimedOut SiteLost LeaderLost AnswerLate AnswerRepeated CheckpointReplayed"
                .Split(' '),
            what => Assert.True(summary.FaultCounts.GetValueOrDefault(FollowUpChecker.Counted + what) > 0, what));
    }
}
