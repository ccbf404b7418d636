using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using Shared;

namespace FedActors.Bench.Quality;

/// <summary>Times four sites from <c>up</c> to predictions, in alternation with a Python program on the pooled rows.</summary>
internal static class TimeToModelBench
{
    private static readonly (string Family, int Rows, double? RatioMax)[] Tasks =
    [
        ("logistic", 2000, 2.5), ("mlp", 2000, 3.5), ("logistic", 1_000_000, 1.2), ("trees", 1_000_000, null),
    ];

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null)
        {
            return;
        }

        foreach ((string family, int rows, double? ratioMax) in Tasks.Take(report.IsQuick ? 1 : Tasks.Length))
        {
            var task = new QualityTask("patients", rows, Sites: 4) { FreshRows = rows };
            string folder = peer.Write(task, seed: 1), name = $"{family}, {rows:N0} rows";
            (double Own, double Pooled)[] turns =
            [
                .. Enumerable.Range(0, report.IsQuick ? 1 : 3)
                    .Select(_ => (TimeFederation(task, folder, family), TimePooled(folder, family))),
            ];
            double own = FindMedian(turns.Select(turn => turn.Own)), pooled = FindMedian(turns.Select(turn => turn.Pooled));
            string DescribeLoss(string file) => $"log loss {peer.Score(Path.Combine(folder, file), new { }).Ours:0.0000}";
            report.Ours($"{name}: from up to predictions", own, "s", note: DescribeLoss("federated.csv"));
            report.Peer($"{name}: scikit-learn on the pooled rows", pooled, "s", DescribeLoss("pooled.csv"));
            report.Ours($"{name}: over pooled", own / pooled, "times", atMost: report.IsQuick ? null : ratioMax);
        }
    }

    /// <summary>Compares a logistic regression on a million rows with one on a tenth of them.</summary>
    public static void Scale(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null)
        {
            return;
        }

        int rows = report.IsQuick ? 1000 : 100_000;
        (Cost few, Cost many) = (MeasureCost(peer, rows), MeasureCost(peer, 10 * rows));
        report.Ours("ten times the rows: time", many.Seconds / few.Seconds, "times", atMost: 11,
            note: $"{few.Seconds:0.0} s and {many.Seconds:0.0} s");
        report.Ours("ten times the rows: the nodes' peak memory", many.Megabytes / few.Megabytes, "times", atMost: 11,
            note: $"{few.Megabytes:0} MB and {many.Megabytes:0} MB");
    }

    private static Cost MeasureCost(QualityPeer peer, int rows)
    {
        var task = new QualityTask("patients", rows, Sites: 4);
        string folder = peer.Write(task, seed: 1);
        Task<double> run = Task.Run(() => TimeFederation(task, folder, "logistic"));
        double peak = 0;
        while (!run.Wait(TimeSpan.FromMilliseconds(200)))
        {
            peak = Math.Max(peak, ProcessFacts.FindLargestPeak(Path.Combine(folder, "study", "kits", "s0")));
        }

        return new Cost(run.Result, peak);
    }

    private static double TimeFederation(QualityTask task, string folder, string family)
    {
        string study = Path.Combine(folder, "study"), predictions = Path.Combine(folder, "federated.csv");
        File.Delete(predictions);
        Programs.Execute([.. task.InitArguments(folder, family, study), "--port", $"{FreePorts.Take()}"]);
        long began = Stopwatch.GetTimestamp();
        Programs.Execute(["up", study, "--no-browser", "--exit-when-run-ends"]);
        Programs.Execute(
        [
            "predict", "--model", Path.Combine(study, "results", "study", "model.safetensors"),
            "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions,
        ]);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Directory.Delete(study, recursive: true);
        return seconds;
    }

    /// <summary>The program may use all cores, as the federation does.</summary>
    private static double TimePooled(string folder, string family)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Quality", "pooled_program.py");
        var start = new ProcessStartInfo(ScriptFederation.Python, ["-B", program, folder, family]);
        start.Environment.Remove("OMP_NUM_THREADS");
        long began = Stopwatch.GetTimestamp();
        using Process python = Process.Start(start)!;
        python.WaitForExit();
        return python.ExitCode == 0
            ? Stopwatch.GetElapsedTime(began).TotalSeconds
            : throw new InvalidOperationException("pooled_program.py has failed; see its error above.");
    }

    private static double FindMedian(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);

    private sealed record Cost(double Seconds, double Megabytes);
}
