using System.Diagnostics;
using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;
using Shared;

namespace FedActors.Bench.Quality;

/// <summary>Times <c>up</c> on a small table with the settings of <c>init</c>, alternating with another clone.</summary>
internal static class UpBench
{
    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report);
        if (peer is null)
        {
            return;
        }

        QualityTask task = QualityTask.Tables[0];
        string folder = peer.Write(task, seed: 1);
        string? other = Environment.GetEnvironmentVariable(Benchmark.BaselineVariable);
        foreach (string family in report.IsQuick ? ["softmax"] : (string[])["softmax", "mlp", "trees"])
        {
            (double Own, double? Other)[] turns = [.. Enumerable.Range(0, report.IsQuick ? 1 : 3).Select(_ =>
                (Seconds(null, task, folder, family), other is null ? (double?)null : Seconds(other, task, folder, family)))];
            double own = turns.Select(turn => turn.Own).Order().ElementAt(turns.Length / 2);
            double? earlier = turns.Select(turn => turn.Other).Order().ElementAt(turns.Length / 2);
            report.Ours($"{family}, {task.Rows} rows: from up to the model and exit", own, "s");
            report.Peer($"{family}: another clone", earlier, "s", other is null ? "--beside names its folder" : null);
            if (earlier is not null)
            {
                report.Ours($"{family}: over the other clone", own / earlier, "times", atMost: 1.5);
            }
        }
    }

    private static double Seconds(string? clone, QualityTask task, string folder, string family)
    {
        Programs.OtherClone = clone;
        string study = Path.Combine(folder, "study");
        Programs.Execute([.. task.InitArguments(folder, family, study), "--port", $"{FreePorts.Take()}"]);
        long began = Stopwatch.GetTimestamp();
        Programs.Execute(["up", study, "--exit-when-run-ends"]);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        bool hasModel = File.Exists(Path.Combine(study, "results", "study", "model.safetensors"));
        Directory.Delete(study, recursive: true);
        return hasModel ? seconds : throw new InvalidOperationException("up has saved no model.");
    }
}
