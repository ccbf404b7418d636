using System.Diagnostics;
using System.Globalization;
using Contracts.Postgres;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures how long no leader accepts updates during a failover, with three seed nodes on PostgreSQL and six nodes in
/// continuous rounds.
/// </summary>
internal static class FailoverBench
{
    public const int Nodes = 6;

    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1), RoundMax = TimeSpan.FromMinutes(1), GapMax = TimeSpan.FromMinutes(1);

    public static void Killed(BenchReport report)
    {
        Gaps gaps = Measure(report, report.IsQuick ? 3 : 50, (trio, leader) => trio.Seeds[leader].Signal(ProcessSignal.Kill));
        report.Ours("leader killed, until the new leader counts an update, median", gaps.Counted.Percentile(0.5) / 1000, "s", atMost: 1, note: Note(gaps));
        report.Ours("leader killed, until the new leader counts an update, worst", gaps.Counted.Percentile(1) / 1000, "s", atMost: 2);
    }

    /// <summary>Suspends the leader with SIGSTOP, so that its connections stay open but it does not respond.</summary>
    public static void Stopped(BenchReport report)
    {
        Gaps gaps = Measure(report, report.IsQuick ? 1 : 10, (trio, leader) => trio.Seeds[leader].Signal(ProcessSignal.Stop));
        report.Ours("leader hangs, until the new leader counts an update, worst", gaps.Counted.Percentile(1) / 1000, "s", atMost: 4, note: Note(gaps));
    }

    /// <summary>Stops the leader gracefully, as in an upgrade.</summary>
    public static void Resigned(BenchReport report)
    {
        Gaps gaps =
            Measure(report, report.IsQuick ? 2 : 20, (trio, leader) => trio.Seeds[leader].Signal(ProcessSignal.Terminate));
        report.Ours("leader hands over, until the new leader counts an update, median", gaps.Counted.Percentile(0.5), "ms", atMost: 300, note: Note(gaps));
        report.Ours("leader hands over, until the new leader counts an update, worst", gaps.Counted.Percentile(1), "ms");
    }

    /// <summary>
    /// Measures all three kinds of failover with nodes that are cluster members. One member is unreachable throughout.
    /// </summary>
    public static void Members(BenchReport report)
    {
        (string Harm, ProcessSignal Signal, int Times, double SecondsMax)[] harms =
        [
            ("killed", ProcessSignal.Kill, 5, 0.35), ("hangs", ProcessSignal.Stop, 1, 4),
            ("hands over", ProcessSignal.Terminate, 3, 0.3),
        ];
        Run(report, areMembers: true, (trio, fleet) =>
        {
            foreach ((string harm, ProcessSignal signal, int times, double secondsMax) in harms)
            {
                Gaps gaps = Repeat(trio, fleet, report.IsQuick ? 1 : times, (trio, leader) => trio.Seeds[leader].Signal(signal));
                report.Ours($"leader {harm}, one member unreachable, until an update is "
                    + "counted", gaps.Counted.Percentile(0.5) / 1000, "s", atMost: secondsMax, note: Note(gaps));
            }
        });
    }

    /// <summary>Checks that no training task restarts if leadership is handed over while the task runs.</summary>
    public static void Trainings(BenchReport report)
    {
        if (PostgresServer.Missing is { } missing)
        {
            report.Peer("hand-over", null, "s", missing);
            return;
        }

        using var cluster = new BenchCluster();
        using var postgres = new PostgresServer(isDurable: true);
        using var trio = new SeedTrio(cluster, Plan(postgres));
        var begun = new System.Collections.Concurrent.ConcurrentDictionary<(int, int), int>();
        var ground = new NoOpGround(LoadPlan.Examples, TimeSpan.FromMilliseconds(400))
        {
            OnStart = (round, client) => begun.AddOrUpdate((round.Value, client.Value), 1, (_, count) => count + 1),
        };
        var fleet = new LoadFleet(new LoadPlan { Kits = cluster.Kits(Nodes), Seeds = trio.Addresses }, ground);
        try
        {
            fleet.Connect(ConnectMax);
            const int times = 12;
            for (int i = 0; i < times; i++)
            {
                fleet.AwaitPast(fleet.Rounds.Latest + 1, RoundMax);
                trio.AwaitRoles();

                // Vary the delay so that handovers occur at every stage of a round. Training starts soon after a round ends.
                Thread.Sleep(600 * i / times);
                int leader = trio.Leader.Index;
                trio.Seeds[leader].Signal(ProcessSignal.Terminate);
                fleet.AwaitPast(fleet.Rounds.Latest + 1, RoundMax);
                trio.Restart(leader);
            }

            report.Ours("training tasks restarted by handovers", begun.Values.Sum(count => count - 1), "trainings", atMost: 0, note: string.Create(
                CultureInfo.InvariantCulture, $"{times} handovers, {begun.Count} training tasks of 400 ms in "
                    + $"{fleet.Rounds.Latest} rounds"));
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    /// <summary>Kills the leader repeatedly, and returns the times until the next leader counted an update.</summary>
    public static Delays Kill(SeedTrio trio, LoadFleet fleet, int times) =>
        Repeat(trio, fleet, times, (_, leader) => trio.Seeds[leader].Signal(ProcessSignal.Kill)).Counted;

    private static SeedPlan Plan(PostgresServer postgres) => new() { Cohort = Nodes, Store = postgres.Address("bench") };

    private static string Note(Gaps gaps) => string.Create(
        CultureInfo.InvariantCulture,
        $"{gaps.Counted.Count} times; median and worst: new leader {gaps.Led.Percentile(0.5):0} and {gaps.Led.Percentile(1):0} "
        + $"ms, first node connected {gaps.Connected.Percentile(0.5):0} and {gaps.Connected.Percentile(1):0} ms, first update "
        + $"counted {gaps.Counted.Percentile(0.5):0} and {gaps.Counted.Percentile(1):0} ms");

    private static Gaps Measure(BenchReport report, int times, Action<SeedTrio, int> harm)
    {
        var gaps = new Gaps();
        Run(report, areMembers: false, (trio, fleet) => gaps = Repeat(trio, fleet, times, harm));
        return gaps;
    }

    /// <summary>Starts the seed nodes and the nodes, then runs a measurement.</summary>
    private static void Run(BenchReport report, bool areMembers, Action<SeedTrio, LoadFleet> measure)
    {
        if (PostgresServer.Missing is { } missing)
        {
            report.Peer("fail-over", null, "s", missing);
            return;
        }

        using var cluster = new BenchCluster();
        using var postgres = new PostgresServer(isDurable: true);
        using var trio = new SeedTrio(cluster, Plan(postgres));
        var fleet = new LoadFleet(new LoadPlan { Kits = cluster.Kits(Nodes), Seeds = trio.Addresses, AreMembers = areMembers });
        try
        {
            fleet.Connect(ConnectMax);
            if (areMembers)
            {
                Miss(cluster, trio, fleet);
            }

            measure(trio, fleet);
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    /// <summary>Adds a cluster member and then disconnects it without leaving the cluster.</summary>
    private static void Miss(BenchCluster cluster, SeedTrio trio, LoadFleet fleet)
    {
        var absent = new LoadFleet(new LoadPlan { Kits = cluster.Kits(1, "absent"), Seeds = trio.Addresses, AreMembers = true });
        absent.Connect(ConnectMax);
        MemberCount.AwaitUp([.. fleet.Nodes.Select(node => node.Member!)], trio.Seeds.Count + Nodes + 1, ConnectMax);
        absent.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    private static Gaps Repeat(SeedTrio trio, LoadFleet fleet, int times, Action<SeedTrio, int> harm)
    {
        var gaps = new Gaps();
        for (int i = 0; i < times; i++)
        {
            fleet.AwaitPast(fleet.Rounds.Latest + 2, RoundMax);
            trio.AwaitRoles();
            trio.AwaitWarm();
            Harm(trio, fleet, harm, gaps);
        }

        return gaps;
    }

    /// <summary>Injects the fault and measures the time until a leader with a later epoch counts an update.</summary>
    private static void Harm(SeedTrio trio, LoadFleet fleet, Action<SeedTrio, int> harm, Gaps gaps)
    {
        (int leader, long epoch) = trio.Leader;
        using var counted = new ManualResetEventSlim();
        long connectedAt = 0, countedAt = 0;
        fleet.OnConnected = (node, now) =>
        {
            if (node.Epoch > epoch)
            {
                Interlocked.CompareExchange(ref connectedAt, now, 0);
            }
        };
        fleet.OnCounted = (node, _, now) =>
        {
            if (node.Epoch > epoch && Interlocked.CompareExchange(ref countedAt, now, 0) == 0)
            {
                counted.Set();
            }
        };
        long began = Stopwatch.GetTimestamp();
        harm(trio, leader);
        bool isBack = counted.Wait(GapMax);
        (fleet.OnConnected, fleet.OnCounted) = (null, null);
        if (!isBack)
        {
            throw new TimeoutException($"No leader after epoch {epoch} has counted an update within {GapMax.TotalSeconds} s. {fleet.Trouble()}\n{string.Join('\n', trio.Seeds.Select(seed => $"{seed.Name}:\n{seed.Tail()}"))}");
        }

        gaps.Led.Add(began, trio.LedAt(epoch + 1));
        gaps.Connected.Add(began, connectedAt);
        gaps.Counted.Add(began, countedAt);
        trio.Restart(leader);
    }

    private sealed record Gaps
    {
        public Delays Led { get; } = new();

        public Delays Connected { get; } = new();

        public Delays Counted { get; } = new();
    }
}
