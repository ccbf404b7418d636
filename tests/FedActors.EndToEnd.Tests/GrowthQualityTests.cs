using System.Globalization;

namespace FedActors.EndToEnd.Tests;

/// <summary>Compares a site that joins halfway with the same site from the start, on 12,000 fresh rows of all sites.</summary>
public sealed class GrowthQualityTests
{
    private static readonly string[] Defects = ["crack", "dent", "pore", "rust", "warp"], Lines = ["press", "forge", "laser"];
    private static readonly int[][] DefectsBySite = [[0, 1, 2], [1, 2, 3], [0, 2, 3], [0, 4]];

    [Theory]
    [InlineData("class", "softmax", "none")]
    [InlineData("category", "softmax", "secagg-plus")]
    [InlineData("class", "mlp", "secagg-plus")]
    [InlineData("category", "mlp", "none")]
    public void Joining_halfway_costs_at_most_two_points(string word, string model, string encryption)
    {
        Assert.SkipUnless(Environment.GetEnvironmentVariable("FEDACTORS_FULL_SWEEPS") == "1", "FEDACTORS_FULL_SWEEPS is not 1.");
        string settings = $"model.kind = {model}, aggregation.encryption = {encryption}";
        settings += encryption == "none" ? "" : ", aggregation { dropout-rate = 0, corruption-rate = 0 }";
        Func<Random, int, string> draw = word == "class" ? DrawWithClass : DrawWithCategory;
        (double early, int rounds, _) = Train(settings, draw, joinsAt: 0);
        (double late, int total, int grown) = Train(settings, draw, rounds / 2);

        TestContext.Current.AddWarning(
            $"{word}, {settings}: {early:P1} in {rounds} rounds; grown in {grown}, {late:P1} in {total}");
        Assert.InRange(late, early - 0.02, 1);
    }

    private static (double Accuracy, int Rounds, int Grown) Train(string settings, Func<Random, int, string> draw, int joinsAt)
    {
        int first = joinsAt == 0 ? 4 : 3, grown = 0;
        using var cluster = new Cluster($$"""
            run { cohort = all, uploads-min = 3, members-min = {{first}}, deadline = auto }
            name = parts, training.automatic = true, {{settings}}
            data { source = declared, label = defect, test-share = 0.1 }
            """);
        string Write(int seed, IEnumerable<int> sites)
        {
            (string file, var random) = (Path.ChangeExtension(cluster.RunFile, $"{seed}.csv"), new Random(seed));
            File.WriteAllLines(file, sites.Select(site => draw(random, site)).Prepend("a,b,c,d,e,line,defect"));
            return file;
        }

        void Start(int site) => cluster.Node(site, "data.source=csv", "data.centres=1", "node.emulate.overhead=20ms",
            $"data.csv.file=\"{Write(site, Enumerable.Repeat(site, 600))}\"", "node.policy.permissions=[new-categories]");
        string kit = cluster.Operator(), model = $"{cluster.RunFile}.safetensors", answers = $"{model}.csv";
        Site seed = cluster.Seed(Cluster.LongLease);
        Enumerable.Range(0, first).ToList().ForEach(Start);
        if (joinsAt > 0)
        {
            seed.UntilRound(joinsAt);
            OperatorCommand.Run("pause", "--kit", kit);
            Start(3);
            grown = seed.Await("model-grown").Int("round");
            OperatorCommand.Run("resume", "--kit", kit);
        }

        int rounds = seed.Await("run-ended").Int("rounds");
        string fresh = Write(9, Enumerable.Range(0, 12_000).Select(row => row % 4));
        OperatorCommand.Run("model", "export", "--run", "parts", "--to", model, "--kit", kit);
        OperatorCommand.Run("predict", "--model", model, "--data", fresh, "--to", answers);
        int column = Array.IndexOf(File.ReadLines(answers).First().Split(','), "prediction");
        double accuracy = File.ReadLines(answers).Zip(File.ReadLines(fresh)).Skip(1)
            .Average(row => row.First.Split(',')[column] == row.Second.Split(',')[^1] ? 1.0 : 0);
        return (accuracy, rounds, grown);
    }

    private static string DrawWithClass(Random random, int site)
    {
        int defect = random.GetItems(DefectsBySite[site], 1)[0];
        double[] values = DrawNoise(random);
        values[defect] += 2;
        return Format(values, random.Next(2), defect);
    }

    private static string DrawWithCategory(Random random, int site)
    {
        int line = site == 3 ? 2 : random.Next(2);
        double[] values = DrawNoise(random);
        double logit = values[0] - values[1] + (line == 2 ? 1.5 : -1);
        return Format(values, line, random.NextDouble() < 1 / (1 + Math.Exp(-logit)) ? 1 : 0);
    }

    private static double[] DrawNoise(Random random) =>
        [.. Defects.Select(_ => Enumerable.Range(0, 12).Sum(_ => random.NextDouble()) - 6)];

    private static string Format(double[] values, int line, int defect) => string.Join(
        ',', [.. values.Select(value => value.ToString("F4", CultureInfo.InvariantCulture)), Lines[line], Defects[defect]]);
}
