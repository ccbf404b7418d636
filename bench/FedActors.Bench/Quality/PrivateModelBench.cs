using FedActors.Bench.Harness;
using FedActors.Core.Findings;

namespace FedActors.Bench.Quality;

/// <summary>
/// Scores the models of <c>init --epsilon</c> at four unlike sites, beside pooled DP-SGD with the same total noise.
/// </summary>
internal static class PrivateModelBench
{
    private const int Sites = 4;

    public static readonly (string Family, double Epsilon)[] Settings = [("mlp", 3), ("mlp", 1), ("linear", 3), ("linear", 1)];

    // The rules were chosen on Adult, Diamonds and Fashion-MNIST.
    public static readonly QualityTask[] Large =
    [
        Table("adult", 24_000, "tables/adult.data"),
        Table("diamonds", 24_000, "analyses/diamonds.csv") with { IsRegression = true },
        Table("bank", 10_000, "tables/bank-full.csv"),
        Table("visits", 12_000, "analyses/randhie.csv") with { IsRegression = true },
        Table("pollution", 16_000, "tables/pollution.csv") with { IsRegression = true },
    ];

    private static readonly QualityTask[] Small =
    [
        Table("credit", 600, "tables/german.data"),
        Table("heart", 600, "analyses/heart.csv"),
        Table("wine", 1000, "tables/wine-semicolon.csv") with { IsRegression = true },
        Table("spam", 3000, "analyses/spam.csv"),
        Table("satellite", 4000, "analyses/satellite.csv"),
    ];

    public static void Tables(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "torch", "dp_accounting");
        foreach (QualityTask task in peer is null ? [] : QualityBench.Choose(report, Large))
        {
            foreach ((string family, double epsilon) in Settings)
            {
                FreshScores[] scores = [.. QualityBench.Seeds(report)
                    .Select(seed => peer!.Score(Train(peer, task, family, epsilon, seed).Predictions, new { family, epsilon }))];
                report.Ours(
                    $"{task.Name}, {family}, epsilon {epsilon}: over DP-SGD", scores.Average(each => each.Ours / each.Pooled),
                    "times", atMost: 1.05,
                    note: string.Join("; ", scores.Select(each => $"{each.Ours:G4} beside {each.Pooled:G4}")));
                if ((task.Name, family, epsilon) == ("adult", "mlp", 3))
                {
                    double exact = QualityBench.Seeds(report)
                        .Average(seed => peer!.Score(Train(peer, task, family, epsilon: null, seed).Predictions, new { }).Ours);
                    report.Ours(
                        "adult, mlp, epsilon 3: over the network without privacy", scores.Average(each => each.Ours) / exact,
                        "times", atMost: 1.06, note: $"log loss {exact:G4} without privacy");
                }
            }
        }
    }

    /// <summary>Counts the models of small tables that are worse than a constant on fresh rows, but get no warning.</summary>
    public static void Warnings(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "torch", "dp_accounting");
        foreach (QualityTask task in peer is null ? [] : QualityBench.Choose(report, Small))
        {
            (bool IsWorse, bool IsWarned)[] runs =
            [
                .. from family in (string[])["auto", "mlp", "trees"]
                   from epsilon in (double[])[0.3, 1, 3]
                   from seed in QualityBench.Seeds(report)
                   let run = Train(peer!, task, family, epsilon, seed)
                   let scores = peer!.Score(run.Predictions, new { })
                   select (scores.Ours > scores.Constant, run.IsWarned),
            ];
            report.Ours($"{task.Name}: worse than a constant without a warning", runs.Count(run => run is (true, false)), "runs",
                atMost: 0,
                note: $"of {runs.Length}; {runs.Count(run => run.IsWorse)} worse, {runs.Count(run => run.IsWarned)} warned");
        }
    }

    public static void Images(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "torch", "dp_accounting", "PIL");
        var fashion = new QualityTask(
            "fashion", report.IsQuick ? 1200 : 12_000, Sites, "fashion-mnist/") { HasImages = true, IsPrivate = true };
        foreach (QualityTask task in peer is null ? [] : QualityBench.Choose(report, [fashion]))
        {
            FreshScores[] scores = [.. QualityBench.Seeds(report)
                .Select(seed => peer!.Score(Train(peer, task, "cnn", 3, seed).Predictions, new { family = "cnn", epsilon = 3 }))];
            report.Ours(
                "fashion, cnn, epsilon 3: accuracy below DP-SGD", scores.Average(each => each.Pooled - each.Ours), "points",
                atMost: 3, note: string.Join("; ", scores.Select(each => $"{each.Ours:0.0} beside {each.Pooled:0.0} %"))
                    + $", at {scores[0].Reference}");
        }
    }

    private static QualityTask Table(string name, int rows, string file) => new(name, rows, Sites, file) { IsPrivate = true };

    /// <summary>Runs the file that <c>init</c> writes, in this process.</summary>
    private static (string Predictions, bool IsWarned) Train(
        QualityPeer peer, QualityTask task, string family, double? epsilon, int seed)
    {
        string folder = peer.Write(task, seed), study = Path.Combine(folder, "study"),
        model = Path.Combine(folder, "model.safetensors");
        string[] privacy = epsilon is null ? [] : ["--epsilon", $"{epsilon}", "--confirm-public"];
        WarmCommands.Run([.. task.InitArguments(folder, family, study), .. privacy]);
        var federation = new LocalFederation(Enumerable.Range(0, Sites)
            .Select(site => Site.FromFile($"s{site}", Path.Combine(folder, task.HasImages ? $"s{site}" : $"s{site}.csv"))));
        RunResult result =
            federation.RunAsync(Job.Load(Path.Combine(study, "run.conf")) with { Seed = seed }).GetAwaiter().GetResult();
        result.Model.Save(model);

        string predictions = Path.Combine(folder, "predictions.csv");
        WarmCommands.Run("predict", "--model", model, "--data", Path.Combine(folder, task.HasImages ? "fresh" : "fresh.csv"),
            "--to", predictions);
        ModelSummary? summary = result.Analyses is [{ Training: { } training }] ? training.Summary : null;
        return (predictions, IsWarned: summary?.AgainstConstant != ConstantComparison.Better);
    }
}
