using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>Scores the models that the settings of <c>init</c> give on fresh rows, beside models of the pooled rows.</summary>
internal static class QualityBench
{
    private const string TasksVariable = "FEDACTORS_QUALITY_TASKS";

    public static void Linear(BenchReport report) => Tables(report, "linear", ratioMax: 1.02, "sklearn");

    public static void Dense(BenchReport report) => Tables(report, "mlp", ratioMax: 1.05, "torch");

    public static void Trees(BenchReport report) => Tables(report, "trees", ratioMax: 1.05, "xgboost", "sklearn");

    /// <summary>Three sites get a third of the sorted images each: four classes, of which one or two are shared.</summary>
    public static void Cnn(BenchReport report)
    {
        QualityTask task = report.IsQuick ? QualityTask.Images with { Rows = 200 } : QualityTask.Images;
        using QualityPeer? peer = CanRun(report, task) ? QualityPeer.Start(report, "torch", "PIL") : null;
        if (peer is null)
        {
            return;
        }

        List<double> gaps = [];
        foreach (int seed in Seeds(report))
        {
            string folder = Prepare(peer, task, "cnn", seed);
            string file = WriteRun(folder, "skewed", seed, "data { source = pictures, pictures.directory = images }\n"
                + $"partition {{ kind = shards, shards-per-centre = 1 }}\n{(report.IsQuick ? "run.rounds = 20" : "")}");
            (string predictions, int rounds, double seconds) = WarmCommands.Train(file, Path.Combine(folder, "fresh"));
            FreshScores scores = peer.Score(predictions, new { });
            report.Ours($"accuracy, {task.Rows} images, seed {seed}", scores.Ours, "%", note: $"{rounds} rounds, {seconds:0} s");
            report.Peer($"PyTorch on the pooled images, seed {seed}", scores.Pooled, "%");
            gaps.Add(scores.Pooled - scores.Ours);
        }

        report.Ours("below the pooled accuracy, mean", gaps.Average(), "points");
        report.Ours("below the pooled accuracy, worst split", gaps.Max(), "points", atMost: report.IsQuick ? null : 3);
    }

    private static void Tables(BenchReport report, string family, double ratioMax, params string[] modules)
    {
        QualityTask[] tasks = [.. Choose(report, QualityTask.Tables)];
        using QualityPeer? peer = tasks.Length == 0 ? null : QualityPeer.Start(report, modules);
        if (peer is null)
        {
            return;
        }

        string[] splits = report.IsQuick ? ["skewed"] : ["iid", "skewed", "dominant"];
        List<Trial> all = [];
        foreach (QualityTask task in tasks)
        {
            Trial[] trials = [.. from seed in Seeds(report)
                                 let folder = Prepare(peer, task, family, seed)
                                 from split in splits
                                 select Try(peer, task, family, folder, split, seed)];
            trials.GroupBy(trial => trial.Name).ToList().ForEach(seeds => ReportSplit(report, task, seeds));
            all.AddRange(trials);
        }

        IGrouping<string, Trial> worst = all.GroupBy(trial => trial.Name).MaxBy(seeds => seeds.Average(trial => trial.Ratio))!;
        Trial single = all.MaxBy(trial => trial.Ratio)!, weakest = all.MaxBy(trial => trial.Scores.ErrorsAboveConstant)!;
        report.Ours("over the pooled model, mean", all.Average(trial => trial.Ratio), "times", note: $"{all.Count} runs");
        report.Ours("over the pooled model, worst task and split", worst.Average(trial => trial.Ratio), "times",
            atMost: ratioMax, note: worst.Key);
        report.Ours("over the pooled model, worst run", single.Ratio, "times", note: $"{single.Name}, seed {single.Seed}");
        report.Ours("rounds, median", all.Select(trial => trial.Rounds).Order().ElementAt(all.Count / 2), "rounds",
            atMost: family == "linear" && !report.IsQuick ? 25 : null, note: $"at most {all.Max(trial => trial.Rounds)}");
        report.Ours("loss above a constant's, worst run", weakest.Scores.ErrorsAboveConstant, "standard errors", atMost: 1.96,
            note: $"{weakest.Name}, seed {weakest.Seed}");
    }

    private static void ReportSplit(BenchReport report, QualityTask task, IGrouping<string, Trial> seeds) => report.Ours(
        $"{seeds.Key}: over the pooled model", seeds.Average(trial => trial.Ratio), "times",
        note: seeds.Select(trial => trial.Failure).FirstOrDefault(failure => failure is not null)
            ?? $"{string.Join(", ", seeds.Select(trial => $"{trial.Ratio:0.000}"))}; {(task.IsRegression ? "RMSE" : "log loss")} "
            + $"{seeds.Average(trial => trial.Scores.Ours):0.###}, pooled {seeds.Average(trial => trial.Scores.Pooled):0.###}, "
            + $"constant {seeds.Average(trial => trial.Scores.Constant):0.###}; "
            + $"{seeds.Average(trial => trial.Rounds):0} rounds, {seeds.Average(trial => trial.Seconds):0.0} s");

    private static Trial Try(QualityPeer peer, QualityTask task, string family, string folder, string split, int seed)
    {
        string name = $"{task.Name}, {split}", file = WriteRun(
            folder, split, seed, $"data {{ source = csv, csv {{ file = {split}.csv, key = site }} }}\npartition.kind = natural");
        try
        {
            (string predictions, int rounds, double seconds) = WarmCommands.Train(file, Path.Combine(folder, "fresh.csv"));
            long[] tested = family == "trees" ? TestRows.OfTrees(file, task.IsRegression) : TestRows.OfNetwork(file);
            return new Trial(name, seed, peer.Score(predictions, new { family, test_rows = tested }), rounds, seconds);
        }
        catch (InvalidOperationException error)
        {
            // A run without a model is the worst run, and misses every target.
            return new Trial(name, seed, new(double.PositiveInfinity, 1, 1, double.PositiveInfinity), 0, 0, error.Message);
        }
    }

    private static string Prepare(QualityPeer peer, QualityTask task, string family, int seed)
    {
        string folder = peer.Write(task, seed);
        WarmCommands.Run(task.InitArguments(folder, family, Path.Combine(folder, "study")));
        return folder;
    }

    /// <summary>Adds to the run file of <c>init</c> what <c>run</c> needs to find the sites' rows.</summary>
    private static string WriteRun(string folder, string split, int seed, string data)
    {
        string file = Path.Combine(folder, $"{split}.conf");
        File.WriteAllText(file, $"include required(\"study/run.conf\")\nseed = {seed}\n{data}\n");
        return file;
    }

    public static IEnumerable<QualityTask> Choose(BenchReport report, IReadOnlyList<QualityTask> all) =>
        (Environment.GetEnvironmentVariable(TasksVariable)?.Split(',').Select(name =>
            all.FirstOrDefault(task => task.Name == name) ?? throw new InvalidOperationException(
                $"{TasksVariable} names \"{name}\"; expected {string.Join(", ", all.Select(task => task.Name))}."))
        ?? all.Take(report.IsQuick ? 2 : int.MaxValue)).Where(task => CanRun(report, task));

    private static bool CanRun(BenchReport report, QualityTask task)
    {
        if (task.Obstacle is { } reason)
        {
            report.Skip(task.Name, reason);
        }

        return task.Obstacle is null;
    }

    public static int[] Seeds(BenchReport report) => report.IsQuick ? [1] : [1, 2, 3];

    private sealed record Trial(string Name, int Seed, FreshScores Scores, int Rounds, double Seconds, string? Failure = null)
    {
        public double Ratio => Scores.Ours / Scores.Pooled;
    }
}
