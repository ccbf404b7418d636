using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Quality;

/// <summary>Compares default runs on real processes, and so with their masks, with those of another clone.</summary>
internal static class ReleaseBench
{
    private static readonly string[] Families = ["linear", "mlp"];

    public static void Run(BenchReport report)
    {
        if (Environment.GetEnvironmentVariable(Benchmark.BaselineVariable) is not { } other)
        {
            report.Skip("quality-release", "--beside names the other clone");
            return;
        }

        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null)
        {
            return;
        }

        List<Pair> pairs = [];
        foreach (QualityTask task in QualityBench.Choose(report, QualityTask.Tables))
        {
            foreach (int seed in QualityBench.Seeds(report))
            {
                string folder = peer.Write(task, seed);
                Result Measure(string? clone, string family) => Train(clone, peer, task, folder, family);
                pairs.AddRange(Families.Select(each => new Pair(each, task.Name, Measure(null, each), Measure(other, each))));
                report.Progress($"{task.Name}, seed {seed}: {List(pairs.TakeLast(Families.Length))}");
            }
        }

        pairs.GroupBy(pair => pair.Family).ToList().ForEach(family => ReportFamily(report, family));
    }

    private static string List(IEnumerable<Pair> pairs) => string.Join(", ", pairs.Select(pair => $"{pair.LossRatio:0.000}"));

    private static void ReportFamily(BenchReport report, IGrouping<string, Pair> family)
    {
        foreach (IGrouping<string, Pair> seeds in family.GroupBy(pair => pair.Task))
        {
            report.Ours($"{family.Key}, {seeds.Key}: loss over the other clone", seeds.Average(pair => pair.LossRatio), "times",
                note: List(seeds));
        }

        report.Ours($"{family.Key}: loss over the other clone, mean", family.Average(pair => pair.LossRatio), "times",
            atMost: 1.01, note: $"{family.Count()} runs");
        report.Ours($"{family.Key}: time over the other clone, mean",
            family.Average(pair => pair.Own.Seconds / pair.Other.Seconds), "times", atMost: 1.25);
    }

    private static Result Train(string? clone, QualityPeer peer, QualityTask task, string folder, string family)
    {
        Programs.OtherClone = clone;
        string study = Path.Combine(folder, "study"), predictions = Path.Combine(study, "predictions.csv");
        Programs.Execute([.. task.InitArguments(folder, family, study), "--port", $"{FreePorts.Take()}"]);
        long began = Stopwatch.GetTimestamp();
        Programs.Execute(["up", study, "--no-browser", "--exit-when-run-ends"]);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        Programs.Execute(
        [
            "predict", "--model", Path.Combine(study, "results", "study", "model.safetensors"),
            "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions,
        ]);
        double loss = peer.Score(predictions, new { }).Ours;
        Directory.Delete(study, recursive: true);
        Programs.OtherClone = null;
        return new(loss, seconds);
    }

    private sealed record Result(double Loss, double Seconds);

    private sealed record Pair(string Family, string Task, Result Own, Result Other)
    {
        public double LossRatio => Own.Loss / Other.Loss;
    }
}
