using FedActors.Data.Examples;
using FedActors.Data.Published;
using FedActors.Learning.Datasets;
using FedActors.Simulation.Tests.Scenarios;
using Shared.Learning;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>
/// Checks that strategies reproduce the rankings and, if available, the figures of their papers or of independent
/// implementations.
/// </summary>
[Trait("Category", "Learning")]
public sealed class StrategyMarkTests(ITestOutputHelper output)
{
    /// <summary>Each data set shows the expected order by itself, so one is enough unless FEDACTORS_FULL_SWEEPS is 1.</summary>
    public static TheoryData<int> DataSets { get; } =
        Environment.GetEnvironmentVariable("FEDACTORS_FULL_SWEEPS") == "1" ? [0, 1, 2, 3] : [0];

    /// <summary>The expected values were generated with numpy 1.24.</summary>
    [Theory]
    [InlineData(0, new[] { 789, 1322, 1791, 2169, 1905, 10749, 2514, 598, 149, 363 })]
    [InlineData(3, new[] { 503, 551, 579, 205, 159, 1669, 2052, 1389, 135, 892 })]
    public void Data_sets_of_the_published_generator_are_the_published_ones(int seed, int[] examplesByClass)
    {
        SiteSets sets = PublishedSynthetic.Draw((uint)seed);
        int[] found = new int[10];
        foreach (ExampleSet set in sets.Train.Concat(sets.Test))
        {
            foreach (int label in set.Labels)
            {
                found[label]++;
            }
        }

        Assert.Equal(examplesByClass, found);
    }

    /// <summary>The benchmark <c>learning</c> checks this ranking in the larger setting of the FedProx paper.</summary>
    [Theory]
    [MemberData(nameof(DataSets))]
    public void With_nine_slow_machines_of_ten_partial_work_beats_dropping_them_and_a_proximal_term_beats_both(int dataSet)
    {
        int seed = dataSet + 1;
        double held = OfSlowMachines(seed), free = OfSlowMachines(seed, "strategy.name=fedavg"), dropped = OfSlowMachines(seed, "strategy.name=fedavg", "run.task-sizing.enabled=false");
        output.WriteLine($"seed {seed}: held together {held:0.000}, partial work kept {free:0.000}, dropped {dropped:0.000}");
        Assert.True(held > free + 0.01 && free > dropped + 0.1, $"{held:0.000} > {free:0.000} > {dropped:0.000}");
    }

    private static double OfSlowMachines(int seed, params string[] settings) =>
        Played.Of("partial-work", [$"seed={seed}", .. settings]).Rows.TakeLast(50).Average(row => row.EvaluatedAccuracy!.Value);

    /// <summary>An independent implementation gave 0.668 for the worst site with q = 0 and 0.742 with q = 5.</summary>
    [Fact]
    public void Fairness_raises_the_worst_of_three_centres()
    {
        ImageSet images = FashionMnist();
        double plain = PublishedSettings.WorstOfThree(0, images), fair = PublishedSettings.WorstOfThree(5, images);
        output.WriteLine($"worst centre: q = 0 {plain:0.000}, q = 5 {fair:0.000}");
        Assert.True(fair >= plain + 0.05, $"q = 5 {fair:0.000}, q = 0 {plain:0.000}");
    }

    /// <summary>
    /// Published runs of Ditto and FedPer on such data reach 0.974 with a convolutional network. A perceptron is a few points
    /// lower.
    /// </summary>
    [Theory]
    [InlineData("name = ditto, ditto.lambda = 0.1")]
    [InlineData("name = fedper")]
    public void Models_of_their_own_fit_centres_that_differ(string strategy)
    {
        (double personal, double global) = PublishedSettings.OfTheirOwn(strategy, FashionMnist());
        output.WriteLine($"{strategy}: the centres' own models {personal:0.000}, the global one {global:0.000}");
        Assert.True(personal > 0.93, $"{personal:0.000}");
    }

    [Fact]
    public void Normalisation_of_their_own_fits_centres_whose_cameras_differ()
    {
        ImageSet images = FashionMnist();
        double global = PublishedSettings.OfTheirCameras("name = fedavg", images).Global, personal = PublishedSettings.OfTheirCameras("name = fedbn", images).Personal;
        output.WriteLine($"FedBN {personal:0.000}, FedAvg {global:0.000}");
        Assert.True(personal > global + 0.05, $"FedBN {personal:0.000}, FedAvg {global:0.000}");
    }

    private static ImageSet FashionMnist()
    {
        string? directory = DatasetLocation.Find("fashion-mnist");
        Assert.SkipWhen(directory is null, "fashion-mnist is not there: set FEDACTORS_DATA or fetch it with fedactors data fashion-mnist.");
        return ImageSet.Load(directory!);
    }
}
