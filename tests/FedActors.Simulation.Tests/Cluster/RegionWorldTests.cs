using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Faults;
using FedActors.Simulation.Store;

namespace FedActors.Simulation.Tests.Cluster;

public sealed class RegionWorldTests
{
    private const int Centres = 12, Regions = 3;

    [Fact]
    public void Two_levels_make_the_model_of_one_bit_for_bit()
    {
        (RunEnd flat, _) = Play(0);
        (RunEnd split, SimulatedCluster cluster) = Play(Regions);

        Assert.Equal((RunEndReason.RoundsDone, 4), (split.Reason, split.CommittedRounds));
        Assert.Equal(flat.Model, split.Model);
        Assert.All(cluster.FirstRun.Journal.ReadDisk(), record => Assert.Equal(Centres, record.Accepted.Sum(update => update.Centres)));
    }

    [Theory]
    [InlineData(0.5)]
    [InlineData(1.2)]
    [InlineData(1.5)]
    [InlineData(2.0)]
    [InlineData(2.4)]
    [InlineData(3.1)]
    public void Region_whose_aggregator_dies_in_a_round_counts_once(double at)
    {
        (RunEnd flat, _) = Play(0);
        (RunEnd split, SimulatedCluster cluster) = Play(Regions, faults: [TestWorld.At(at, FaultKind.AggregatorCrash, duration: 2) with { Region = 1 }]);

        Assert.Equal(flat.Model, split.Model);
        Assert.Equal(2, cluster.Regions[1].FirstRun.Leader!.Number);
    }

    /// <summary>The quorum is all sites, so every round must contain each site exactly once despite the faults.</summary>
    [Fact]
    public void Faults_on_either_level_leave_the_model_as_it_is()
    {
        FaultKind[] kinds =
        [
            FaultKind.AggregatorCrash, FaultKind.AggregatorPause, FaultKind.AggregatorCrashInCommit, FaultKind.SeedStop, FaultKind.LeaseExpired, FaultKind.ColdStart, FaultKind.SessionsCut, FaultKind.Storm,
            FaultKind.StoreOutage, FaultKind.StoreFull, FaultKind.JournalDoubt, FaultKind.CentreCrash, FaultKind.CentreCut, FaultKind.CentreMute, FaultKind.CentreDeaf,
        ];
        (RunEnd flat, _) = Play(0);
        int takenOver = 0;
        for (int world = 1; world <= 100; world++)
        {
            var random = new SeededRandom((ulong)world, 0, 0, RandomPurpose.Faults);
            Fault[] faults = [.. Enumerable.Range(0, 10).Select(_ =>
            {
                int struck = random.NextInt(Regions + 1);
                return TestWorld.At(10 * random.NextDouble(), kinds[random.NextInt(kinds.Length)], random.NextInt(Centres), 0.2 + (3 * random.NextDouble())) with { Region = struck < Regions ? struck : null };
            })];
            (RunEnd split, SimulatedCluster cluster) = Play(Regions, seeds: 2, faults: faults);
            Assert.True(split.Reason == RunEndReason.RoundsDone && split.Model == flat.Model, $"world {world}: {split}");
            takenOver += cluster.Regions.Sum(region => region.FirstRun.Leader!.Number - 1);
        }

        Assert.True(takenOver > 100);
    }

    [Fact]
    public void Region_that_is_away_costs_its_part_and_goes_on_with_the_present_model()
    {
        (RunEnd end, SimulatedCluster cluster) = Play(Regions, rounds: 12, quorum: 8, faults: [TestWorld.At(4, FaultKind.AggregatorCrash, duration: 14) with { Region = 1 }]);
        IReadOnlyList<RoundRecord> above = cluster.FirstRun.Journal.ReadDisk(), below = cluster.Regions[1].FirstRun.Journal.ReadDisk();
        int[] centres = [.. above.Select(record => record.Accepted.Sum(update => update.Centres!.Value))];

        Assert.Equal(RunEndReason.RoundsDone, end.Reason);
        Assert.Equal((Centres, Centres), (centres[0], centres[^1]));
        Assert.Contains(8, centres);
        Assert.Equal((above.Count, end.Model), (below.Count, below[^1].NextModel));
        Assert.All(below, record =>
        {
            bool isIn = above[record.Round.Value - 1].Accepted.Any(update => update.Client == new ClientId(1));
            Assert.Equal(isIn ? 4 : 0, record.Accepted.Count);
            Assert.True(!isIn || record.Model == above[record.Round.Value - 1].Model);
        });
    }

