using System.Diagnostics;
using System.Globalization;
using System.Text;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures how much schema agreement among ten sites delays the first commit, compared with a schema in the run file. The
/// clock starts when the last site's process starts.
/// </summary>
internal static class SchemaBench
{
    private const int Sites = 10, Rows = 500, Columns = 10;
    private const string Unmasked = "aggregation.encryption = none";
    public const string Hiding = "aggregation { encryption = secagg-plus, dropout-rate = 0.2, corruption-rate = 0 }";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2), LookEvery = TimeSpan.FromSeconds(1);

    // The maximum processor time, in seconds per second, that the other nodes use in total while they are idle.
    private const double CalmMax = 0.1;

    public static void Clear(BenchReport report) => Measure(report, Unmasked, "unmasked", atMost: 1);

    public static void Masked(BenchReport report) => Measure(report, Hiding, "masked", atMost: 2);

    private static void Measure(BenchReport report, string settings, string how, double atMost)
    {
        using var cluster = new BenchCluster();
        IReadOnlyList<string> kits = cluster.Kits(Sites);
        string table = Path.Combine(cluster.Path, "table.csv");
        File.WriteAllText(table, Table());
        string columns = string.Join(", ", Enumerable.Range(0, Columns).Select(column => $"{{ name = x{column}, kind = number, mean = 0.5, deviation = 0.29 }}"));
        string policy = settings == Unmasked ? "node.policy.permissions = [unmasked-updates]" : "";
        int times = report.IsQuick ? 1 : 5;
        double[] written = new double[times], agreed = new double[times];
        for (int i = 0; i < times; i++)
        {
            written[i] = FirstRound(cluster, kits, table, $"{settings}\ndata.schema {{ label = y, classes = [no, yes], columns = [{columns}] }}", policy);
            agreed[i] = FirstRound(cluster, kits, table, settings, policy);
        }

        double beside = Median(written);
        report.Limit($"first round of {Sites} sites with a written schema, {how}", beside, "s");
        report.Ours($"time added by schema agreement, {how}", Median(agreed) - beside, "s", atMost: atMost);
    }

    /// <param name="isCold">Whether the clock starts with the seed node, and all nodes start together once it serves.</param>
    public static double FirstRound(
        BenchCluster cluster, IReadOnlyList<string> kits, string table, string settings, string policy = "", bool isCold = false)
    {
        long from = Stopwatch.GetTimestamp();
        using SeedProcess seed = SeedProcess.Start("seed-1", Seed(cluster, kits.Count, settings));
        var nodes = new List<SeedProcess>();
        try
        {
            for (int site = 0; site < kits.Count; site++)
            {
                if (site == kits.Count - 1 && !isCold)
                {
                    AwaitCalm(nodes);
                    from = Stopwatch.GetTimestamp();
                }

                nodes.Add(SeedProcess.LaunchNode($"node-{site}", Node(cluster, kits[site], seed.Address, table, site, policy)));
            }

            return Stopwatch.GetElapsedTime(from, seed.Await("round", Patience).At).TotalSeconds;
        }
        finally
        {
            nodes.ForEach(node => node.Dispose());
        }
    }

    /// <summary>Waits until the nodes have started and are idle, which takes longer on a busy machine.</summary>
    public static void AwaitCalm(List<SeedProcess> nodes)
    {
        long began = Stopwatch.GetTimestamp();
        double before, now = 0;
        do
        {
            before = now;
            Thread.Sleep(LookEvery);
            now = nodes.Sum(node => ProcessFacts.ProcessorSeconds(node.Id));
        }
        while (now - before > CalmMax && Stopwatch.GetElapsedTime(began) < Patience);
    }

    private static string Seed(BenchCluster cluster, int sites, string settings)
    {
        string directory = Directory.CreateTempSubdirectory("schema-").FullName, file = Path.Combine(cluster.Path, $"{Path.GetFileName(directory)}.conf");
        Directory.Delete(directory);
        File.WriteAllText(file, string.Create(CultureInfo.InvariantCulture, $$"""
            name = bench
            run { rounds = 1, cohort = {{sites}}, uploads-min = {{sites * 4 / 5}}, members-min = {{sites}} }
            training.clip-norm = 10
            data.source = declared
            {{settings}}
            seed-node { kit = "{{cluster.SeedKit("seed-1")}}", listen = "127.0.0.1:0", store = "sqlite:{{Path.GetFileName(directory)}}", state = "{{Path.GetFileName(directory)}}-state", log.format = json }
            """));
        return file;
    }

    private static string Node(BenchCluster cluster, string kit, string seed, string table, int site, string policy)
    {
        string file = Path.Combine(cluster.Path, $"node-{site}.conf");
        File.WriteAllText(file, $$"""
            node { kit = "{{kit}}", seeds = ["{{seed}}"], state = "state-{{site}}-{{Guid.NewGuid():N}}", log.format = json }
            data { source = csv, csv { file = "{{table}}", label = y, test-share = 0 } }
            {{policy}}
            """);
        return file;
    }

    public static string Table()
    {
        var random = new Random(1);
        var text = new StringBuilder(string.Join(',', Enumerable.Range(0, Columns).Select(column => $"x{column}"))).Append(",y\n");
        for (int row = 0; row < Rows; row++)
        {
            double[] values = [.. Enumerable.Range(0, Columns).Select(_ => random.NextDouble())];
            text.Append(string.Join(',', values.Select(value => value.ToString("0.0000", CultureInfo.InvariantCulture)))).Append(values[0] > 0.5 ? ",yes\n" : ",no\n");
        }

        return text.ToString();
    }

    public static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);
}
