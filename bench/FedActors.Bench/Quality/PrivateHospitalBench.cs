using System.Diagnostics;
using System.Globalization;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.StudyResults;
using FedActors.Bench.Harness;
using FedActors.Core.Findings;
using Shared.Privacy;

namespace FedActors.Bench.Quality;

/// <summary>Trains private models with seeded noise at four sites that trust no other, and checks them on fresh rows.</summary>
internal static class PrivateHospitalBench
{
    // The rules were chosen on the random seeds below 300.
    private const int FirstSeed = 301;

    // The automatic model is one of the first two.
    private static readonly string[] Kinds = ["linear", "mlp", "trees"];
    private static readonly string[] Shapes = ["rare", "peaks", "tail", "counts", "common"];

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        if (peer is null)
        {
            return;
        }

        (string Shape, int Tables)[] plan = [("rare", 5), ("peaks", 5), ("tail", 3), ("counts", 1), ("common", 1)];
        Trial[] large =
        [
            .. from each in plan
               from seed in Enumerable.Range(FirstSeed, report.IsQuick ? 1 : each.Tables)
               from trial in TrainAll(report, peer, new(each.Shape, 15_000) { FreshRows = 40_000 }, seed)
               select trial,
        ];
        Trial[] small =
        [
            .. from seed in Enumerable.Range(FirstSeed, report.IsQuick ? 1 : 10)
               from shape in Shapes
               let task = new QualityTask(seed % 3 == 0 ? shape : $"weak {shape}", 400 << (seed % 4)) { FreshRows = 5000 }
               from trial in TrainAll(report, peer, task, seed)
               select trial,
        ];
        Array.ForEach(Kinds, kind => ReportModels(report, kind, large.Where(run => run.Kind == kind).ToLookup(run => run.Shape)));
        ReportClaims(report, [.. large, .. small]);
    }

    /// <summary>Compares the latest recipe with the first on the tables of <see cref="PrivateModelBench"/>.</summary>
    public static void CompareRecipes(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn");
        foreach (QualityTask task in peer is null ? [] : QualityBench.Choose(report, PrivateModelBench.Large))
        {
            List<(double Loss, double Time)> ratios = [];
            foreach (int seed in QualityBench.Seeds(report))
            {
                string folder = peer!.Write(task, seed);
                foreach ((string kind, double epsilon) in PrivateModelBench.Settings)
                {
                    (double Loss, TimeSpan Time) Measure(PrivateRecipe recipe)
                    {
                        long began = Stopwatch.GetTimestamp();
                        StudyResult result = Train(folder, task, (kind, epsilon, recipe), seed);
                        TimeSpan time = Stopwatch.GetElapsedTime(began);
                        return (peer.Score(Predict(folder, result), new { }).Ours, time);
                    }

                    var (latest, first) = (Measure(PrivateRecipe.Reviewed), Measure(PrivateRecipe.First));
                    ratios.Add((latest.Loss / first.Loss, latest.Time / first.Time));
                }
            }

            report.Ours($"{task.Name}: loss over the first recipe's", ratios.Average(each => each.Loss), "times", atMost: 1.01,
                note: string.Join(", ", ratios.Select(each => $"{each.Loss:0.000}")));
            report.Ours($"{task.Name}: time over the first recipe's", FindMedian(ratios.Select(each => each.Time)), "times");
        }
    }

    private static IEnumerable<Trial> TrainAll(BenchReport report, QualityPeer peer, QualityTask task, int seed)
    {
        bool hasClasses = task.Name.Split(' ')[^1] is "rare" or "common";
        task = task with { IsPrivate = true, IsDrawn = true, IsRegression = !hasClasses };
        string folder = peer.Write(task, seed);
        foreach (string kind in Kinds)
        {
            // Runs with the same noise would err together.
            int noiseSeed =
                $"{task.Name} {task.Rows} {kind}".Aggregate(seed, (hash, letter) => ((31 * hash) + letter) % 1_000_003);
            StudyResult result = Train(folder, task, (kind, 3, PrivateRecipe.Reviewed), noiseSeed);
            var trial = new Trial(task.Name, kind, result.Analyses[0].TestSummary!, peer.Measure(Predict(folder, result)));
            report.Progress($"{task.Rows} rows, seed {seed}: {trial}");
            yield return trial;
        }
    }

    private static StudyResult Train(
        string folder, QualityTask task, (string Kind, double Epsilon, PrivateRecipe Recipe) run, int seed)
    {
        string settings = $$"""
            model.kind = {{(run.Kind == "linear" && !task.IsRegression ? "softmax" : run.Kind)}}
            data { label = outcome, regression = {{(task.IsRegression ? "true" : "false")}} }
            person-privacy {{File.ReadAllText(Path.Combine(folder, "declared.json"))}}
            person-privacy.epsilon = {{run.Epsilon}}
            """;
        var trial = new PrivateTrial(settings, colluders: 3) { Recipe = run.Recipe };
        string[][] lines = [.. File.ReadLines(Path.Combine(folder, "coded.csv")).Select(line => line.Split(','))];
        int[] places = [.. trial.Study.Columns.Select(column => Array.IndexOf(lines[0], column.Name)), lines[0].Length - 1];
        double[] Parse(string[] cells) => Array.ConvertAll(places, at => double.Parse(cells[at], CultureInfo.InvariantCulture));
        return trial.Run([.. lines.Skip(1).Select(Parse)], seed);
    }

    private static string Predict(string folder, StudyResult result)
    {
        string model = Path.Combine(folder, "model.safetensors"), predictions = Path.Combine(folder, "predictions.csv");
        File.WriteAllBytes(model, StudyModels.Find(result)!.ToBytes());
        File.Delete(predictions);
        WarmCommands.Run("predict", "--model", model, "--data", Path.Combine(folder, "fresh.csv"), "--to", predictions);
        return predictions;
    }

    private static double FindMedian(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private static void ReportModels(BenchReport report, string kind, ILookup<string, Trial> runs)
    {
        void ReportFarthest(string what, IEnumerable<Trial> some, double least, double most) => report.Ours(
            $"{kind}, {what}, the farthest", some.Select(run => run.Total).MaxBy(total => Math.Abs(Math.Log(total))), "times",
            least, most, $"of {some.Count()}; median {FindMedian(some.Select(run => run.Total)):0.00}");
        ReportFarthest("rare outcomes: mean risk over the true rate", runs["rare"], 0.8, 1.25);
        double[] losses = [.. runs["rare"].Select(run => run.Fresh["loss"] / run.Fresh["pooled"])];
        report.Ours($"{kind}, rare outcomes: log loss over scikit-learn's, median", FindMedian(losses), "times",
            atMost: report.IsQuick ? null : 1.05, note: $"at most {losses.Max():0.000}");
        ReportFarthest("two peaks: predicted total over the true one", runs["peaks"], 0.9, 1.1);
        Trial[] tails = [.. runs["tail"], .. runs["counts"]];
        report.Ours($"{kind}, long tails: totals that are off by a tenth without a warning",
            tails.Count(run => Math.Abs(run.Total - 1) > 0.1 && !run.IsWarned), "runs", atMost: 0,
            note: string.Join(", ", tails.Select(run => $"{run.Total:0.00}")));
    }

    private static void ReportClaims(BenchReport report, Trial[] all)
    {
        Trial[] worse = Array.FindAll(all, run => run.Fresh["loss"] > run.Fresh["constant"]);
        report.Ours("models that are worse than a constant and clearly beat guessing",
            worse.Average(run => run.Summary.AgainstConstant == ConstantComparison.Better ? 100 : 0), "%", atMost: 1,
            note: $"of {worse.Length}");
        Trial[] scored = Array.FindAll(all, run => run.Summary.Scores is [{ Lower: not null }]);
        report.Ours("intervals that contain the score on fresh, unclamped rows", scored.Average(run => run.Holds ? 100 : 0), "%",
            atLeast: report.IsQuick ? null : 90,
            note: $"of {scored.Length}; {scored.Count(run => !run.Holds && run.IsWarned)} misses have the warning of clamping");
        report.Ours("models with a negative prediction", all.Count(run => run.Fresh["lowest"] < 0), "runs", atMost: 0);
    }

    /// <param name="Fresh">The figures of <c>hospital_tables.py</c>.</param>
    private sealed record Trial(string Shape, string Kind, ModelSummary Summary, Dictionary<string, double> Fresh)
    {
        public double Total => Fresh["total"];

        public bool IsWarned => Summary.Has<Finding.LabelClamped>();

        public bool Holds => Summary.Scores is [var stated] && stated.Lower <= Fresh["score"] && Fresh["score"] <= stated.Upper;

        public override string ToString() =>
            $"{Shape}, {Kind}: {string.Join(", ", Fresh.Select(each => $"{each.Key} {each.Value:G4}"))}; "
            + string.Concat(Summary.Scores.Select(score => $"stated {score.Lower:G4} to {score.Upper:G4}, "))
            + $"{Summary.AgainstConstant}{(IsWarned ? ", clamped" : "")}";
    }
}