    /// <summary>Region 1's aggregator crashes after its sum was counted, while the parent run waits for region 2.</summary>
    [Theory]
    [InlineData(1, 4)]
    [InlineData(2, 4)]
    [InlineData(2, 2)]
    public void Sum_that_counted_is_in_the_record_of_whoever_leads_its_region_next(int round, int rounds)
    {
        double muted = (2 * round) - 1.5;
        (_, SimulatedCluster cluster) = Play(Regions, rounds, quorum: 8, faults:
        [
            TestWorld.At(muted, FaultKind.CentreMute) with { Region = 2 }, TestWorld.At(muted + 2, FaultKind.AggregatorCrash, duration: 2) with { Region = 1 },
        ]);
        SimulatedJournal region = cluster.Regions[1].FirstRun.Journal;
        RoundRecord above = cluster.FirstRun.Journal.ReadDisk()[round - 1], below = region.ReadDisk()[round - 1];

        Assert.Equal(new Incarnation(1), above.Accepted.Single(update => update.Client.Value == 1).Incarnation);
        Assert.Equal((new Epoch(2), 4, above.Model, above.NextModel), (below.Epoch, below.Accepted.Count, below.Model, below.NextModel));
        Assert.Equal(RoundsWith(cluster.FirstRun.Journal, update => update.Client.Value == 1), RoundsWith(region, _ => true));
    }

    /// <summary>
    /// The parent run's aggregator crashes after counting region 1, while it waits for region 2. Its successor proceeds without
    /// region 1.
    /// </summary>
    [Fact]
    public void Sum_that_counted_in_vain_is_in_no_record_of_its_region()
    {
        ClusterOptions options = TestWorld.Options(
            Centres, quorum: 8, rounds: 8, TestWorld.At(2.5, FaultKind.CentreMute) with { Region = 2 }, TestWorld.At(5, FaultKind.AggregatorCrash, duration: 0.5),
            TestWorld.At(5, FaultKind.CentreCut, duration: 6) with { Region = 1 }) with { Regions = Regions };
        using var cluster = new SimulatedCluster(TestWorld.Task(Centres), options);
        var counted = new HashSet<RoundNumber>();
        cluster.FirstRun.Observed = (_, _, happened) =>
        {
            if (happened is RunEvent.SlotEnded { Client.Value: 1, Outcome: SlotOutcome.Counted } ended)
            {
                counted.Add(ended.Key.Round);
            }
        };
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1));
        RoundNumber[] above = RoundsWith(cluster.FirstRun.Journal, update => update.Client.Value == 1);

        Assert.Null(cluster.Failure);
        Assert.Equal([new RoundNumber(2)], counted.Except(above));
        Assert.Equal(above, RoundsWith(cluster.Regions[1].FirstRun.Journal, _ => true));
    }

    /// <summary>
    /// The region's seed nodes still send heartbeats, so the region must report explicitly that it will send no sum.
    /// </summary>
    [Fact]
    public void Region_with_too_few_centres_holds_up_no_round()
    {
        Fault[] gone = [.. Enumerable.Range(4, 3).Select(centre => TestWorld.At(3.5, FaultKind.CentreCrash, centre, duration: 25))];
        (RunEnd end, SimulatedCluster cluster) = Play(Regions, rounds: 25, quorum: 8, faults: gone);
        IReadOnlyList<RoundRecord> above = cluster.FirstRun.Journal.ReadDisk();

        Assert.Equal(RunEndReason.RoundsDone, end.Reason);
        Assert.Contains(above, record => record.Accepted.Count == 2);
        Assert.Equal(Regions, above[^1].Accepted.Count);
        // The round in which the sites disappear waits for them, as it would without regions.
        Assert.InRange(above.Count(record => record.ClosedAt - record.StartedAt > TimeSpan.FromSeconds(5)), 0, 1);
    }

    private static RoundNumber[] RoundsWith(SimulatedJournal journal, Func<AcceptedUpdate, bool> isOne) =>
        [.. journal.ReadDisk().Where(record => record.Accepted.Any(isOne)).Select(record => record.Round)];

    private static (RunEnd End, SimulatedCluster Cluster) Play(int regions, int rounds = 4, int quorum = Centres, int seeds = 1, params Fault[] faults)
    {
        ClusterOptions options = TestWorld.Options(Centres, quorum, rounds, faults) with { Regions = regions, Seeds = seeds };
        options = options with { Run = options.Run with { MembersMin = Centres } };
        using var cluster = new SimulatedCluster(TestWorld.Task(Centres), options);
        cluster.Start();
        cluster.Run(TimeSpan.FromHours(1));
        Assert.Null(cluster.Failure);
        Assert.NotNull(cluster.FirstRun.End);
        return (cluster.FirstRun.End, cluster);
    }
}
