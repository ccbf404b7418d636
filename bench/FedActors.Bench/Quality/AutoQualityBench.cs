using FedActors.Bench.Cluster;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>
/// Scores <c>model.kind = auto</c> on fresh rows, beside the better of LightGBM and a linear pipeline on the pooled rows.
/// </summary>
internal static class AutoQualityBench
{
    private const string LogLoss = "log loss", Rmse = "RMSE";

    // The rules were chosen on these tasks.
    private static readonly QualityTask[] Known =
    [
        new("mills", 3000) { Loss = LogLoss },
        new("roads", 6000) { Loss = Rmse, Horizon = "7d" },
        new("patients", 1500) { Loss = LogLoss },
        new("heart", 600, Published: "analyses/heart.csv") { Loss = LogLoss },
        new("adult", 12_000, Published: "tables/adult.data") { Loss = LogLoss },
        new("spam", 3000, Published: "analyses/spam.csv") { Loss = LogLoss },
        new("diamonds", 8000, Published: "analyses/diamonds.csv") { Loss = Rmse },
        new("visits", 8000, Published: "analyses/randhie.csv") { Loss = "deviance" },
        new("rentals", 7000, Published: "tables/bikeshare.csv") { Loss = Rmse },
        new("messages", 3500, Published: "tables/sms.tsv") { Loss = LogLoss },
        new("motorway", 9000, Published: "tables/Metro_Interstate_Traffic_Volume.csv") { Loss = Rmse, Horizon = "7d" },
        new("air", 12_000, Published: "tables/pollution.csv") { Loss = Rmse, Horizon = "6h" },
    ];

    // These were first run when the rules were final.
    private static readonly QualityTask[] SetAside =
    [
        new("credit", 700, Published: "tables/german.data") { Loss = LogLoss },
        new("bank", 6000, Published: "tables/bank-full.csv") { Loss = LogLoss },
        new("satellite", 4000, Published: "analyses/satellite.csv") { Loss = LogLoss },
        new("wine", 1200, Published: "tables/wine-semicolon.csv") { Loss = Rmse },
        new("reviews", 1400, Published: "tables/review_polarity.tar.gz") { Loss = LogLoss },
        new("weather", 3600, Published: "tables/daily-min-temperatures.csv") { Loss = Rmse, Horizon = "1d" },
    ];

    public static void Run(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn", "lightgbm");
        if (peer is null)
        {
            return;
        }

        Outcome[] all = [.. QualityBench.Choose(report, [.. Known, .. SetAside]).Select(task => Try(report, peer, task))];
        Summarise(report, "tasks that chose the rules", Array.FindAll(all, each => Known.Contains(each.Task)));
        Summarise(report, "tasks set aside", Array.FindAll(all, each => SetAside.Contains(each.Task)));
    }

    public static void MeasureTimes(BenchReport report)
    {
        using QualityPeer? peer = QualityPeer.Start(report, "sklearn", "lightgbm");
        if (peer is null)
        {
            return;
        }

        List<Outcome> all = [];
        foreach (QualityTask task in QualityBench.Choose(report, [.. Known, .. SetAside]))
        {
            if (CompareTimes(report, task, peer.Write(task, QualityBench.Seeds(report)[^1])) is { } ratio)
            {
                all.Add(new Outcome(task, ratio));
            }
        }

        if (all.MaxBy(each => each.Ratio) is { } slowest)
        {
            report.Ours("time over one run of trees, worst task", slowest.Ratio, "times", atMost: 3, note: slowest.Task.Name);
        }
    }

    /// <summary>Both clones forecast each fresh row from a whole horizon before it, which is all that release 0.6.0 does.</summary>
    public static void CompareForecasts(BenchReport report)
    {
        if (Environment.GetEnvironmentVariable(Benchmark.BaselineVariable) is not { } clone)
        {
            report.Peer("another clone", null, "", "--beside names its folder");
            return;
        }

        using QualityPeer? peer = QualityPeer.Start(report, "sklearn", "lightgbm");
        QualityTask[] forecasts = [.. Known.Concat(SetAside).Where(task => task.Horizon is not null)];
        foreach (QualityTask task in peer is null ? [] : QualityBench.Choose(report, forecasts))
        {
            var pairs = Array.ConvertAll(
                QualityBench.Seeds(report), seed => (Ours: Forecast(peer!, task, seed, null), Other: Forecast(peer!, task, seed, clone)));
            report.Ours($"{task.Name}: RMSE over the other clone", pairs.Average(each => each.Ours.Loss / each.Other.Loss), "times",
                atMost: 1, note: string.Join("; ", pairs.Select(each => $"{each.Ours.Loss:G4} beside {each.Other.Loss:G4}")));
            report.Ours($"{task.Name}: time over the other clone", pairs.Average(each => each.Ours.Seconds / each.Other.Seconds),
                "times", atMost: 1.5);
        }
    }

