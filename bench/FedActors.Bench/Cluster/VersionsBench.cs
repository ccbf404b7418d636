using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>Measures the rate of no-op updates in asynchronous mode: FedBuff with a buffer of ten.</summary>
internal static class VersionsBench
{
    private const int Nodes = 50, Parameters = 1000, Buffer = 10;

    private const double UpdatesMin = 3000;

    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(3), VersionMax = TimeSpan.FromMinutes(1);

    /// <summary>Measures 50 continuously busy nodes.</summary>
    public static void Run(BenchReport report)
    {
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(Nodes);
        var plan = new SeedPlan
        {
            Parameters = Parameters,
            Cohort = Nodes,
            Settings = ["run.receipts = off", "run.mode = fedbuff", string.Create(CultureInfo.InvariantCulture, $"run.fedbuff.buffer = {Buffer}")],
        };
        using (SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(plan)))
        {
            var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [seed.Address] });
            try
            {
                fleet.Connect(ConnectMax);
                Measure(report, seed, fleet);
            }
            finally
            {
                fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
            }
        }

        TimeSpan time = TimeSpan.FromSeconds(report.IsQuick ? 2 : 5);
        report.Limit("SQLite alone, one row per commit, WAL and FULL", StoreProbe.CommitsPerSecond(cluster.Path, time), "commits/s");
    }

    private static void Measure(BenchReport report, SeedProcess seed, LoadFleet fleet)
    {
        TimeSpan warm = TimeSpan.FromSeconds(report.IsQuick ? 2 : 8), time = TimeSpan.FromSeconds(report.IsQuick ? 4 : 15);
        fleet.AwaitPast(0, VersionMax);
        Thread.Sleep(warm);
        (long Updates, int Version, long Others) first = (fleet.Rounds.Counted, fleet.Rounds.Latest, fleet.Rounds.Others);
        double before = ProcessFacts.ProcessorSeconds(seed.Id);
        long began = Stopwatch.GetTimestamp();
        Thread.Sleep(time);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        long updates = fleet.Rounds.Counted - first.Updates;
        double processor = ProcessFacts.ProcessorSeconds(seed.Id) - before;
        report.Ours($"asynchronous no-op updates, {Nodes} nodes over TLS, receipts off", updates / seconds, "updates/s", atLeast: UpdatesMin, note: string.Create(
            CultureInfo.InvariantCulture, $"{updates} updates, load average {Machine.LoadNow():0.0}, {fleet.Rounds.Others - first.Others} tasks not counted"));
        report.Ours($"versions of {Buffer} updates", (fleet.Rounds.Latest - first.Version) / seconds, "versions/s");
        report.Ours("processor time per update, seed node", 1e6 * processor / updates, "us");
    }
}
