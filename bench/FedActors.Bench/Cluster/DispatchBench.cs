using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures an upper bound of the task dispatch latency. The aggregator's decision is not observable, so the clock runs from
/// the end of a round's last training task until a node starts the next round. This also includes the upload, admission, commit
/// and model download.
/// </summary>
internal static class DispatchBench
{
    private const int WarmRounds = 20;

    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1), RoundMax = TimeSpan.FromMinutes(1);

    /// <summary>Uses ten nodes that train briefly and then wait for the slowest node.</summary>
    public static void Run(BenchReport report)
    {
        const int Nodes = 10;
        int rounds = report.IsQuick ? 30 : 200;
        var ended = new ConcurrentDictionary<int, long>();
        var began = new ConcurrentBag<(int Round, long At)>();
        var ground = new NoOpGround(LoadPlan.Examples, TimeSpan.FromMilliseconds(100))
        {
            OnStart = (round, _) => began.Add((round.Value, Stopwatch.GetTimestamp())),
            OnEnd = round => ended[round.Value] = Stopwatch.GetTimestamp(),
        };
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(Nodes);
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Cohort = Nodes }));
        var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address] }, ground);
        try
        {
            fleet.Connect(ConnectMax);
            fleet.AwaitPast(WarmRounds + rounds, RoundMax);
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }

        var delays = new Delays();
        foreach ((int round, long at) in began.Where(task => task.Round > WarmRounds && task.Round <= WarmRounds + rounds))
        {
            delays.Add(ended[round - 1], at);
        }

        report.Ours("end of a round's training until a node starts the next round, 99th "
            + "percentile", delays.Percentile(0.99), "ms", atMost: 50, note: string.Create(
            CultureInfo.InvariantCulture, $"{delays.Count} tasks, median {delays.Percentile(0.5):0.0} ms, longest {delays.Percentile(1):0.0} ms; load average {Machine.LoadNow():0.0}"));
        using var peer = new RawPeer(cluster);
        report.Peer("a WebSocket echo over TLS, one connection", 1000 / peer.Echoes(1, TimeSpan.FromSeconds(2)), "ms");
    }
}
