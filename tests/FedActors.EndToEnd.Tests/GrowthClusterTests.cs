namespace FedActors.EndToEnd.Tests;

/// <summary>Site 3 joins a running training. It alone has the class warp and the line laser.</summary>
public sealed class GrowthClusterTests
{
    private const string Run = """
        name = parts
        run { cohort = all, uploads-min = 3, members-min = 3, rounds = 80 }
        training { automatic = true, clip-norm = 10 }
        data { source = declared, label = defect, test-share = 0.2 }

        """;

    [Fact]
    public void A_masked_model_grows_by_permission_without_a_quorum_and_stays_grown_after_restarts()
    {
        using var cluster = new Cluster(
            Run + "model.kind = softmax, aggregation { encryption = secagg-plus, dropout-rate = 0, corruption-rate = 0 }");
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        Site[] nodes = [Start(cluster, 0), Start(cluster, 1), Start(cluster, 2, Cluster.Paced)];
        seed.UntilRound(5);
        Stop(nodes[2]);

        Site newcomer = Start(cluster, 3);
        seed.Await(
            "decision", line => $"{line}".Contains("node.policy.permissions = [new-categories]", StringComparison.Ordinal));
        Assert.DoesNotContain(seed.Said("columns"), line => line.Sentence.Contains("warp", StringComparison.Ordinal));
        Stop(newcomer);
        Stop(nodes[1]);
        Start(cluster, 3, "node.policy.permissions=[new-categories]");
        int grown = seed.Await("model-grown").Int("round");

        Stop(seed);
        seed = cluster.Seed();
        Start(cluster, 1);
        seed.Until("run-ended");
        Assert.False(seed.HasSaid("model-grown"));
        string results = $"{OperatorCommand.Ask("results", "--run", "parts", "--wait", "--kit", kit)}";

        // A sixth of the three sites' test rows have the new class.
        SaidLine score = seed.Await("model", line => line.TryGetProperty("examples", out _));
        Assert.Equal(180, score.Int("examples"));
        Assert.InRange(score.Json.GetProperty("accuracy").GetDouble(), 0.95, 1);
        Assert.DoesNotContain("words-left-out", results, StringComparison.Ordinal);
        Assert.InRange(grown, 6, 70);
        Assert.InRange(MeasureRecall(cluster, "--run", "parts"), 0.9, 1);
        Assert.Equal(0, MeasureRecall(cluster, "--run", "parts", "--round", "0"));
        OperatorCommand.Run("verify", "--store", cluster.Store);
    }

    [Fact]
    public void If_the_model_cannot_grow_the_advised_command_includes_the_site()
    {
        using var cluster = new Cluster(Run + "model.kind = logistic, data.schema = { label = defect, classes = [crack, dent] }");
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        Array.ForEach([0, 1, 2], site => Start(cluster, site, Cluster.Paced));
        seed.UntilRound(2);
        OperatorCommand.Run("pause", "--kit", kit);
        Start(cluster, 3, "node.policy.permissions=[new-categories]");

        string advice = seed.Await("columns", line => $"{line}".Contains("--with", StringComparison.Ordinal)).Sentence;
        seed.Await("decision");
        OperatorCommand.Run([.. advice.Split('`')[1].Split(' ')[1..], "--kit", kit]);
        OperatorCommand.Run("results", "--run", "parts-2", "--wait", "--kit", kit);
        Assert.InRange(MeasureRecall(cluster, "--run", "parts-2"), 0.9, 1);
    }

    private static void Stop(Site site)
    {
        site.Terminate();
        site.End();
    }

    private static Site Start(Cluster cluster, int site, params string[] settings)
    {
        string file = WriteTable(cluster, site, site == 3 ? [0, 2] : [0, 1]);
        return cluster.Node(
            site, ["data.source=csv", "data.centres=1", "data.schema=null", $"data.csv.file=\"{file}\"", .. settings]);
    }

    private static string WriteTable(Cluster cluster, int site, int[] classes)
    {
        string[] names = ["crack", "dent", "warp"], lines = site >= 3 ? ["press", "laser"] : ["press", "forge"];
        var random = new Random(site);
        int Measure(bool isHigh) => random.Next(40) + (isHigh ? 50 : 0);
        string file = Path.ChangeExtension(cluster.RunFile, $"{site}.csv");
        File.WriteAllLines(file, random.GetItems(classes, 300)
            .Select(kind => $"{lines[random.Next(2)]},{Measure(kind == 1)},{Measure(kind == 2)},{names[kind]}")
            .Prepend("line,depth,bend,defect"));
        return file;
    }

    /// <summary>Exports a model, and returns the share of fresh warped parts that it finds.</summary>
    private static double MeasureRecall(Cluster cluster, params string[] choice)
    {
        string model = Path.ChangeExtension(cluster.RunFile, $"{choice[^1]}.safetensors"), answers = $"{model}.csv";
        OperatorCommand.Run(["model", "export", .. choice, "--to", model, "--kit", cluster.Operator()]);

        // These parts are all warped, so their bend is far from the mean of training.
        OperatorCommand.Run("predict", "--model", model, "--data", WriteTable(cluster, 4, [2]), "--to", answers,
            "--set", "data.csv.confirmed-units=[bend]");
        string[][] rows = [.. File.ReadLines(answers).Select(line => line.Split(','))];
        return rows[1..].Average(row => row[Array.IndexOf(rows[0], "prediction")] == "warp" ? 1.0 : 0);
    }
}
