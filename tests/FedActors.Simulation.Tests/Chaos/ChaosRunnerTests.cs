using FedActors.Simulation.Chaos;
using FedActors.Simulation.Faults;

namespace FedActors.Simulation.Tests.Chaos;

public sealed class ChaosRunnerTests
{
    private static readonly Lazy<ChaosSummary> TwoHundred =
        new(() => ChaosRunner.Run(1000, 200, null, null, () => 0, CancellationToken.None));

    [Fact]
    public void Two_hundred_seeds_break_no_invariant()
    {
        ChaosSummary summary = TwoHundred.Value;
        Assert.True(summary.Failures.Count == 0, string.Join('\n', summary.Failures.Select(failure => $"{failure}\n  {string.Join("\n  ", failure.Faults)}")));
        Assert.Equal((200, 10), (summary.Seeds, summary.Repeated));
        Assert.True(summary.Rounds > 200 * 2, $"{summary.Rounds} rounds were committed");
    }

    [Fact]
    public void Crashes_meet_unacknowledged_writes_often_enough_to_matter()
    {
        Assert.True(TwoHundred.Value.FaultCounts["WriteLost"] > 10, $"{TwoHundred.Value.FaultCounts["WriteLost"]} writes were lost");
        Assert.True(TwoHundred.Value.FaultCounts["WriteTorn"] > 5, $"{TwoHundred.Value.FaultCounts["WriteTorn"]} writes were torn");
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public void Every_fault_strikes_within_two_hundred_seeds(string fault) =>
        Assert.True(TwoHundred.Value.FaultCounts.GetValueOrDefault(fault) > 0, $"{fault} never struck");

    public static TheoryData<string> Faults() =>
        [.. Enum.GetNames<FaultKind>(), "MessageLost", "MessageDuplicated", "MessageReordered", "WriteLost", "WriteTorn",
            "WriteRefused", "QuestionLate", "AnswerLost", "CommitFenced", "TakenOverEarly", "LeaderChanged", "LeaderSteppedDown"];

    [Theory]
    [InlineData(1000)]
    [InlineData(1007)]
    [InlineData(1042)]
    public void A_seed_gives_the_same_world_every_time_and_another_seed_another(ulong seed)
    {
        ChaosVerdict first = ChaosRun.Of(ChaosWorld.Draw(seed)), second = ChaosRun.Of(ChaosWorld.Draw(seed));
        Assert.Equal((first.StateHash, first.Events, first.Rounds, first.VirtualSeconds), (second.StateHash, second.Events, second.Rounds, second.VirtualSeconds));
        Assert.Equal(ChaosWorld.Draw(seed).Describe(), ChaosWorld.Draw(seed).Describe());
        Assert.NotEqual(first.StateHash, ChaosRun.Of(ChaosWorld.Draw(seed + 1)).StateHash);
    }

    [Theory]
    [InlineData(2140, 0)]
    [InlineData(14342, 1)]
    public void Masked_run_whose_sum_was_opened_twice_without_a_commit_recovers_or_ends(ulong seed, long ends)
    {
        var lines = new List<string>();
        ChaosVerdict verdict = ChaosRun.Of(ChaosWorld.Draw(seed), lines.Add);
        Assert.Equal((null, ends), (verdict.Violation, verdict.FaultCounts["RunSpent"]));
        Assert.Equal(ends == 1, lines.Exists(line => line.Contains("this centre has revealed shares")));
    }

    [Fact]
    public void A_concurrent_run_whose_training_has_diverged_is_not_expected_to_advance()
    {
        var lines = new List<string>();
        Assert.Null(ChaosRun.Of(ConcurrentWorlds.Draw(70026118, runs: null), lines.Add).Violation);
        Assert.Contains(lines, line => line.Contains("round 79 attempt 50 failed", StringComparison.Ordinal));
    }

    /// <summary>
    /// In this world, a node's second incarnation joins before the first one's update is counted, and the leader is replaced
    /// before it commits.
    /// </summary>
    [Fact]
    public void Update_of_a_process_that_a_newer_one_has_replaced_is_not_expected_of_the_newer_one() => Assert.Null(ChaosRun.Of(ChaosWorld.Draw(2162303)).Violation);

    /// <summary>
    /// In these worlds, too few shares arrive or the store cannot accept the round. Unmasking would waste the limited reveals.
    /// </summary>
    [Theory]
    [InlineData(149)]
    [InlineData(158)]
    [InlineData(306)]
    [InlineData(473)]
    public void Masked_run_opens_no_sum_that_could_not_be_committed(ulong seed)
    {
        ChaosVerdict verdict = ChaosRun.Of(ChaosWorld.Draw(seed));
        Assert.Equal((null, 0), (verdict.Violation, verdict.FaultCounts["RunSpent"]));
    }

    [Fact]
    public void Half_of_the_worlds_have_concurrent_runs_and_the_others_are_those_with_a_single_run()
    {
        ChaosWorld[] worlds = [.. Enumerable.Range(1, 400).Select(seed => ConcurrentWorlds.Draw((ulong)seed))];
        Assert.InRange(worlds.Count(world => world.Concurrent.Count > 0), 170, 230);
        Assert.Equal([0, 1, 2, 3], worlds.Select(world => world.Concurrent.Count).Distinct().Order());
        Assert.All(worlds, world =>
        {
            Assert.Equal(ChaosWorld.Draw(world.Seed).Describe(), ConcurrentWorlds.Draw(world.Seed, runs: 1).Describe());
            Assert.Equal(world.Describe(), ConcurrentWorlds.Draw(world.Seed, world.Concurrent.Count + 1).Describe());
        });
    }

    [Fact]
    public void Concurrent_worlds_have_masked_buffered_and_private_runs_and_shared_budgets()
    {
        var runs = Enumerable.Range(1, 100).SelectMany(seed => ConcurrentWorlds.Draw((ulong)seed, runs: 3).Concurrent)
            .Select(setup => setup.Run).ToList();
        Assert.Contains(runs, run => run.Encryption is not null);
        Assert.Contains(runs, run => run.Versions is not null);
        Assert.Contains(runs, run => run.Privacy?.Population == run.RunId);
        Assert.Contains(runs, run => run.Privacy?.Population == "shared");
    }

    [Fact]
    public void A_world_with_concurrent_runs_replays_exactly_and_names_the_run_of_each_event()
    {
        var lines = new List<string>();
        ChaosVerdict quiet = ChaosRun.Of(ConcurrentWorlds.Draw(7, runs: 4)), told = ChaosRun.Of(ConcurrentWorlds.Draw(7, runs: 4), lines.Add);
        Assert.Equal((null, quiet.StateHash), (told.Violation, told.StateHash));
        Assert.All(Enumerable.Range(0, 4), run => Assert.Contains(lines, line => line.Contains($"run-{run}, aggregator")));
    }

    [Fact]
    public void A_failing_seed_fails_the_same_way_when_it_is_replayed()
    {
        // Force a liveness violation by allowing too little time for a round after the faults end.
        ChaosWorld world = ChaosWorld.Draw(1003) with { LivenessLimit = TimeSpan.FromMilliseconds(1) };
        Violation first = ChaosRun.Of(world).Violation!, second = ChaosRun.Of(world).Violation!;
        Assert.Equal("liveness", first.Invariant);
        Assert.Equal(first, second);
    }

    [Fact]
    public void A_world_is_described_with_its_options_and_every_fault()
    {
        ChaosWorld world = Enumerable.Range(1000, 50).Select(seed => ChaosWorld.Draw((ulong)seed)).First(drawn => drawn.Cluster.Faults.Count > 5);
        string[] lines = world.Describe().Split('\n');
        Assert.StartsWith($"seed {world.Seed}: {world.Centres} sites", lines[0]);
        Assert.Equal(world.Cluster.Faults.Count, lines.Count(line => line.Contains(" for ") && line.StartsWith("    ", StringComparison.Ordinal)));
    }

    [Fact]
    public void Narration_tells_every_committed_round()
    {
        var lines = new List<string>();
        ChaosVerdict verdict = ChaosRun.Of(ChaosWorld.Draw(1001), lines.Add);
        Assert.Equal(verdict.Rounds, lines.Count(line => line.Contains(" committed with ")));
        Assert.Contains(lines, line => line.Contains("all faults have ended"));
    }

    [Fact]
    public void Threads_change_no_result()
    {
        ChaosSummary one = ChaosRunner.Run(40, 30, null, null, () => 0, CancellationToken.None, threads: 1);
        var order = new List<int>();
        ChaosSummary three = ChaosRunner.Run(40, 30, (done, _) => order.Add(done), null, () => 0, CancellationToken.None, threads: 3);
        Assert.Equal((one.Events, one.Rounds, one.VirtualSeconds, one.Repeated), (three.Events, three.Rounds, three.VirtualSeconds, three.Repeated));
        Assert.Equal(one.FaultCounts, three.FaultCounts);
        Assert.Equal(Enumerable.Range(1, 30), order);
    }

    [Fact]
    public void A_run_that_is_stopped_says_how_far_it_came()
    {
        using var stop = new CancellationTokenSource();
        ChaosSummary summary = ChaosRunner.Run(5, 100, (done, _) => { if (done == 3) { stop.Cancel(); } }, null, () => 0, stop.Token);
        Assert.Equal((5UL, 3), (summary.FirstSeed, summary.Seeds));
    }
}
