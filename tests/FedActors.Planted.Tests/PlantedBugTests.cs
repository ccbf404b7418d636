using FedActors.Core;
using FedActors.Simulation.Chaos;
using Shared;

namespace FedActors.Planted.Tests;

/// <summary>Checks that chaos runs detect deliberately planted bugs. Otherwise a clean chaos run would prove nothing.</summary>
public sealed class PlantedBugTests(ITestOutputHelper output) : IDisposable
{
    private const int SeedsMax = 1000;

    public void Dispose() => PlantedBugs.Selected = PlantedBug.None;

    [Theory]
    [InlineData("EpochNotFenced", "stale-leader-fenced")]
    [InlineData("ResumeForgetsModel", "models-follow-each-other")]
    [InlineData("QuorumOnlyAtDeadline", "quorum")]
    [InlineData("LateCountsAgain", "counted-once")]
    [InlineData("SumOutlivesAttempt", "sum-equals-recomputation")]
    [InlineData("TakeOverKeepsEpoch", "one-leader-per-epoch")]
    [InlineData("LeaderReadsStale", "goes-on-after-the-last-round")]
    [InlineData("StepDownIgnored", "stepped-down-is-silent")]
    [InlineData("LentIsForgotten", "late-work-is-kept")]
    public void A_planted_bug_is_found_by_its_invariant_within_a_thousand_seeds(string bug, string invariant) => Find(bug, invariant, runs: 1);

    [Theory]
    [InlineData("TrainingsKeyedWithoutRun", "runs-are-isolated")]
    [InlineData("PauseHoldsAllRuns", "runs-are-independent")]
    [InlineData("FailureStopsAllRuns", "runs-are-independent")]
    [InlineData("OneSlotTooMany", "slots-not-exceeded")]
    [InlineData("BusiestRunFirst", "no-run-starves")]
    [InlineData("PrivacyTurnsIgnored", "population-takes-turns")]
    [InlineData("LedgerForgetsOtherRuns", "shared-budget-holds")]
    [InlineData("EpochNotFenced", "stale-leader-fenced")]
    [InlineData("ResumeForgetsModel", "models-follow-each-other")]
    public void A_planted_bug_is_found_in_worlds_with_concurrent_runs(string bug, string invariant) => Find(bug, invariant, runs: 3);

    [Theory]
    [InlineData("TimerNotRestarted", "run-ends-or-waits")]
    [InlineData("LostSitesAwaited", "wait-is-truthful")]
    [InlineData("OutageCountsAsLoss", "outcome-has-cause")]
    [InlineData("WaitingRunBlocksQueue", "no-run-blocks-another")]
    [InlineData("FailedRunRestarts", "ended-run-stays-ended")]
    [InlineData("OnePlaceTooMany", "places-not-exceeded")]
    [InlineData("NewestRunFirst", "queue-order")]
    [InlineData("DefaultAddressShared", "one-run-per-address")]
    [InlineData("PrivacyTurnsIgnored", "one-run-per-budget")]
    [InlineData("ExclusionsForgotten", "declined-site-never-counts")]
    [InlineData("WithdrawalSparesNarrowerVersions", "answer-is-approved")]
    [InlineData("ProjectEndsADayLate", "answer-is-approved")]
    [InlineData("TrustOverrulesWithdrawal", "code-is-admitted")]
    [InlineData("TrustGoesByName", "code-is-admitted")]
    [InlineData("ApprovalNotAwaited", "step-is-accepted")]
    [InlineData("StepNeverSuperseded", "no-run-blocks-another")]
    public void A_planted_bug_is_found_in_the_life_cycle(string bug, string invariant) =>
        Find(bug, invariant, seed => LifecycleCluster.Simulate(LifecycleWorld.Draw(seed)));

    [Theory]
    [InlineData(30607UL)]
    [InlineData(97895UL)]
    public void The_kept_worlds_of_the_life_cycle_still_find_their_bug(ulong seed)
    {
        PlantedBugs.Selected = PlantedBug.HungRunKeepsBudget;

        Assert.Equal("no-run-blocks-another", LifecycleCluster.Simulate(LifecycleWorld.Draw(seed)).Violation?.Invariant);
    }

