namespace FedActors.Hosting.Tests.Library;

public sealed class MissedClassTests : LibraryTest
{
    private const string Missed = "class-missed";

    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Trees)]
    [InlineData(ModelType.Auto)]
    public async Task A_rare_class_inside_another_is_named_and_is_found_by_its_share(ModelType type)
    {
        int[] kinds = [2, .. Enumerable.Repeat(0, 8), .. Enumerable.Repeat(1, 8)];
        Site[] sites = [.. Patient.Hospitals.Select((name, seed) => Site.From(name, Draw(seed, kinds, third: 0.3)))];

        RunResult result = await RunAsync(Job.Classify(nameof(Part.Kind), type).With("data.test-share", 0.4), sites);

        Assert.Contains("the class k2:", Assert.Single(result.Findings, finding => finding.Kind == Missed).Message);
        Assert.InRange(result.Model.PredictAll(Draw(9, [2], third: 0.3))
            .Average(row => 8 * row.Scores[2] > Math.Max(row.Scores[0], row.Scores[1]) ? 1 : 0), 0.4, 1);
    }

    [Fact]
    public async Task A_class_that_stated_settings_lose_is_found_without_them()
    {
        int[][] kinds = [[0, 1], [0, 1], [0, 1], [0, 1, 2, 2]];
        Site[] sites = [.. kinds.Select((own, seed) => Site.From($"s{seed}", Draw(seed, own, third: 1.5)))];
        var free = Job.Classify(nameof(Part.Kind), ModelType.Linear);
        Job stated = free.With("strategy.name", "fedavg").With("training.optimizer", "adam")
            with { Rounds = 5, LearningRate = 0.01 };

        Assert.Contains("nor a strategy", Assert.Single((await SimulateAsync(stated, sites)).Findings, IsMissed).Message);
        Assert.DoesNotContain((await SimulateAsync(free, sites)).Findings, IsMissed);

        static bool IsMissed(RunFinding finding) => finding.Kind == Missed;
    }

    /// <param name="third">The distance of the third class from the first.</param>
    private static Part[] Draw(int seed, int[] kinds, double third)
    {
        var random = new Random(seed);
        double[] centres = [0, -3, third];
        double Noise() => Enumerable.Range(0, 3).Sum(_ => random.NextDouble());
        return [.. random.GetItems(kinds, 400).Select(kind => new Part(centres[kind] + Noise(), $"k{kind}"))];
    }

    private sealed record Part(double Width, string Kind);
}
