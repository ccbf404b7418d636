using System.Text.Json;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>Scores forecasts with the default settings at later origins, beside ETS that is refitted at each origin.</summary>
internal static class ForecastBench
{
    // A forecast loses badly with this many times the error of the best peer.
    private const double BadLoss = 1.5;

    // The median of that ratio in all set-ups at commit a6c83fc02, whose corrections had no bound.
    private const double EarlierMedian = 0.9514;

    public static void Run(BenchReport report)
    {
        QualityTask[] tasks = [.. QualityBench.Choose(report, ForecastSetups.All)];
        using QualityPeer? peer = QualityPeer.Start(report, "statsmodels", "joblib");
        if (peer is null)
        {
            return;
        }

        Outcome[] all = Array.ConvertAll(tasks, task => Try(report, peer, task));
        Summarise(report, "chose the rules", Array.FindAll(all, each => ForecastSetups.Known.Contains(each.Task)));
        Summarise(report, "set aside", Array.FindAll(all, each => ForecastSetups.SetAside.Contains(each.Task)));
        SummariseLosses(report, all);
    }

    /// <summary>Writes the run file for a folder's <c>sites.csv</c>.</summary>
    public static string WriteRun(string folder, string horizon)
    {
        string file = Path.Combine(folder, "forecast.conf");
        File.WriteAllText(file, $$"""
            model { kind = auto, horizon = "{{horizon}}", series = unit }
            data { source = csv, regression = true, time-column = time, csv { file = sites.csv, label = outcome, key = site } }
            training.automatic = true
            partition.kind = natural
            """);
        return file;
    }

    private static Outcome Try(BenchReport report, QualityPeer peer, QualityTask task)
    {
        string folder = peer.Write(task, seed: 1), results = Path.Combine(folder, "out");
        string predictions = Path.Combine(folder, "predictions.csv");
        WarmCommands.Run("run", WriteRun(folder, task.Horizon!), "--out", results, "--json");
        WarmCommands.Run(
            "predict", "--model", Path.Combine(results, "model.safetensors"), "--data", Path.Combine(folder, "fresh.csv"),
            "--to", predictions, "--interval", "80,95");
        JsonElement result = JsonElement.Parse(File.ReadAllText(Path.Combine(results, "result.json")));
        var outcome = new Outcome(task, peer.Measure(predictions), ListWarnings(result));
        Dictionary<string, double> scores = outcome.Scores;
        report.Ours($"{task.Name}: over ETS", scores["all"], "times", note: $"first step {scores["first"]:0.00}; "
            + $"over repeating {scores["naive"]:0.00}{(outcome.Warns ? ", warned" : "")}; "
            + $"{scores["within 80"]:0} and {scores["within 95"]:0} %");
        return outcome;
    }

    /// <summary>Returns the findings that compare the model with a simple forecast.</summary>
    private static JsonElement[] ListWarnings(JsonElement result) =>
        result.GetProperty("analysis").TryGetProperty("findings", out JsonElement findings)
            ? [.. findings.EnumerateArray().Where(each => NameKind(each) is "baseline-unbeaten" or "smoothing-better")]
            : [];

    private static string? NameKind(JsonElement finding) => finding.GetProperty("is").GetString();

    /// <summary>Compares each forecast with the better of repeating and ETS.</summary>
    private static void SummariseLosses(BenchReport report, Outcome[] all)
    {
        if (all.Length < ForecastSetups.All.Length)
        {
            return;
        }

        Outcome[] aside = Array.FindAll(all, each => ForecastSetups.BreaksSetAside.Contains(each.Task));
        Outcome[] lost = Array.FindAll(all, each => each.Scores["best"] > BadLoss);
        Outcome[] silent = Array.FindAll(lost, each => !each.StatesRatio);
        static string Name(Outcome[] outcomes) =>
            string.Join(", ", outcomes.Select(each => $"{each.Task.Name} {each.Scores["best"]:0.00}"));
        report.Ours("breaks, set aside: median over the better of repeating and ETS", FindMedian(aside, "best"), "times");
        report.Ours("all: median over the better of repeating and ETS", FindMedian(all, "best"), "times", atMost: EarlierMedian);
        report.Ours($"all: above {BadLoss} times that", 100.0 * lost.Length / all.Length, "%", atMost: 10, note: Name(lost));
        report.Ours("all: of those, not warned with a figure", silent.Length, "set-ups", atMost: 0, note: Name(silent));
    }

    private static void Summarise(BenchReport report, string half, Outcome[] all)
    {
        if (all is [] || report.IsQuick)
        {
            return;
        }

        report.Ours($"{half}: median over ETS", FindMedian(all, "all"), "times", atMost: 1);
        report.Ours($"{half}: the same for the first step", FindMedian(all, "first"), "times", atMost: 1.05);
        if (Array.FindAll(all, each => each.Task.SharesSeason) is [_, ..] sharing)
        {
            report.Ours($"{half}: the same for short series with a shared season", FindMedian(sharing, "all"), "times", atMost: 0.9);
        }

        if (all.Where(each => !each.Warns).MaxBy(each => each.Scores["naive"]) is { } worst)
        {
            report.Ours(
                $"{half}: over repeating, worst without a warning", worst.Scores["naive"], "times", atMost: 1.1, note: worst.Task.Name);
        }

        report.Ours($"{half}: within the 80 % interval, median", FindMedian(all, "within 80"), "%", atLeast: 75, atMost: 85);
        report.Ours($"{half}: within the 95 % interval, median", FindMedian(all, "within 95"), "%", atLeast: 91, atMost: 98);
    }

    private static double FindMedian(Outcome[] outcomes, string score)
    {
        double[] sorted = [.. outcomes.Select(each => each.Scores[score]).Order()];
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private sealed record Outcome(QualityTask Task, Dictionary<string, double> Scores, JsonElement[] Warnings)
    {
        public bool Warns => Warnings.Any(each => NameKind(each) == "baseline-unbeaten");

        public bool StatesRatio => Warnings.Any(each => each.TryGetProperty("ratio", out _));
    }
}
