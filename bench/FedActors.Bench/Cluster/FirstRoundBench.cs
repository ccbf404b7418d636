using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>Times new processes until their first commit, alternating with another clone.</summary>
internal static class FirstRoundBench
{
    private const int Sites = 5;

    public static void Run(BenchReport report)
    {
        Measure(report, "the seed node and five nodes start", "", isCold: true);
        Measure(report, "the last of five nodes starts, masked", SchemaBench.Hiding, isCold: false);
    }

    private static void Measure(BenchReport report, string what, string settings, bool isCold)
    {
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(Sites);
        string table = Path.Combine(cluster.Path, "table.csv");
        File.WriteAllText(table, SchemaBench.Table());
        string?[] clones = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable) is { } other ? [null, other] : [null];
        double[][] seconds = [.. clones.Select(_ => new double[report.IsQuick ? 1 : 5])];
        for (int turn = 0; turn < seconds[0].Length; turn++)
        {
            foreach ((int index, string? clone) in clones.Index())
            {
                Programs.OtherClone = clone;
                seconds[index][turn] = SchemaBench.FirstRound(cluster, kits, table, settings, isCold: isCold);
            }
        }

        report.Ours(what, SchemaBench.Median(seconds[0]), "s", note: Range(seconds[0]));
        if (seconds is [_, var earlier])
        {
            report.Peer($"{what}: another clone", SchemaBench.Median(earlier), "s", Range(earlier));
        }
    }

    private static string Range(double[] seconds) => $"{seconds.Min():0.00} to {seconds.Max():0.00} s";
}
