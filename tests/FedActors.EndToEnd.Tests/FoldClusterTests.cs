using System.Globalization;
using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests cross-validation of a trained model on a seed node and nodes.</summary>
public sealed class FoldClusterTests
{
    private const int Sites = 4;

    [Fact]
    public void Folds_survive_a_restart_of_the_seed_and_leave_the_model_as_it_is_without_them()
    {
        using var cluster = new Cluster(PatientTables.Run(Sites), new ClusterShape { IsProxied = true });
        string files = PatientTables.Write(cluster, Sites, (_, patient) =>
            patient.Line("age,ward,pressure,outcome", ',', "1", "0", "surgery"));
        (string kit, string approver) = (cluster.Operator(), cluster.KitOf("node-0"));
        string[] run = ["validation.folds=3", $"run.uploads-min={Sites}"];
        string[] manual = ["--kit", approver, "--set", "node.policy.approval=manual"];
        Site seed = cluster.Seed(run);
        Site[] nodes = [.. Enumerable.Range(0, Sites).Select(site => cluster.Node(site,
        [
            .. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, files, site)),
            $"node.policy.approval={(site == 0 ? "manual" : "automatic")}",
        ]))];
        nodes[0].Until("decision", line => line.GetProperty("decision").GetString() == "waiting");
        Assert.Contains("cross-validated", OperatorCommand.Run(["site", "pending", .. manual]).ReplaceLineEndings(" "));
        cluster.Proxy().Delay = TimeSpan.FromMilliseconds(20);
        OperatorCommand.Run(["site", "approve", "hospitals", .. manual]);

        seed.Until("validation", line => Says(line, "fold 2"));
        seed.Terminate();
        seed.End();
        int mark = cluster.Log.Count;
        cluster.Proxy().Delay = TimeSpan.Zero;
        seed = cluster.Seed(run);
        string model = seed.Until("run-ended", after: mark).GetProperty("model").GetString()!;

        JsonElement result = OperatorCommand.Ask("results", "--kit", kit), scores = result.GetProperty("validation")[0];
        Assert.True(result.GetProperty("study").GetProperty("isMasked").GetBoolean());
        Assert.Equal(Sites * PatientTables.Rows, scores.GetProperty("all").GetProperty("rows").GetInt32());
        Assert.InRange(scores.GetProperty("all").GetProperty("auc").GetProperty("lower").GetDouble(), 0.95, 1);
        Assert.DoesNotContain(seed.Said("validation"), line => Says(line.Json, "fold 1"));
        Assert.Contains("Brier score", OperatorCommand.Run(["site", "results", .. manual]));

        OperatorCommand.Ask("start", cluster.RunFile, "--set", "name=plain", "--set", run[1], "--kit", kit);
        nodes[0].Until("decision", line =>
            line.GetProperty("decision").GetString() == "waiting" && line.GetProperty("run").GetString() == "plain");
        mark = cluster.Log.Count;
        OperatorCommand.Run(["site", "approve", "plain", .. manual]);
        Assert.Equal(model, seed.Until("run-ended", after: mark).GetProperty("model").GetString());
        Assert.DoesNotContain("damage", OperatorCommand.Run("verify", "--store", cluster.Store));
    }

    [Fact]
    public void Sites_that_describe_no_table_are_scored_under_their_own_threshold()
    {
        const string Schema = """
            data.schema { label = outcome, classes = [no, yes], columns = [{ name = age, kind = number, mean = 60, deviation = 15 }] }
            """;
        using var cluster = new Cluster($"{PatientTables.Run(3)}\n{Schema}");
        string files = PatientTables.Write(cluster, 3, (_, patient) =>
            patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        Site seed = cluster.Seed("validation.folds=2", "run.uploads-min=3");
        for (int site = 0; site < 3; site++)
        {
            cluster.Node(site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, files, site)), "node.policy.cell-min=8"]);
        }

        seed.Until("run-ended");

        JsonElement result = OperatorCommand.Ask("results", "--kit", cluster.Operator());
        Assert.Contains("This model is approximate", result.GetRawText());
        Assert.Equal(8, result.GetProperty("study").GetProperty("cellMin").GetInt32());
        Assert.Equal(3 * PatientTables.Rows, result.GetProperty("validation")[0].GetProperty("all").GetProperty("rows").GetInt32());
    }

    private static bool Says(JsonElement line, string words) =>
        line.GetProperty("text").GetString()!.Contains(words, StringComparison.Ordinal);
}