    [Theory]
    [InlineData("FollowUpCountsTwice", "follow-up-sum-is-exact")]
    [InlineData("LateFollowUpCounts", "follow-up-sum-is-exact")]
    [InlineData("FollowUpWaitsForEver", "liveness")]
    [InlineData("FollowUpMaskedTwice", "answers-are-masked")]
    [InlineData("FollowUpOfOlderTask", "follow-up-is-covered")]
    public void A_planted_bug_is_found_in_follow_up_queries(string bug, string invariant) =>
        Find(bug, invariant, seed => ChaosRun.Of(FollowUpWorlds.Draw(seed)));

    [Theory]
    [InlineData("WrappedSumCommitted", "sum-within-rounding")]
    [InlineData("RepetitionLosesSites", "repetition-has-same-sites")]
    public void A_planted_bug_is_found_in_narrow_masks(string bug, string invariant) =>
        Find(bug, invariant, seed => ChaosRun.Of(NarrowWorlds.Draw(seed)));

    [Theory]
    [InlineData("DepartedSiteForgotten", "taught-stays-learnt")]
    [InlineData("BestModelLost", "best-model-is-kept")]
    public void A_planted_bug_is_found_in_automatic_training(string bug, string invariant)
    {
        // A world that is known to fail grossly proves nothing about the bug.
        const string MildGap = "near-pooled-fit";
        Dictionary<ulong, string> gaps = KnownGaps.All.Where(gap => gap is { Check: "chaos", Subject: "automatic" })
            .ToDictionary(gap => (ulong)gap.Seed, gap => gap.Reason);
        ulong last = 0;
        Find(bug, invariant, seed =>
            gaps.GetValueOrDefault(seed) is null or MildGap ? ChaosRun.Of(AutomaticWorlds.Draw(last = seed)) : null);

        // These invariants are statistical, so the bug must be what has broken this world.
        PlantedBugs.Selected = PlantedBug.None;
        Assert.Equal(gaps.GetValueOrDefault(last), ChaosRun.Of(AutomaticWorlds.Draw(last)).Violation?.Invariant);
    }

    [Fact]
    public void Without_a_bug_the_same_build_finds_nothing()
    {
        ChaosSummary summary = ChaosRunner.Run(0, 100, null, null, () => 0, CancellationToken.None);
        Assert.Equal(100, summary.Seeds);
        Assert.Empty(summary.Failures);
    }

    [Fact]
    public void The_faults_of_a_found_bug_are_shrunk_to_those_it_needs()
    {
        PlantedBugs.Selected = PlantedBug.ResumeForgetsModel;
        ChaosSummary summary = ChaosRunner.Run(0, SeedsMax, null, null, () => 0, CancellationToken.None, runs: 1);
        ChaosFailure[] shrunk = [.. summary.Failures.Where(failure => failure.FaultsBefore > 3)];

        // A run resumes only after its aggregator crashes or its seed node loses the lease. One such fault is enough, unless
        // earlier ones must prolong the run until then.
        Assert.All(shrunk, failure => Assert.Matches("Aggregator|Seed|ColdStart|FalseAlarm", failure.Faults[^1]));
        Assert.All(shrunk, failure => Assert.InRange(failure.Faults.Count, 1, 3));
        Assert.True(2 * shrunk.Count(failure => failure.Faults.Count == 1) > shrunk.Length);
    }

    [Fact]
    public void The_faults_of_concurrent_runs_are_shrunk_to_the_pause_that_a_bug_needs()
    {
        PlantedBugs.Selected = PlantedBug.PauseHoldsAllRuns;
        ChaosSummary summary = ChaosRunner.Run(0, 20, null, null, () => 0, CancellationToken.None, runs: 2);
        ChaosFailure failure = summary.Failures.First(failure => failure.FaultsBefore > 3);

        Assert.Contains("RunPause of run", Assert.Single(failure.Faults), StringComparison.Ordinal);
    }

    private void Find(string bug, string invariant, int runs) =>
        Find(bug, invariant, seed => ChaosRun.Of(ConcurrentWorlds.Draw(seed, runs)));

    private void Find(string bug, string invariant, Func<ulong, ChaosVerdict?> simulate)
    {
        PlantedBugs.Selected = Enum.Parse<PlantedBug>(bug);
        for (ulong seed = 0; seed < SeedsMax; seed++)
        {
            if (simulate(seed)?.Violation is { } violation)
            {
                output.WriteLine($"{bug}: found by {violation.Invariant} after {seed + 1} seeds: {violation.Detail}");
                if (violation.Invariant == invariant)
                {
                    // A bug may violate another invariant first, but its own invariant must also detect it.
                    return;
                }
            }
        }

        Assert.Fail($"{bug} was not found by {invariant} within {SeedsMax} seeds.");
    }
}
