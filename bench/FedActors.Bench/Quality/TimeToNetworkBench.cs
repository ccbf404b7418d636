using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Cluster;
using FedActors.Bench.Compression;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Bench.Rounds;
using FedActors.Core.Metrics;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;
using Shared;

namespace FedActors.Bench.Quality;

/// <summary>Measures how long the default CNN takes at alike sites, and where their time goes.</summary>
internal static class TimeToNetworkBench
{
    private const int Sites = 3, Images = 3000, FreshImages = 2000;

    /// <summary>Times a cluster from <c>up</c> to predictions, and then PyTorch on the pooled images.</summary>
    public static void CompareWithPooled(BenchReport report)
    {
        if (report.IsQuick || !LinkScenarioBench.HasData(report) || QualityPeer.Start(report, "torch", "PIL") is not { } peer)
        {
            return;
        }

        peer.Dispose();
        using var images = new ScriptFederation("site_images.py", "{}");
        string data = Path.GetFullPath(LinkScenarioBench.Images!), study = images.PathOf("study");
        images.Run(ScriptFederation.Python, "train.py", data, ".", $"{Sites}", $"{Images}", "inf", $"{FreshImages}");
        Programs.Execute(
        [
            "init", "--to", study, "--port", $"{FreePorts.Take()}",
            .. Enumerable.Range(0, Sites).Select(site => $"s{site}={images.PathOf($"s{site}")}"),
        ]);

        string model = Path.Combine(study, "results", "study", "model.safetensors"),
        predictions = images.PathOf("predictions.csv");
        DateTime began = DateTime.UtcNow;
        Programs.Execute(["up", study, "--no-browser", "--exit-when-run-ends"]);
        double closing = (DateTime.UtcNow - File.GetLastWriteTimeUtc(model)).TotalSeconds;
        Programs.Execute(["predict", "--model", model, "--data", images.PathOf("fresh"), "--to", predictions]);
        double own = (DateTime.UtcNow - began).TotalSeconds;

        long pooledBegan = Stopwatch.GetTimestamp();
        string printed =
            images.Run(ScriptFederation.Python, Path.Combine(AppContext.BaseDirectory, "Python", "pooled_network.py"));
        double pooled = Stopwatch.GetElapsedTime(pooledBegan).TotalSeconds;

        report.Ours(
            "CNN: from up to predictions", own, "s", note: $"accuracy {LinkTrainingBench.ReadAccuracy(predictions):0.0} %");
        report.Ours("CNN: of that, after the model file was written", closing, "s", note: "the sites fetch the final model");
        report.Peer("CNN: PyTorch on the pooled images", pooled, "s",
            $"accuracy {double.Parse(printed, CultureInfo.InvariantCulture):0.0} %");
        report.Ours("CNN: over pooled", own / pooled, "times", atMost: 1.4);
    }

    public static void MeasureTrainingShare(BenchReport report)
    {
        if (report.IsQuick || !LinkScenarioBench.HasData(report))
        {
            return;
        }

        Scenario scenario = Scenario.Load(
            Repository.Find("bench/FedActors.Bench/Quality/alike-sites.conf"),
            new() { DataDirectory = LinkScenarioBench.Images });
        RunSummary run = ScenarioRun.Run(scenario, new RunLog(() => 0), CancellationToken.None).Summary;
        TimeSpent time = run.Centres!.Time!;
        report.Ours(
            "CNN at 50 Mbit/s: share of the sites' time spent training", 100 * time.TrainingSeconds / time.TotalSeconds, "%",
            atLeast: 85, note: $"{run.CommittedRounds} rounds, {run.Dropouts} dropouts, accuracy {run.Accuracy:P1}");
    }
}
