using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>Measures the latency of messages to the aggregator with and without concurrent large uploads.</summary>
internal static class HeartbeatBench
{
    private const int Parameters = 25_000_000, Nodes = 8;
    private const double DelayMax = 250, MemberDelayMax = 100;

    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1), RoundMax = TimeSpan.FromMinutes(4), Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Measures the idle cluster first, then during consecutive rounds with eight 100 MB updates.</summary>
    public static void Run(BenchReport report) => Measure(report, areMembers: false, TimeSpan.FromSeconds(report.IsQuick ? 10 : 30), node => node.Probe(), () => { });

    /// <summary>Repeats the measurement with cluster members, which also send messages to an actor on the seed node.</summary>
    public static void Members(BenchReport report)
    {
        var actor = new SeedActor();
        Measure(report, areMembers: true, TimeSpan.FromSeconds(10), node => { node.Probe(); actor.Ask(node); }, () => actor.Delays = new Delays());
        report.Ours("round trip to a seed node's actor during 8 x 100 MB transfers, 99th "
            + "percentile", actor.Delays.Percentile(0.99), "ms", atMost: MemberDelayMax, note: string.Create(
            CultureInfo.InvariantCulture, $"{actor.Delays.Count} messages, median {actor.Delays.Percentile(0.5):0.0}, longest {actor.Delays.Percentile(1):0}"));
    }

    private static void Measure(BenchReport report, bool areMembers, TimeSpan time, Action<LoadNode> ask, Action begin)
    {
        // Nine nodes share this process's thread pool. A node that hashes its update must not block the others.
        ThreadPool.SetMinThreads(4 * Nodes, 4 * Nodes);
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(Nodes + 1);
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Parameters = Parameters, Cohort = Nodes, MembersMin = Nodes + 1 }));
        var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address], AreMembers = areMembers });
        try
        {
            fleet.Connect(ConnectMax, 0, Nodes);
            if (areMembers)
            {
                MemberCount.AwaitUp([.. fleet.Nodes.Take(Nodes).Select(node => node.Member!)], Nodes + 1, ConnectMax);
            }

            Delays idle = Probe(fleet, Nodes, TimeSpan.FromSeconds(report.IsQuick ? 2 : 5), ask);
            fleet.Connect(ConnectMax, Nodes, 1);
            fleet.AwaitPast(0, RoundMax);
            begin();
            Delays busy = Probe(fleet, Nodes, time, ask);
            report.Ours("round trip to the aggregator during 8 x 100 MB transfers, 99th "
                + "percentile", busy.Percentile(0.99), "ms", atMost: DelayMax, note: string.Create(
                CultureInfo.InvariantCulture,
                $"{busy.Count} messages in {fleet.Rounds.Latest} rounds, median {busy.Percentile(0.5):0.0}, longest "
                + $"{busy.Percentile(1):0}; {fleet.Nodes.Sum(node => node.Unanswered)} unanswered; load average "
                + $"{Machine.LoadNow():0.0}"));
            report.Limit("round trip without transfers, 99th percentile", idle.Percentile(0.99), "ms", string.Create(
                CultureInfo.InvariantCulture, $"{idle.Count} messages, median {idle.Percentile(0.5):0.00}, longest {idle.Percentile(1):0}"));
            report.Ours("nodes lost during the measurement", seed.Lines("left").Count, "nodes", atMost: 0);
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private static Delays Probe(LoadFleet fleet, int nodes, TimeSpan time, Action<LoadNode> ask)
    {
        var delays = new Delays();
        fleet.OnAnswered = delays.Add;
        long began = Stopwatch.GetTimestamp();
        for (int i = 0; Stopwatch.GetElapsedTime(began) < time; i++)
        {
            ask(fleet.Nodes[i % nodes]);
            Thread.Sleep(Pause);
        }

        // Wait for the replies that are still in flight.
        Thread.Sleep(TimeSpan.FromSeconds(1));
        return delays;
    }
}
