using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Quality;
using Shared;

namespace FedActors.Bench.Costs;

/// <summary>Runs <c>init --model auto</c> on large tables with a process for each node, and checks the run's estimates.</summary>
internal static class AutoNodesBench
{
    private const int Sites = 4, SmallHeapBytes = 256 << 20, FirstTrees = 5;
    private const double ThinBytesPerSecond = 10e6 / 8;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(30);

    /// <summary>The first node has a small heap and a thin link.</summary>
    public static void Unlike(BenchReport report) =>
        Run(report, new(report.IsQuick ? 100_000 : 1_000_000, 30), hasSmallNode: true, ReportWholeRun);

    public static void TenMillion(BenchReport report) => Run(report, new(10_000_000, 30), hasSmallNode: false, ReportFirstTrees);

    private static void ReportWholeRun(BenchReport report, Started run)
    {
        SeedLine end = run.Seed.Await("run-ended", Patience);
        Array.ForEach(run.Nodes, node => node.Await("site-model", Patience, NamesOwnModel));
        string results = Path.Combine(run.Study, "results");
        Programs.Execute(["results", "--run", "study", "--kit", Path.Combine(run.Study, "kits", "operator"), "--to", results]);
        JsonElement result = JsonElement.Parse(File.ReadAllText(Path.Combine(results, "result.json")));
        JsonElement[] sites = [.. result.GetProperty("participants").GetProperty("sites").EnumerateArray()];
        double loss = ScaledTable.Score(run.Folder, Path.Combine(results, "model.safetensors"));
        report.Ours($"{run.Table}, one node with a heap of 256 MB and 10 Mbit/s", Measure(run.Began, end.At), "s",
            note: $"log loss {loss:0.0000}; {run.Seed.Lines("cohort").Count - 1} changes of the sites or their work");
        report.Ours("rows in the model", sites.Sum(site => site.GetProperty("analysed").GetInt64()), "rows",
            atLeast: run.Table.Rows, note: $"{sites.Length} sites");
        report.Ours("peak memory of the small node, with its own model", ProcessFacts.Megabytes(run.Nodes[0].Id, "VmHWM"), "MB");

        JsonElement cost = run.Seed.Await("cost", TimeSpan.Zero).Fields;
        ReportEstimate(report, "traffic", cost.GetProperty("uploadBytes").GetDouble() / 1e6, run.Thin.Sent / 1e6, "MB");
        ReportEstimate(report, "memory", cost.GetProperty("memoryBytes").GetDouble() / 1e6, FindPeak(run), "MB");
        SeedLine half = run.Seed.Lines("round").First(line => line.At >= (run.Began + end.At) / 2);
        double left = half.Fields.GetProperty("secondsLeft").GetDouble();
        ReportEstimate(report, "time left at half-time", left, Measure(half.At, end.At), "s");
    }

    private static bool NamesOwnModel(SeedLine line) => Path.GetFileName(line.Word("file")) == "model.safetensors";

    private static void ReportFirstTrees(BenchReport report, Started run)
    {
        bool HasGrown(SeedLine round) => round.Word("purpose")!.Split(' ') is [.., "tree", var tree, "of", "at", "most", _]
            && int.Parse(tree, CultureInfo.InvariantCulture) > FirstTrees;
        SeedLine grown = run.Seed.Await("round", Patience, HasGrown);
        report.Ours($"{run.Table}: the largest node, through {FirstTrees} trees", FindPeak(run), "MB", atMost: 1500,
            note: $"after {Measure(run.Began, grown.At):0} s");
        JsonElement cost = run.Seed.Await("cost", TimeSpan.Zero).Fields;
        ReportEstimate(report, "memory", cost.GetProperty("memoryBytes").GetDouble() / 1e6, FindPeak(run), "MB");
    }

    private static void ReportEstimate(BenchReport report, string what, double estimate, double measured, string unit) =>
        report.Ours($"the estimate of {what}, over the measurement", estimate / measured, "times", atLeast: 0.5, atMost: 2,
            note: $"{estimate:0} {unit} beside {measured:0} {unit}");

    private static double FindPeak(Started run) => run.Nodes.Max(node => ProcessFacts.Megabytes(node.Id, "VmHWM"));

    private static double Measure(long from, long to) => Stopwatch.GetElapsedTime(from, to).TotalSeconds;

    private static void Run(BenchReport report, ScaledTable table, bool hasSmallNode, Action<BenchReport, Started> observe)
    {
        if (!ScaledTable.CanRun(report))
        {
            return;
        }

        AutoLimitsBench.InFolder(folder =>
        {
            table.Write(folder);
            int port = FreePorts.Take();
            string study = table.Initialise(folder, port), seedFile = Path.Combine(study, "kits", "seed-1", "seed.conf");
            var thin = new DelayLine(port, TimeSpan.Zero, ThinBytesPerSecond);
            try
            {
                File.AppendAllText(seedFile, "seed-node.log { format = json, level = debug }");
                (long began, SeedProcess seed) = (Stopwatch.GetTimestamp(), SeedProcess.Start("seed-1", seedFile));
                SeedProcess[] nodes = [.. Enumerable.Range(0, Sites).Select(site => site == 0 && hasSmallNode
                    ? LaunchNode(study, site, thin.Port, SmallHeapBytes)
                    : LaunchNode(study, site, port, heapBytes: null))];
                observe(report, new(table, folder, study, began, seed, nodes, thin));
                return 0;
            }
            finally
            {
                SeedProcess.KillAll();
                thin.DisposeAsync().AsTask().GetAwaiter().GetResult();
            }
        });
    }

    private static SeedProcess LaunchNode(string study, int site, int port, int? heapBytes)
    {
        string file = Path.Combine(study, "kits", $"s{site}", "node.conf");
        File.AppendAllText(file, $"node {{ seeds = [\"https://127.0.0.1:{port}\"], log.format = json }}");
        return SeedProcess.LaunchNode($"s{site}", file, heapBytes);
    }

    private sealed record Started(
        ScaledTable Table, string Folder, string Study, long Began, SeedProcess Seed, SeedProcess[] Nodes, DelayLine Thin);
}
