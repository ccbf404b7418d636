using FedActors.Data.Published;
using FedActors.Simulation.Scenarios;
using FedActors.Simulation.Tests.Scenarios;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>Checks the accuracy that ordinary runs must reach on real and generated data.</summary>
[Trait("Category", "Learning")]
public sealed class LearningMarkTests(ITestOutputHelper output)
{
    private double MeanOfLast(Played played, int rounds)
    {
        double mean = played.Rows.TakeLast(rounds).Average(row => row.EvaluatedAccuracy!.Value);
        output.WriteLine($"{played.Summary.Scenario} seed {played.Summary.Seed}: mean accuracy of the last {rounds} of {played.Rows.Count} rounds {mean:0.0000}");
        return mean;
    }

    private static string FashionMnist()
    {
        string? directory = DatasetLocation.Find("fashion-mnist");
        Assert.SkipWhen(directory is null, "fashion-mnist is not there: set FEDACTORS_DATA or fetch it with fedactors data fashion-mnist.");
        return directory!;
    }

    private static Played Fashion(params string[] settings) =>
        Played.Of("fashion-mnist", new ScenarioOverrides { DataDirectory = FashionMnist(), Settings = settings });

    [Fact]
    public void Fashion_mnist_divided_evenly_reaches_what_the_reference_reaches() =>
        Assert.InRange(MeanOfLast(Fashion("partition.kind=iid"), 5), 0.87, 0.90);

    [Fact]
    public void Fashion_mnist_in_two_shards_each_reaches_what_the_reference_reaches() =>
        Assert.InRange(MeanOfLast(Fashion(), 10), 0.76, 0.83);

    /// <summary>
    /// An independent implementation gave 0.625 to 0.865 on four other data sets. The benchmark <c>learning</c> checks
    /// three more data sets and the mean.
    /// </summary>
    [Fact]
    public void Synthetic_1_1_is_learnt_by_plain_averaging()
    {
        Played played = Played.Of("synthetic", "seed=2");

        Assert.Equal((2000, 0), (played.Summary.ClientUpdates, played.Summary.Stragglers));
        Assert.InRange(MeanOfLast(played, 10), 0.55, 0.92);
    }

    [Fact]
    public void The_number_of_threads_changes_no_bit_of_a_trained_perceptron()
    {
        string? directory = DatasetLocation.Find("fashion-mnist");
        string[] generated = ["data.source=blobs", "data.blobs.features=50", "partition.kind=iid"];
        string[] digests = [.. ((int[])[1, 2, 4]).Select(threads => Played.Of("fashion-mnist", new ScenarioOverrides
        {
            Rounds = 5,
            Threads = threads,
            DataDirectory = directory,
            Settings = directory is null ? generated : [],
        }).Summary.ModelDigest)];
        Assert.All(digests, digest => Assert.Equal(digests[0], digest));
    }
}
