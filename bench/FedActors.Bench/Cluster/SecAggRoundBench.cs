using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures the time that secure aggregation adds to a cluster round: key exchange, shares, masking and unmasking over TLS, on
/// one machine.
/// </summary>
internal static class SecAggRoundBench
{
    // The maximum time that masking may add to a round, in seconds. Flower takes 56 s.
    private const double BeyondMax = 0.5;

    private static readonly TimeSpan ConnectMax = TimeSpan.FromMinutes(1), RoundMax = TimeSpan.FromMinutes(1);

    /// <summary>Measures plain rounds and then masked rounds with 10 nodes.</summary>
    public static void Ten(BenchReport report)
    {
        const int Nodes = 10, Parameters = 100_000;
        using var cluster = new BenchCluster();
        var fleet = new Fleet(cluster, Nodes, Parameters, Warm: report.IsQuick ? 10 : 30, Measured: report.IsQuick ? 15 : 61);
        double plain = Median(report, fleet, "none"), masked = Median(report, fleet, "secagg-plus");
        report.Ours("time added to the plain round", masked - plain, "s", atMost: BeyondMax,
            note: string.Create(CultureInfo.InvariantCulture, $"medians, all parties on one machine, load average {Machine.LoadNow():0.0}"));
    }

    /// <summary>
    /// Measures 100 nodes. Each node verifies the certificates of all other nodes, and half of the nodes sign for each node.
    /// </summary>
    public static void Hundred(BenchReport report)
    {
        using var cluster = new BenchCluster();
        var fleet = new Fleet(cluster, report.IsQuick ? 40 : 100, Parameters: 10_000, Warm: 2, Measured: report.IsQuick ? 3 : 9);
        Median(report, fleet, "none");
        Median(report, fleet, "secagg-plus");
    }

    private static double Median(BenchReport report, Fleet plan, string encryption)
    {
        // All nodes share one machine, so use a long stage timeout to keep slow nodes from being dropped.
        string[] settings =
        [
            $"aggregation {{ encryption = {encryption}, stage-timeout = 30 s }}", "training.clip-norm = 1", $"run.uploads-min = {plan.Kits.Count * 8 / 10}", "run.receipts = off",
        ];
        using SeedProcess seed = SeedProcess.Start("seed-1", plan.Cluster.Configure(new SeedPlan { Parameters = plan.Parameters, Cohort = plan.Kits.Count, Settings = settings }));
        var fleet = new LoadFleet(new LoadPlan { Kits = plan.Kits, Seeds = [seed.Address] });
        try
        {
            fleet.Connect(ConnectMax);

            // The first rounds only warm up the JIT compiler.
            for (int round = 0; round <= plan.Warm + plan.Measured; round = fleet.Rounds.Latest)
            {
                fleet.AwaitPast(round, RoundMax);
            }

            double[] seconds = [.. Enumerable.Range(plan.Warm, plan.Measured).Select(round => Stopwatch.GetElapsedTime(fleet.Rounds.EndOf(round), fleet.Rounds.EndOf(round + 1)).TotalSeconds).Order()];
            double median = seconds[seconds.Length / 2];
            report.Ours($"a round with encryption {encryption}, {plan.Kits.Count} nodes, {plan.Parameters:#,0} parameters", median, "s", note: string.Create(
                CultureInfo.InvariantCulture, $"longest {seconds[^1]:0.00} s, {fleet.Rounds.Others} tasks not counted, load average {Machine.LoadNow():0.0}"));
            return median;
        }
        catch (TimeoutException trouble)
        {
            throw new TimeoutException($"{trouble.Message} The seed node's last log lines:\n{seed.Tail()}", trouble);
        }
        finally
        {
            fleet.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }

    private sealed record Fleet(BenchCluster Cluster, int Nodes, int Parameters, int Warm, int Measured)
    {
        public IReadOnlyList<string> Kits { get; } = Cluster.Kits(Nodes);
    }
}
