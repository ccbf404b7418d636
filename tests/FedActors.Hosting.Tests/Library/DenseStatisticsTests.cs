using System.Globalization;

namespace FedActors.Hosting.Tests.Library;

/// <summary>A built-in network with batch normalisation, at plants whose gauges have different offsets.</summary>
public sealed class DenseStatisticsTests : LibraryTest
{
    private const int Plants = 3;

    private static readonly Job Dense =
        Job.Classify(nameof(Gauges.Fault)).With("model.kind", "mlp").With("model.normalisation", "batch") with { Rounds = 40 };

    [Fact]
    public async Task Each_plant_gets_its_own_statistics_and_a_new_plant_adapts_the_model()
    {
        RunResult result = await RunAsync(Dense, DrawSites(offset: 2));
        Gauges[] unlabelled = Draw(seed: 20, offset: 6), fresh = Draw(seed: 21, offset: 6);
        result.Model.Save(PathOf("global.safetensors"));
        File.WriteAllLines(PathOf("new.csv"), ["A,B,C", "1,broken,1", .. unlabelled.Select(row => row.ToLine())]);

        (string said, string warned) =
            RunCommandWithErrors("model", "adapt", "--model", "global.safetensors", "--data", "new.csv", "--to", "new.safetensors");

        double own = Enumerable.Range(0, Plants).Average(plant =>
            Score(result.GetSiteModel($"plant-{plant}", Cancellation).Recommended, Draw(10 + plant, 2 * plant)));
        Assert.Contains(result.Findings, finding => finding.Kind == "normalisation-misfit");
        Assert.InRange(own, 0.9, 1);
        Assert.Equal(own, result.Scores["accuracy"].Value, 0.05);
        Assert.InRange(Score(result.Model, fresh), 0, 0.75);
        Assert.InRange(Score(result.Model.AdaptTo(unlabelled), fresh), 0.9, 1);
        Assert.Equal(result.Model.AdaptTo(unlabelled).Digest, FederatedModel.Load(PathOf("new.safetensors")).Digest);
        Assert.Contains("adapted to 400 examples", said);
        Assert.Contains("line 2 is skipped", warned);
    }

    [Fact]
    public async Task Alike_plants_get_no_finding_and_a_manual_run_keeps_its_model()
    {
        RunResult alike = await RunAsync(Dense, DrawSites(offset: 0));
        RunResult manual = await RunAsync(Dense.With("training.automatic", false) with { Rounds = 3 }, DrawSites(offset: 2));

        Assert.DoesNotContain(
            alike.Findings.Concat(manual.Findings),
            finding => finding.Kind.StartsWith("normalisation", StringComparison.Ordinal));
        Assert.Null(manual.GetSiteModel("plant-0", Cancellation).Personalised);
    }

    [Fact]
    public async Task The_scores_of_fedbn_are_those_of_the_personalised_models()
    {
        Job job = Dense.With("strategy.name", "fedbn") with { Rounds = 10, LearningRate = 0.05 };

        RunResult result = await RunAsync(job, DrawSites(offset: 2));

        double own = Enumerable.Range(0, Plants).Average(plant =>
            Score(result.GetSiteModel($"plant-{plant}", Cancellation).Model, Draw(10 + plant, 2 * plant)));
        Assert.InRange(own, 0.88, 1);
        Assert.Equal(own, result.Scores["accuracy"].Value, 0.05);
    }

    [Fact]
    public async Task A_model_without_batch_normalisation_cannot_be_adapted()
    {
        RunResult result = await RunAsync(Mortality);

        var error = Assert.Throws<InvalidModelException>(() => result.Model.AdaptTo(Patient.Draw(9)));
        Assert.Contains("no batch normalisation", error.Message);
    }

    private static Site[] DrawSites(double offset) =>
        [.. Enumerable.Range(0, Plants).Select(plant => Site.From($"plant-{plant}", Draw(plant, offset * plant)))];

    private static Gauges[] Draw(int seed, double offset)
    {
        var random = new Random(seed);
        double Read() => Math.Round((4 * random.NextDouble()) - 2, 3);
        return [.. Enumerable.Range(0, 400).Select(_ => (A: Read(), B: Read(), C: Read())).Select(read =>
            new Gauges(read.A + offset, read.B + offset, read.C + offset, read.A + read.B + read.C > 0 ? "yes" : "no"))];
    }

    private static double Score(FederatedModel model, Gauges[] rows) =>
        model.PredictAll(rows).Zip(rows).Average(each => each.First.Class == each.Second.Fault ? 1 : 0);

    private sealed record Gauges(double A, double B, double C, string Fault)
    {
        public string ToLine() => string.Create(CultureInfo.InvariantCulture, $"{A:R},{B:R},{C:R}");
    }
}
