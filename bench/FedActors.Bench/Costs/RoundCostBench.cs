using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Quality;
using Shared;

namespace FedActors.Bench.Costs;

/// <summary>The processor time of a round without training in all processes, beside Flower and another clone.</summary>
internal static class RoundCostBench
{
    private static readonly string[] Sites = ["a", "b", "c", "d"];
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20), Patience = TimeSpan.FromMinutes(5);

    public static void Small(BenchReport report) => Compare(report, 50_000, [new(3, 23, 3), new(200, 300, 2)]);

    public static void Large(BenchReport report) => Compare(report, 5_000_000, [new(3, 23, null), new(30, 50, 0.7)]);

    private static void Compare(BenchReport report, int values, Window[] all)
    {
        if (PythonPeer.RunWith(ScriptFederation.Python, "import numpy", []) is null)
        {
            report.Skip($"{values:#,0} values", "FEDACTORS_PYTHON must name a Python with NumPy");
            return;
        }

        // The processes that this part starts inherit these variables.
        Environment.SetEnvironmentVariable("ROUND_VALUES", $"{values}");
        Environment.SetEnvironmentVariable("OMP_NUM_THREADS", "1");
        Environment.SetEnvironmentVariable("FLWR_TELEMETRY_ENABLED", "0");
        Environment.SetEnvironmentVariable("FLWR_DISABLE_UPDATE_CHECK", "1");
        bool hasFlower = PythonPeer.RunWith(ScriptFederation.Python, "import flwr", []) is not null;
        string? clone = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        Window[] windows = report.IsQuick ? all[..1] : all;
        List<Cost[]> own = [], other = [], flower = [];
        int repeats = Repeats.Choose(report, usual: 3);
        for (int turn = 1; turn <= repeats; turn++)
        {
            report.Progress($"{values:#,0} values, run {turn} of {repeats}");
            own.Add(InFolder(folder => MeasureClone(null, folder, windows)));
            other.AddRange(clone is null ? [] : [InFolder(folder => MeasureClone(clone, folder, windows))]);
            flower.AddRange(hasFlower ? [InFolder(folder => MeasureFlower(folder, windows))] : []);
        }

        foreach ((int index, Window window) in windows.Index())
        {
            Cost? Median(List<Cost[]> runs) =>
                runs.Select(run => run[index]).OrderBy(cost => cost.Total).ElementAtOrDefault(runs.Count / 2);
            Cost ours = Median(own)!;
            report.Ours($"{values:#,0} values, rounds {window.After + 1} to {window.Last}", ours.Total, "ms",
                note: $"{ours}; median of {repeats}");
            ReportPeer(report, "Flower's start_server", ours, Median(flower), window.RatioMax, "Python cannot import flwr");
            ReportPeer(report, "another clone", ours, Median(other), ratioMax: null, "--beside names its folder");
        }
    }

    private static void ReportPeer(BenchReport report, string peer, Cost ours, Cost? theirs, double? ratioMax, string ifMissing)
    {
        report.Peer(peer, theirs?.Total, "ms", theirs?.ToString() ?? ifMissing);
        if (theirs is not null)
        {
            report.Ours($"over {peer}", ours.Total / theirs.Total, "times", atMost: ratioMax);
        }
    }

    private static Cost[] InFolder(Func<string, Cost[]> measure) => AutoLimitsBench.InFolder(folder =>
    {
        foreach (string script in Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "Costs"), "round_*.py"))
        {
            File.Copy(script, Path.Combine(folder, Path.GetFileName(script)));
        }

        File.WriteAllText(MarksIn(folder), "");
        Environment.SetEnvironmentVariable("ROUND_MARKS", MarksIn(folder));
        return measure(folder);
    });

    private static string MarksIn(string folder) => Path.Combine(folder, "marks");

    /// <param name="clone">Null for this clone.</param>
    private static Cost[] MeasureClone(string? clone, string folder, Window[] windows)
    {
        Programs.OtherClone = clone;
        string study = Path.Combine(folder, "study"), kits = Path.Combine(study, "kits");
        Programs.Execute(
        [
            "init", "--to", study, "--port", $"{FreePorts.Take()}", .. Sites, "--model", Path.Combine(folder, "round_task.py"),
            "--set", "data.source=none", "--set", $"trainer.python=\"{ScriptFederation.Python}\"", "--set", "run.rounds=100000",
            "--set", "compression.automatic=false", "--set", "aggregation.encryption=none",
        ]);
        try
        {
            SeedProcess seed = SeedProcess.Launch("seed-1", Path.Combine(kits, "seed-1", "seed.conf"));
            int[] nodes = [.. Sites.Select(site => SeedProcess.LaunchNode(site, Path.Combine(kits, site, "node.conf")).Id)];
            return Measure(folder, windows, seed.Id, nodes, seed.Tail);
        }
        finally
        {
            SeedProcess.KillAll();
        }
    }

    private static Cost[] MeasureFlower(string folder, Window[] windows)
    {
        string address = $"127.0.0.1:{FreePorts.Take()}", script = Path.Combine(folder, "round_flower.py");
        WatchedProcess Start(string role) => new(new(ScriptFederation.Python, [script, role, address, $"{Sites.Length}"]));
        using WatchedProcess server = Start("server");
        server.AwaitLine("ROUND 1");
        List<WatchedProcess> sites = [.. Sites.Select(_ => Start("site"))];
        try
        {
            return Measure(folder, windows, server.Id, [.. sites.Select(site => site.Id)], () => server.Printed);
        }
        finally
        {
            sites.ForEach(site => site.Dispose());
        }
    }

    private static Cost[] Measure(string folder, Window[] windows, int server, int[] sites, Func<string> readLog)
    {
        (double Server, double Sites) ReadSecondsAfter(int round)
        {
            for (long began = Stopwatch.GetTimestamp(); new FileInfo(MarksIn(folder)).Length < round * sites.Length;)
            {
                if (Stopwatch.GetElapsedTime(began) > Patience)
                {
                    throw new TimeoutException($"The sites have not trained round {round}. The server's log:\n{readLog()}");
                }

                Thread.Sleep(PollInterval);
            }

            return (ProcessFacts.TreeSeconds(server), sites.Sum(ProcessFacts.TreeSeconds));
        }

        return Array.ConvertAll(windows, window =>
        {
            var (before, after) = (ReadSecondsAfter(window.After), ReadSecondsAfter(window.Last));
            double scale = 1000.0 / (window.Last - window.After);
            return new Cost(scale * (after.Server - before.Server), scale * (after.Sites - before.Sites),
                ProcessFacts.Megabytes(server, "VmHWM"), sites.Max(site => ProcessFacts.Megabytes(site, "VmHWM")));
        });
    }

    /// <param name="RatioMax">The mark over Flower.</param>
    private sealed record Window(int After, int Last, double? RatioMax);

    private sealed record Cost(double ServerMilliseconds, double SitesMilliseconds, double ServerMegabytes, double SiteMegabytes)
    {
        public double Total => ServerMilliseconds + SitesMilliseconds;

        public override string ToString() =>
            $"server {ServerMilliseconds:0} ms and {ServerMegabytes:0} MB; sites {SitesMilliseconds:0} ms, "
            + $"and {SiteMegabytes:0} MB each";
    }
}
