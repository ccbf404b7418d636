using System.Text.Json;
using FedActors.Bench.Harness;
using FedActors.Bench.Python;
using FedActors.Data.Published;

namespace FedActors.Bench.Quality;

/// <summary>Scores each site's model on its fresh rows, in the tables that <c>site_tables.py</c> has set aside.</summary>
internal static class SiteModelBench
{
    public static void Run(BenchReport report)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("fedactors-sites-");
        try
        {
            if (DatasetLocation.Find("rdatasets") is not { } data
                || AskPeer("write", folder.FullName, data, report.IsQuick ? "quick" : "all") is null)
            {
                report.Skip("site models", "it needs the tables of site_tables.py as rdatasets/PACKAGE/NAME.csv in "
                    + "FEDACTORS_DATA, and pandas, scikit-learn and LightGBM in FEDACTORS_PYTHON");
                return;
            }

            foreach (DirectoryInfo task in folder.GetDirectories())
            {
                report.Progress(task.Name);
                Train(task.FullName);
            }

            string losses = AskPeer("score", folder.FullName) ?? throw new IOException("site_references.py has failed.");
            Report(report, JsonSerializer.Deserialize<Losses[]>(losses, JsonSerializerOptions.Web)!);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static string? AskPeer(params string[] arguments) => PythonPeer.RunProgram(
        ScriptFederation.Python, ["-B", Path.Combine(AppContext.BaseDirectory, "Quality", "site_references.py"), .. arguments]);

    private static void Train(string task)
    {
        WarmCommands.Run("run", $"{task}/run.conf", "--out", $"{task}/out", "--site-models", $"{task}/sites", "--threads", "1");
        foreach (string model in Directory.GetFiles($"{task}/sites", "s?.safetensors").Append($"{task}/out/model.safetensors"))
        {
            WarmCommands.Run(
                "predict", "--model", model, "--data", $"{task}/fresh.csv", "--to", Path.ChangeExtension(model, "csv"));
        }
    }

    // The short form has too few sites for the marks.
    private static void Report(BenchReport report, Losses[] all)
    {
        Losses[] sites = Array.FindAll(all, each => each.Alone is not null), alike = [.. all.Except(sites)];
        double? Mark(double value) => report.IsQuick ? null : value;
        Losses worst = sites.MaxBy(each => each.Combined / each.Alone)!;
        report.Ours("loss over the site alone, mean", sites.Average(each => each.Combined / each.Alone), "times", atMost: Mark(1),
            note: $"{sites.Length} sites of {sites.DistinctBy(each => each.Table).Count()} tables");
        report.Ours("sites above 1.05 times that loss", sites.Average(each => each.Combined > 1.05 * each.Alone ? 100 : 0), "%",
            atMost: Mark(10), note: $"the worst has {worst.Combined / worst.Alone:0.000}, in {worst.Table}");
        report.Ours("loss over pooled training with the site as a feature, mean",
            sites.Average(each => each.Combined / each.Pooled), "times", atMost: Mark(1));
        report.Ours("alike sites: loss over the global model, mean", alike.Average(each => each.Combined / each.Global), "times",
            atMost: Mark(1.01), note: $"the worst has {alike.Max(each => each.Combined / each.Global):0.000}");
        report.Ours("global model: loss over the site alone, mean", sites.Average(each => each.Global / each.Alone), "times");
        report.Ours("global model: sites above 1.05 times that loss",
            sites.Average(each => each.Global > 1.05 * each.Alone ? 100 : 0), "%");
    }

    /// <summary>The RMSEs or log losses on one site's fresh rows. Alike sites have no references.</summary>
    private sealed record Losses(string Table, double Combined, double Global, double? Alone, double? Pooled);
}
