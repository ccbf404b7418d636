using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using Shared;

namespace FedActors.Bench.Quality;

/// <summary>Times four sites from <c>up</c> to predictions, in alternation with a Python program on the pooled rows.</summary>
internal static class TimeToModelBench
{
    public static void Small(BenchReport report) =>
        Compare(report, rows: 2000, report.IsQuick ? [("logistic", null)] : [("logistic", 2.5), ("mlp", 3.5)]);

    public static void Million(BenchReport report)
    {
        if (report.IsQuick)
        {
            Compare(report, rows: 10_000, [("logistic", null)]);
            return;
        }

        Compare(report, rows: 1_000_000, [("logistic", 1.1), ("trees", null)]);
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

    private static void Compare(BenchReport report, int rows, (string Family, double? RatioMax)[] models)
    {
        int repeats = Repeats.Choose(report, usual: 3);
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null)
        {
            return;
        }

        var task = new QualityTask("patients", rows, Sites: 4) { FreshRows = rows };
        string folder = peer.Write(task, seed: 1);
        string DescribeLoss(string file) => $"log loss {peer.Score(Path.Combine(folder, file), new { }).Ours:0.0000}";
        foreach ((string family, double? ratioMax) in models)
        {
            string name = $"{family}, {rows:N0} rows";
            (Times Own, Times Pooled)[] turns =
                [.. Enumerable.Range(0, repeats).Select(_ => (TimeFederation(task, folder, family), TimePooled(folder, family)))];
            Times own = FindMedians([.. turns.Select(turn => turn.Own)]);
            Times pooled = FindMedians([.. turns.Select(turn => turn.Pooled)]);
            ReportPhase(report, $"{name}: training", own.TrainingSeconds, pooled.TrainingSeconds);
            ReportPhase(report, $"{name}: prediction", own.PredictionSeconds, pooled.PredictionSeconds);
            report.Ours($"{name}: from up to predictions", own.TotalSeconds, "s", note: DescribeLoss("federated.csv"));
            report.Peer($"{name}: scikit-learn on the pooled rows", pooled.TotalSeconds, "s", DescribeLoss("pooled.csv"));
            report.Ours($"{name}: over pooled", own.TotalSeconds / pooled.TotalSeconds, "times", atMost: ratioMax,
                note: repeats == 1 ? "one run of each" : $"medians of {repeats} runs of each");
        }
    }

    private static void ReportPhase(BenchReport report, string what, double ownSeconds, double pooledSeconds)
    {
        report.Ours(what, ownSeconds, "s", note: $"{ownSeconds / pooledSeconds:0.00} times the peer's");
        report.Peer($"{what} with scikit-learn", pooledSeconds, "s");
    }

    private static Cost MeasureCost(QualityPeer peer, int rows)
    {
        var task = new QualityTask("patients", rows, Sites: 4);
        string folder = peer.Write(task, seed: 1);
        Task<double> run = Task.Run(() => TimeFederation(task, folder, "logistic").TotalSeconds);
        double peak = 0;
        while (!run.Wait(TimeSpan.FromMilliseconds(200)))
        {
            peak = Math.Max(peak, ProcessFacts.FindLargestPeak(Path.Combine(folder, "study", "kits", "s0")));
        }

        return new Cost(run.Result, peak);
    }

    private static Times TimeFederation(QualityTask task, string folder, string family)
    {
        string study = Path.Combine(folder, "study"), predictions = Path.Combine(folder, "federated.csv");
        File.Delete(predictions);
        Programs.Execute([.. task.InitArguments(folder, family, study), "--port", $"{FreePorts.Take()}"]);
        long began = Stopwatch.GetTimestamp();
        Programs.Execute(["up", study, "--no-browser", "--exit-when-run-ends"]);
        double training = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Programs.Execute(
        [
            "predict", "--model", Path.Combine(study, "results", "study", "model.safetensors"),
            "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions,
        ]);
        double total = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Directory.Delete(study, recursive: true);
        return new Times(training, total - training, total);
    }

    /// <summary>The program may use all cores, as the federation does.</summary>
    private static Times TimePooled(string folder, string family)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "Quality", "pooled_program.py");
        var start = new ProcessStartInfo(ScriptFederation.Python, ["-B", program, folder, family]) { RedirectStandardOutput = true };
        start.Environment.Remove("OMP_NUM_THREADS");
        long began = Stopwatch.GetTimestamp();
        using Process python = Process.Start(start)!;

        // The program prints one line when it has trained.
        python.StandardOutput.ReadLine();
        double training = Stopwatch.GetElapsedTime(began).TotalSeconds;
        python.WaitForExit();
        double total = Stopwatch.GetElapsedTime(began).TotalSeconds;
        return python.ExitCode == 0
            ? new Times(training, total - training, total)
            : throw new InvalidOperationException("pooled_program.py has failed; see its error above.");
    }

    private static Times FindMedians(Times[] runs) => new(
        FindMedian(runs.Select(run => run.TrainingSeconds)),
        FindMedian(runs.Select(run => run.PredictionSeconds)),
        FindMedian(runs.Select(run => run.TotalSeconds)));

    private static double FindMedian(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);

    private sealed record Times(double TrainingSeconds, double PredictionSeconds, double TotalSeconds);

    private sealed record Cost(double Seconds, double Megabytes);
}
