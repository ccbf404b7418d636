using System.Text.Json;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Trees;

/// <summary>The quality of federated trees compared with that of XGBoost and LightGBM on the pooled rows.</summary>
internal static class TreeScoreBench
{
    private const int Trees = 100;

    /// <summary>Trains on the sites of each reference table and scores its test rows.</summary>
    public static void Scores(BenchReport report)
    {
        if (BenchData.Find("analyses", "recipes.json") is not { } folder)
        {
            report.Skip("test scores", "there is no folder analyses under FEDACTORS_DATA");
            return;
        }

        JsonElement recipes = JsonElement.Parse(File.ReadAllText(Path.Combine(folder, "recipes.json"))).GetProperty("trees");
        foreach (JsonProperty recipe in recipes.EnumerateObject().Take(report.IsQuick ? 1 : int.MaxValue))
        {
            report.Progress($"training on {recipe.Name}");
            (TreeTable[] sites, TreeTable test) = Read(folder, recipe.Value);
            using var peer = new TreePeer(sites, test);
            (string Library, string Note, double? Score)[] peers = [.. TreePeer.Libraries.Select(library =>
                peer.Run("train", library, Trees) is var result && result.Seconds is null
                    ? (library, result.Note, (double?)null) : (library, result.Note, ScoreOf(test, peer.Predictions())))];
            string metric = test.Classes switch { 0 => "RMSE", 2 => "AUC", _ => "accuracy" }, unit = test.Classes == 0 ? "" : "%";
            double? xgboost = peers[0].Score;
            report.Ours($"{recipe.Name}: test {metric}, {sites.Length} sites", ScoreOf(test, TimedTraining.Run(sites, Trees).Predict(test)),
                unit, atLeast: test.Classes == 0 ? null : xgboost - (test.Classes == 2 ? 0.3 : 0.5),
                atMost: test.Classes == 0 ? 1.01 * xgboost : null);
            Array.ForEach(peers, each => report.Peer($"{recipe.Name}: {each.Library}, pooled", each.Score, unit, each.Note));
        }
    }

    /// <summary>Trains with XGBoost's bin edges and compares the probabilities of all training rows.</summary>
    public static void Agreement(BenchReport report)
    {
        const int Rows = 4000;
        report.Progress("training with XGBoost's bin edges");
        var all = TreeTable.Generate(Rows, site: 0);
        using var peer = new TreePeer([all], all);
        PeerResult xgboost = peer.Run("train", TreePeer.XGBoost, Trees);
        if (xgboost.Edges is null)
        {
            report.Peer("XGBoost's probabilities", null, "", xgboost.Note);
            return;
        }

        TreeTable[] sites = [.. Enumerable.Range(0, Rows).Chunk(Rows / TreeTable.SiteCount).Select(all.Subset)];
        double distance = Distance(TimedTraining.Run(sites, Trees, edges: xgboost.Edges).Predict(all), peer.Predictions());
        report.Ours($"largest difference from XGBoost's probabilities, {Rows:#,0} rows, {Trees} trees, same edges", distance * 1e6,
            "millionths", atMost: 10, note: xgboost.Note);
    }

    public static double Distance(double[] ours, double[] theirs) =>
        ours.Length == theirs.Length ? ours.Zip(theirs).Max(pair => Math.Abs(pair.First - pair.Second)) : double.NaN;

    private static (TreeTable[] Sites, TreeTable Test) Read(string folder, JsonElement recipe)
    {
        string[][] lines =
            [.. File.ReadLines(Path.Combine(folder, $"{recipe.GetProperty("file")}")).Select(line => line.Replace("\"", "").Split(','))];
        (string[] names, string[][] rows, string label) = (lines[0], lines[1..], $"{recipe.GetProperty("label")}");
        string[] others = [label, "site", "set", .. recipe.TryGetProperty("without", out JsonElement list) ? list.Deserialize<string[]>()! : []];
        var table = TreeTable.Parse(
            names, rows, [.. names.Except(others).Append(label).Select(name => Array.IndexOf(names, name))],
            recipe.GetProperty("task").ValueEquals("regression"));
        ILookup<bool, int> isTest = Enumerable.Range(0, rows.Length).ToLookup(row => rows[row][Array.IndexOf(names, "set")] == "test");
        return ([.. isTest[false].GroupBy(row => rows[row][Array.IndexOf(names, "site")]).Select(table.Subset)], table.Subset(isTest[true]));
    }

    /// <summary>Returns the RMSE of numbers, the AUC of two classes or the accuracy of more, the latter two in per cent.</summary>
    private static double ScoreOf(TreeTable test, double[] predictions)
    {
        (double Label, double[] Scores)[] rows = [.. test.Values[^1].Zip(predictions.Chunk(Math.Max(1, test.Classes)))];
        ILookup<double, double> byClass = rows.ToLookup(row => row.Label, row => row.Scores[^1]);
        return test.Classes switch
        {
            0 => Math.Sqrt(rows.Average(row => Math.Pow(row.Label - row.Scores[0], 2))),
            2 => byClass[1].Average(positive => byClass[0].Average(negative => 50.0 * (Math.Sign(positive - negative) + 1))),
            _ => rows.Average(row => Array.IndexOf(row.Scores, row.Scores.Max()) == row.Label ? 100.0 : 0),
        };
    }
}