    private static (double Loss, double Seconds) Forecast(QualityPeer peer, QualityTask task, int seed, string? clone)
    {
        Programs.OtherClone = clone;
        string folder = peer.Write(task, seed), file = WriteRun(folder, task, "auto", $"seed = {seed}\ndata.test-share = 0");
        double seconds = MeasuredCommand.Run(folder, "run", file, "--out", "out").Seconds;
        MeasuredCommand.Run(folder, "predict", "--model", "out/model.safetensors", "--data", "fresh.csv", "--to", "forecast.csv");
        return (peer.Score(Path.Combine(folder, "forecast.csv"), new { }).Ours, seconds);
    }

    private static void Summarise(BenchReport report, string name, Outcome[] outcomes)
    {
        if (outcomes is [])
        {
            return;
        }

        Outcome[] sorted = [.. outcomes.OrderBy(each => each.Ratio)];
        double median = (sorted[(sorted.Length - 1) / 2].Ratio + sorted[sorted.Length / 2].Ratio) / 2;
        report.Ours($"{name}: median over the reference", median, "times", atMost: report.IsQuick ? null : 1);
        report.Ours($"{name}: worst", sorted[^1].Ratio, "times", atMost: 1.05, note: sorted[^1].Task.Name);
    }

    private static Outcome Try(BenchReport report, QualityPeer peer, QualityTask task)
    {
        List<FreshScores> scores = [];
        foreach (int seed in QualityBench.Seeds(report))
        {
            // Without test rows, the model and the reference learn from the same rows.
            string folder = peer.Write(task, seed);
            string file = WriteRun(folder, task, "auto", $"seed = {seed}\ndata.test-share = 0");
            scores.Add(peer.Score(WarmCommands.Train(file, Path.Combine(folder, "fresh.csv")).Predictions, new { }));
        }

        double ratio = scores.Average(each => each.Ours / each.Pooled);
        report.Ours($"{task.Name}: over the reference", ratio, "times", note: $"{task.Loss} " + string.Join(
            "; ", scores.Select(each => $"{each.Ours:G4} beside {each.Pooled:G4} ({each.Reference})")));
        if (task.Horizon is not null)
        {
            double overSeason = scores.Average(each => each.Ours / each.LastSeason!.Value);
            report.Ours($"{task.Name}: over repeating the last season", overSeason, "times", atMost: 0.9);
        }

        return new Outcome(task, ratio);
    }

    /// <summary>Both runs have the default settings. Returns null if trees have no column to read.</summary>
    private static double? CompareTimes(BenchReport report, QualityTask task, string folder)
    {
        if (File.ReadLines(Path.Combine(folder, "sites.csv")).First() == "outcome,text,site")
        {
            return null;
        }

        double Time(string kind) =>
            WarmCommands.Train(WriteRun(folder, task, kind, ""), Path.Combine(folder, "fresh.csv")).Seconds;

        // The first run also pays for compilation, so it is not timed.
        WarmCommands.Train(WriteRun(folder, task, "auto", "data.test-share = 0"), Path.Combine(folder, "fresh.csv"));
        (double auto, double trees) = (Time("auto"), Time("trees"));
        report.Ours($"{task.Name}: time over trees", auto / trees, "times", note: $"{auto:0.0} s beside {trees:0.0} s");
        return auto / trees;
    }

    public static string WriteRun(string folder, QualityTask task, string kind, string further)
    {
        string file = Path.Combine(folder, $"{kind}-{further.Length}.conf");
        File.WriteAllLines(file,
        [
            $"model.kind = {kind}", "training.automatic = true", "partition.kind = natural", further,
            "data { source = csv, csv { file = sites.csv, label = outcome, key = site } }",
            $"data.regression = {(task.Loss == LogLoss ? "false" : "true")}",
            task.Horizon is null ? "" : "data.time-column = time",
            task.Horizon is null || kind != "auto" ? "" : $"model {{ horizon = {task.Horizon}, series = unit }}",
        ]);
        return file;
    }

    private sealed record Outcome(QualityTask Task, double Ratio);
}
