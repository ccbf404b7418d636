using System.Text.Json;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Quality;

/// <summary>Scores forecasts with the default settings at later origins, beside ETS that is refitted at each origin.</summary>
internal static class ForecastBench
{
    public static void Run(BenchReport report)
    {
        QualityTask[] tasks = [.. QualityBench.Choose(report, [.. ForecastSetups.Known, .. ForecastSetups.SetAside])];
        using QualityPeer? peer = QualityPeer.Start(report, "statsmodels", "joblib");
        if (peer is null)
        {
            return;
        }

        Outcome[] all = Array.ConvertAll(tasks, task => Try(report, peer, task));
        Summarise(report, "chose the rules", Array.FindAll(all, each => ForecastSetups.Known.Contains(each.Task)));
        Summarise(report, "set aside", Array.FindAll(all, each => ForecastSetups.SetAside.Contains(each.Task)));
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
        var outcome = new Outcome(task, peer.Measure(predictions), WarnsOfBaseline(result));
        Dictionary<string, double> scores = outcome.Scores;
        report.Ours($"{task.Name}: over ETS", scores["all"], "times", note: $"first step {scores["first"]:0.00}; over repeating "
            + $"{scores["naive"]:0.00}{(outcome.Warns ? ", warned" : "")}; {scores["within 80"]:0} and {scores["within 95"]:0} %");
        return outcome;
    }

    private static bool WarnsOfBaseline(JsonElement result) =>
        result.GetProperty("analysis").TryGetProperty("findings", out JsonElement findings)
        && findings.EnumerateArray().Any(finding => finding.GetProperty("is").ValueEquals("baseline-unbeaten"));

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

    private sealed record Outcome(QualityTask Task, Dictionary<string, double> Scores, bool Warns);
}
