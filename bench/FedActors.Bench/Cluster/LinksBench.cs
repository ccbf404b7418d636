using System.Diagnostics;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>Rounds of real processes with generated updates of ResNet-18's size, on limited links and on loopback.</summary>
internal static class LinksBench
{
    private const int Sites = 4, Parameters = 11_200_000;
    private const double BytesPerSecond = 50e6 / 8;
    private const string Masks = "aggregation.encryption = secagg-plus\n", Automatic = "compression.automatic = true\n";

    public static void Masked(BenchReport report)
    {
        (double narrow, double bytes) = Round(Masks + Automatic, isLimited: true, rounds: 5);
        (double wide, _) = Round(Masks + "training.clip-norm = 10", isLimited: true, rounds: 1);
        report.Ours("a masked round at 50 Mbit/s and 50 ms", narrow, "s", note: $"{bytes / 1e6:0.0} MB for each site");
        report.Ours("over the time of its bytes on the wire", narrow * BytesPerSecond / bytes, "times", atMost: 1.2);
        report.Ours("over 32-bit masks and whole models", narrow / wide, "times", atMost: 0.25);
        report.Limit("a round with 32-bit masks and whole models", wide, "s");
    }

    public static void Loopback(BenchReport report)
    {
        double chosen = Round(Automatic, isLimited: false, rounds: 11).Seconds;
        double none = Round("", isLimited: false, rounds: 11).Seconds;
        report.Ours("automatic compression on loopback, over none", chosen / none, "times", atMost: 1.05);
        report.Limit("an uncompressed round on loopback", none, "s");
    }

    /// <summary>Returns the median time of the rounds after the first, and a site's mean bytes in them.</summary>
    private static (double Seconds, double Bytes) Round(string settings, bool isLimited, int rounds)
    {
        using var cluster = new BenchCluster();
        int port = FreePorts.Take();
        var line = new DelayLine(port, TimeSpan.FromMilliseconds(25), BytesPerSecond);
        string address = $"https://127.0.0.1:{(isLimited ? line.Port : port)}";
        var plan = new SeedPlan
        {
            Cohort = Sites, Parameters = Parameters, Port = port, Settings = [settings, $"seed-node.advertise = \"{address}\""],
        };
        List<SeedProcess> all = [];
        try
        {
            all.Add(SeedProcess.Start("seed-1", cluster.Configure(plan)));
            all.AddRange(cluster.Kits(Sites).Select((kit, site) => SeedProcess.LaunchNode(kit, cluster.Write($"{site}.conf", $$"""
                node { kit = "{{kit}}", seeds = ["{{address}}"], state = state-{{site}}, log.format = json }
                {{plan.RunSettings}}
                """))));
            (long At, long Bytes)[] ends = [.. Enumerable.Range(1, rounds + 1).Select(round =>
                (all[0].Await("round", TimeSpan.FromMinutes(2), said => said.Word("round") == $"{round}").At, line.Delivered))];
            TimeSpan[] times = [.. ends.Zip(ends.Skip(1), (from, to) => Stopwatch.GetElapsedTime(from.At, to.At)).Order()];
            return (times[rounds / 2].TotalSeconds, (double)(ends[^1].Bytes - ends[0].Bytes) / rounds / Sites);
        }
        finally
        {
            all.Reverse();
            all.ForEach(process => process.Dispose());
            line.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
