using System.Diagnostics;
using FedActors.Bench.Harness;
using FedActors.Data.Published;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Runs a logistic regression on the heart data from the command line, with the seed node and each node in a separate process.
/// </summary>
internal static class AnalysisClusterBench
{
    private const string Analysis = """
        analysis {
          kind = glm, family = binomial
          formula = "disease ~ age + sex + cp + trestbps + chol + fbs + restecg + thalach + exang + oldpeak"
        }
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Times <c>fedactors start --wait</c> from launch to exit, with four hospitals.</summary>
    public static void StartToResult(BenchReport report) => With(report, rows => rows.GroupBy(row => row.Split(',')[0]), sites =>
    {
        Timing[] runs = [.. Enumerable.Range(0, report.IsQuick ? 2 : 6).Select(_ => sites.Run("secagg-plus"))];
        report.Ours("from start to result, 4 nodes, masked: first run", runs[0].Seconds, "s", atMost: 2, note: Note(runs[..1]));
        report.Ours("from start to result, 4 nodes, masked: later runs", Median(runs[1..].Select(run => run.Seconds)), "s", atMost: 2, note: Note(runs[1..]));
    });

    /// <summary>Divides the rows among ten sites. Plain and masked runs alternate, after one warm-up run of each.</summary>
    public static void MaskedRound(BenchReport report) => With(report, rows => rows.Index().GroupBy(row => row.Index % 10, row => row.Item), sites =>
    {
        (Timing Plain, Timing Masked)[] turns =
            [.. Enumerable.Range(0, report.IsQuick ? 2 : 8).Select(_ => (sites.Run("none"), sites.Run("secagg-plus"))).Skip(1)];
        double plain = Median(turns.SelectMany(turn => turn.Plain.Rounds));
        double masked = Median(turns.SelectMany(turn => turn.Masked.Rounds));
        report.Limit("a plain round of 10 nodes", plain * 1000, "ms", Note([.. turns.Select(turn => turn.Plain)]));
        report.Ours("time of a masked round relative to a plain round", masked / plain, "times", atMost: 1.5, note: Note([.. turns.Select(turn => turn.Masked)]));
        report.Ours("first masked round, including key agreement", Median(turns.Select(turn => turn.Masked.Rounds[0])) * 1000, "ms");
    });

    private static void With(BenchReport report, Func<IEnumerable<string>, IEnumerable<IEnumerable<string>>> divide, Action<Sites> measure)
    {
        if (DatasetLocation.Find("analyses") is not { } folder)
        {
            report.Ours("analyses on a cluster", null, "s", note: "heart.csv is missing from the folder analyses under "
                + "FEDACTORS_DATA");
            return;
        }

        string[] lines = File.ReadAllLines(Path.Combine(folder, "heart.csv"));
        using var sites = new Sites([.. divide(lines.Skip(1)).Select(rows => rows.Prepend(lines[0]))]);
        measure(sites);
    }

    private static double Median(IEnumerable<double> values) => values.Order().ToArray() is var sorted ? sorted[sorted.Length / 2] : 0;

    private static string Note(Timing[] runs) =>
        $"the seed node and the nodes use {Median(runs.Select(run => run.ProcessorSeconds)):0.00} s of processor time per run";

    /// <param name="Seconds">How long the command took.</param>
    /// <param name="Rounds">The duration of each round, in seconds.</param>
    private sealed record Timing(double Seconds, double ProcessorSeconds, double[] Rounds);

    /// <summary>A seed node whose configured run stays idle, and one node per table.</summary>
    private sealed class Sites : IDisposable
    {
        private readonly BenchCluster _cluster = new();
        private readonly SeedProcess _seed;
        private readonly SeedProcess[] _nodes;
        private readonly Operator _operator;
        private int _runs;

        public Sites(IEnumerable<string>[] tables)
        {
            _seed = SeedProcess.Start("seed-1", Write("seed.conf", $$"""
                {{Analysis}}
                seed-node { kit = "{{_cluster.SeedKit("seed-1")}}", listen = "127.0.0.1:0", store = "sqlite:store", state = state, log.format = json }
                """));
            _operator = new Operator(_cluster, [_seed.Address]);
            _nodes = [.. _cluster.Kits(tables.Length).Select((kit, site) => SeedProcess.LaunchNode($"node-{site}", Write($"node-{site}.conf", $$"""
                node { kit = "{{kit}}", seeds = ["{{_seed.Address}}"], state = state-{{site}}, log.format = json, policy.cell-min = 1 }
                data { source = csv, csv.file = "{{Write($"table-{site}.csv", string.Join('\n', tables[site]))}}" }
                """)))];
            _seed.Await("waiting", Patience, line => line.Word("reason")?.Split("node-").Length > tables.Length);
            SchemaBench.AwaitCalm([.. _nodes, _seed]);
        }

        public Timing Run(string encryption)
        {
            double Used() => _nodes.Append(_seed).Sum(process => ProcessFacts.ProcessorSeconds(process.Id));
            (int from, double used, long began) = (_seed.LineCount, Used(), Stopwatch.GetTimestamp());
            _operator.StartNow($"run-{++_runs}", $"{Analysis}\naggregation.encryption = {encryption}", "--wait");
            double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
            return new Timing(
                seconds, Used() - used, [.. _seed.Lines("round", from).Select(line => line.Fields.GetProperty("seconds").GetDouble())]);
        }

        public void Dispose()
        {
            Parallel.ForEach(_nodes, node => node.Dispose());
            _seed.Dispose();
            _cluster.Dispose();
        }

        private string Write(string name, string text)
        {
            string file = Path.Combine(_cluster.Path, name);
            File.WriteAllText(file, text);
            return file;
        }
    }
}
