using System.Diagnostics;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures the cost of flow-control windows on a high-latency link: a node downloads a 100 MB model and uploads its update,
/// with and without the delay.
/// </summary>
internal static class DistanceBench
{
    private const int Parameters = 25_000_000, WarmRounds = 2;

    private static readonly TimeSpan OneWay = TimeSpan.FromMilliseconds(25), ConnectMax = TimeSpan.FromMinutes(1), RoundMax = TimeSpan.FromMinutes(4);

    public static void Run(BenchReport report)
    {
        double near = Seconds(report, TimeSpan.Zero);
        double far = Seconds(report, OneWay);
        report.Ours("100 MB down and up, one node, 50 ms round trip", far, "s", atMost: 1.5 * near, note:
            "the target is 1.5 times the duration without delay");
        report.Limit("100 MB down and up through the same proxy without delay", near, "s");
    }

    private static double Seconds(BenchReport report, TimeSpan delay)
    {
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(1);
        using SeedProcess seed = SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan { Parameters = Parameters, Cohort = 1 }));
        var line = new DelayLine(new Uri(seed.Address).Port, delay);
        var fleet = new LoadFleet(new LoadPlan { Kits = kits, Seeds = [$"https://localhost:{line.Port}"] });
        try
        {
            fleet.Connect(ConnectMax);
            int rounds = report.IsQuick ? 3 : 9;
            fleet.AwaitPast(WarmRounds + rounds, RoundMax);
            double[] seconds = [.. Enumerable.Range(WarmRounds, rounds)
                .Select(round => Stopwatch.GetElapsedTime(fleet.Rounds.EndOf(round), fleet.Rounds.EndOf(round + 1)).TotalSeconds).Order()];
            return seconds[seconds.Length / 2];
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
            line.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
