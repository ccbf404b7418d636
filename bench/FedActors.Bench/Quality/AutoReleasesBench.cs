using System.Text.Json;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>
/// Compares the loss of <c>model.kind = auto</c> on published tables with those that <c>release_losses.py</c> has recorded, of
/// earlier releases and of the pooled reference.
/// </summary>
internal static class AutoReleasesBench
{
    // The release whose queries are the mark.
    private const string Staggered = "5593db6d";

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn", "lightgbm");
        if (peer is null)
        {
            return;
        }

        string file = Path.Combine(AppContext.BaseDirectory, "Quality", "release_losses.json");
        Dictionary<QualityTask, Recorded> recorded = JsonSerializer
            .Deserialize<Recorded[]>(File.ReadAllText(file), JsonSerializerOptions.Web)!
            .ToDictionary(each => new QualityTask(each.Name, each.Rows, Published: each.Published) { Loss = each.Loss });
        Outcome[] all =
            [.. QualityBench.Choose(report, [.. recorded.Keys]).Select(task => Try(report, peer, task, recorded[task]))];
        if (all is [])
        {
            return;
        }

        (Outcome weakest, Outcome farthest) = (all.MaxBy(each => each.Ratio - each.Error)!, all.MaxBy(each => each.OverPooled)!);
        report.Ours("over the better release, mean", all.Average(each => each.Ratio), "times", atMost: report.IsQuick ? null : 1);
        report.Ours("the same less its standard error, worst table", weakest.Ratio - weakest.Error, "times",
            atMost: report.IsQuick ? null : 1.02, note: weakest.Name);
        report.Ours("over the pooled reference, worst table", farthest.OverPooled, "times", atMost: report.IsQuick ? null : 1.03,
            note: farthest.Name);
        report.Ours($"queries over {Staggered}, mean", all.Average(each => each.Queries), "times", atMost: 1.15);
    }

    private static Outcome Try(BenchReport report, QualityPeer peer, QualityTask task, Recorded recorded)
    {
        List<(double Loss, int Queries)> runs = [];
        foreach (int seed in QualityBench.Seeds(report))
        {
            string folder = peer.Write(task, seed);
            string file = AutoQualityBench.WriteRun(folder, task, "auto", $"seed = {seed}\ndata.test-share = 0");
            (string predictions, int queries, _) = WarmCommands.Train(file, Path.Combine(folder, "fresh.csv"));
            runs.Add((peer.Score(predictions, new { fits_reference = false }).Ours, queries));
        }

        double[] Divide(double[] others) => [.. runs.Zip(others, (own, other) => own.Loss / other)];
        (string release, Release better) = recorded.Runs.MinBy(each => each.Value.Losses.Sum());
        (double[] ratios, double overPooled) = (Divide(better.Losses), Divide(recorded.Pooled).Average());
        double mean = ratios.Average(), squares = ratios.Sum(each => (each - mean) * (each - mean));
        double error = Math.Sqrt(squares / Math.Max(1, ratios.Length - 1) / ratios.Length);
        report.Ours($"{task.Name}: over the better release", mean, "times",
            note: $"{release}, standard error {error:0.000}; {overPooled:0.000} times the pooled reference");
        double ofQueries = runs.Zip(recorded.Runs[Staggered].Queries, (own, other) => (double)own.Queries / other).Average();
        return new(task.Name, mean, error, overPooled, ofQueries);
    }

    private sealed record Recorded(
        string Name, int Rows, string Published, string Loss, Dictionary<string, Release> Runs, double[] Pooled);

    private sealed record Release(double[] Losses, int[] Queries);

    private sealed record Outcome(string Name, double Ratio, double Error, double OverPooled, double Queries);
}
