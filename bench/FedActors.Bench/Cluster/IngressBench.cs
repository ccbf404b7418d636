using System.Diagnostics;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Compares rounds of a 20 MB model through the manual's nginx with direct ones. All processes share this machine.
/// </summary>
internal static class IngressBench
{
    private const int Sites = 2, WarmRounds = 2;

    private const string Trained = """
        model { kind = mlp, hidden = [2230, 2230] }
        data { source = blobs, centres = 2, blobs { features = 20, classes = 3, examples = 500 } }
        """;

    private const string Untrained = """
        model { kind = none, parameters = 5000000 }
        data { source = none, centres = 2 }
        training.synthetic = true
        """;

    public static void Run(BenchReport report)
    {
        if (IngressProcess.Find("nginx") is null)
        {
            report.Skip("a round through nginx, over a direct one", "nginx is not installed");
            return;
        }

        foreach ((string work, string settings) in ((string, string)[])[("500 rows", Trained), ("no training", Untrained)])
        {
            double direct = Seconds(report, settings, isDirect: true), through = Seconds(report, settings, isDirect: false);
            report.Ours(
                $"20 MB, 2 nodes, {work}: a round through nginx, over a direct one", through / direct, "times", atMost: 1.2);
            report.Limit($"20 MB, 2 nodes, {work}: a direct round", direct, "s");
        }
    }

    private static double Seconds(BenchReport report, string settings, bool isDirect)
    {
        using var cluster = new BenchCluster();
        int port = FreePorts.Take(), rounds = report.IsQuick ? 3 : 9;
        using var ingress = new IngressProcess("nginx", port);
        string address = isDirect ? $"https://127.0.0.1:{port}" : ingress.Address;
        string? roots = Environment.GetEnvironmentVariable("SSL_CERT_FILE");
        Environment.SetEnvironmentVariable(
            "SSL_CERT_FILE", cluster.Write("web.pem", IngressProcess.Authority.ExportCertificatePem()));
        List<SeedProcess> all = [];
        try
        {
            all.Add(SeedProcess.Start("seed-1", cluster.Configure(new SeedPlan
            {
                Cohort = Sites, Port = port, DrawsUpdates = false, Settings = [settings, $"seed-node.advertise = \"{address}\""],
            })));
            all.AddRange(cluster.Kits(Sites).Select((kit, site) => SeedProcess.LaunchNode(kit, cluster.Write($"{site}.conf", $$"""
                node { kit = "{{kit}}", seeds = ["{{address}}"], state = state-{{site}}, log.format = json }
                threads = 1
                {{settings}}
                """))));
            int seen = 0;
            all[0].Await("round", TimeSpan.FromMinutes(2), _ => ++seen > WarmRounds + rounds);
            long[] ends = [.. all[0].Lines("round").Skip(WarmRounds).Take(rounds + 1).Select(line => line.At)];
            return ends.Zip(ends.Skip(1), Stopwatch.GetElapsedTime).Order().ElementAt(rounds / 2).TotalSeconds;
        }
        finally
        {
            all.Reverse();
            all.ForEach(process => process.Dispose());
            Environment.SetEnvironmentVariable("SSL_CERT_FILE", roots);
        }
    }
}
