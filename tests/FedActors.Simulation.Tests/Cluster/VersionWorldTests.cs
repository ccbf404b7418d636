using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Simulation.Chaos;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Devices;
using FedActors.Simulation.Faults;

namespace FedActors.Simulation.Tests.Cluster;

/// <summary>Tests asynchronous runs with six sites, a third of them ten times slower, and three updates per version.</summary>
public sealed class VersionWorldTests
{
    private static ClusterOptions Options(params Fault[] faults)
    {
        ClusterOptions options = TestWorld.Options(6, 1, 60, faults);
        return options with
        {
            Run = options.Run with { Versions = new VersionOptions { BufferSize = 3 } },
            Devices = new DeviceOptions { Compute = new SpeedOptions { Median = 100, SlowShare = 0.34, SlowFactor = 10 } },
            ModelsKept = 20,
        };
    }

    private static IReadOnlyList<RoundRecord> Play(ClusterOptions options)
    {
        using var cluster = new SimulatedCluster(TestWorld.Task(6), options);
        Assert.Empty(TestWorld.Violations(cluster));
        Assert.Equal(RunEndReason.RoundsDone, cluster.FirstRun.End?.Reason);
        return cluster.FirstRun.Journal.ReadDisk();
    }

    private static int Staleness(RoundRecord record, AcceptedUpdate update) => record.Round.Value - update.TrainedFor.Value;

    [Fact]
    public void Slow_centres_count_and_hold_nobody_up()
    {
        IReadOnlyList<RoundRecord> records = Play(Options());
        Assert.All(records, record => Assert.Equal(3, record.Accepted.Count));
        ClientId[] slow = [.. records.SelectMany(record => record.Accepted.Where(update => Staleness(record, update) > 3)).Select(update => update.Client).Distinct()];
        Assert.InRange(slow.Length, 1, 3);
        double[] seconds = [.. records.Select(record => (record.ClosedAt - record.StartedAt).TotalSeconds)];
        Assert.True(seconds.Average() < 2, $"a version takes {seconds.Average()} s on average, and a slow centre 10 s");
    }

    [Fact]
    public void Centres_that_vanish_are_missed_by_nobody()
    {
        IReadOnlyList<RoundRecord> records = Play(Options(
            TestWorld.At(5, FaultKind.CentreCrash, 0, 20), TestWorld.At(5, FaultKind.CentreCut, 1, 20), TestWorld.At(5, FaultKind.CentreCrash, 2, 20)));
        Assert.All(records, record => Assert.InRange(record.Accepted.Count, 1, 3));
        Assert.Contains(records[^1].Accepted.Concat(records[^2].Accepted).Concat(records[^3].Accepted).Concat(records[^4].Accepted), update => update.Client.Value < 3);
    }

    [Fact]
    public void Work_begun_under_one_leader_counts_under_the_next()
    {
        ClusterOptions options = Options(TestWorld.At(12, FaultKind.AggregatorCrash, 0, 30)) with { Seeds = 3 };
        IReadOnlyList<RoundRecord> records = Play(options);
        long first = records[0].Epoch.Value;
        int lastOfFirst = records.Last(record => record.Epoch.Value == first).Round.Value;
        Assert.True(lastOfFirst < 60, "another seed has led on");
        Assert.Contains(records.Where(record => record.Epoch.Value > first), record => record.Accepted.Any(update => update.Key.Round.Value <= lastOfFirst));
    }

    [Fact]
    public void Masked_versions_bear_what_chaos_does_to_them()
    {
        ChaosWorld[] worlds =
        [
            .. Enumerable.Range(1, 10_000).Select(seed => ChaosWorld.Draw((ulong)seed)).Where(world => world.Cluster.Run is { Versions: not null, Encryption: not null }).Take(30),
        ];
        Assert.Equal(30, worlds.Length);
        Assert.All(worlds, world =>
        {
            Violation? violation = ChaosRun.Of(world).Violation;
            Assert.True(violation is null, $"{world.Describe()}\n{violation}");
        });
    }

    [Fact]
    public void Those_who_are_done_mask_together_and_work_begun_under_one_leader_is_masked_under_the_next()
    {
        ClusterOptions options = Options(TestWorld.At(12, FaultKind.AggregatorCrash, 0, 30)) with { Seeds = 3 };
        IReadOnlyList<RoundRecord> records = Play(options with
        {
            Run = options.Run with
            {
                RoundsMax = 25,
                Versions = new VersionOptions { BufferSize = 4 },
                Local = options.Run.Local with { ClipNorm = 1 },
                Encryption = new SecAggOptions { DropoutRate = 0.25, CorruptionRate = 0 },
            },
        });
        long first = records[0].Epoch.Value;
        Assert.Contains(records, record => record.Accepted.Any(update => Staleness(record, update) > 1));
        int lastOfFirst = records.Last(record => record.Epoch.Value == first).Round.Value;
        Assert.Contains(records.Where(record => record.Epoch.Value > first), record => record.Accepted.Any(update => update.TrainedFor.Value <= lastOfFirst));
    }
}
