using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Compression;

/// <summary>Measures the accuracy lost by compressing updates, in an ordinary run on Fashion-MNIST.</summary>
internal static class CompressedLearningBench
{
    private const int Last = 10;

    /// <summary>Reports the accuracy lost and the relative upload size, compared with uncompressed updates.</summary>
    public static void Run(BenchReport report)
    {
        string? directory = BenchData.FindFashionMnist();
        if (directory is null)
        {
            report.Peer("accuracy lost with one bit per value", null, "points", "fashion-mnist was not found: set FEDACTORS_DATA "
                + "or download it with fedactors data fashion-mnist");
            return;
        }

        (double plain, long bytes) = Play(report, directory, "compression { values = float32, rotation = false }");
        (double compressed, long fewer) = Play(report, directory);
        report.Limit("accuracy with uncompressed updates", plain * 100, "%", $"mean of the last {Last} rounds");
        report.Ours("accuracy lost with one bit per value", (plain - compressed) * 100, "points", atMost: 0.5);
        report.Ours("bytes uploaded", 100.0 * fewer / bytes, "% of float32", atMost: 12);
    }

    private static (double Accuracy, long Bytes) Play(BenchReport report, string directory, params string[] settings)
    {
        var overrides = new ScenarioOverrides { Rounds = report.IsQuick ? 20 : 60, DataDirectory = directory, Settings = settings };
        var log = new RunLog(() => 0);
        RunSummary summary = ScenarioRun.Run(Scenario.Load(Repository.Find("hocon/scenarios/fashion-compressed.conf"), overrides), log, CancellationToken.None).Summary;
        return (log.Rows.TakeLast(Last).Average(row => row.EvaluatedAccuracy!.Value), summary.UploadedBytes);
    }
}
