using FedActors.Core;
using FedActors.Core.Randomness;
using FedActors.Data.Partitions;
using FedActors.Learning.Partitions;

namespace FedActors.Learning.Tests.Partitions;

public sealed class ContinuousPartitionerTests : PartitionerContract
{
    private protected override IPartitioner Create() => new Numbered(new ContinuousPartitioner(0.7));

    [Fact]
    public void Complete_correlation_leaves_no_overlap()
    {
        int[][] partition = new ContinuousPartitioner(1).Partition(Keyed(["3", "-1", "2.5", "1e1", "0", "7"]), 3, 1);
        Assert.Equal<int[]>([[1, 4], [0, 2], [3, 5]], partition);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    [InlineData(0.9)]
    [InlineData(1)]
    public void Centres_correlate_with_the_number_as_asked(double correlation)
    {
        var random = new SeededRandom(1, 0, 0, RandomPurpose.World);
        double[] numbers = [.. Enumerable.Range(0, 20_000).Select(_ => 40 + (12 * random.NextGaussian()))];
        int[][] partition = new ContinuousPartitioner(correlation).Partition(Keyed([.. numbers.Select(number => number.ToString("R"))]), 200, 1);

        // The correlation between a normal variable and its ranks is sqrt(3 / pi).
        double[] centres = new double[numbers.Length];
        foreach ((int centre, int[] held) in partition.Index())
        {
            Array.ForEach(held, example => centres[example] = centre);
        }

        Assert.Equal(correlation * Math.Sqrt(3 / Math.PI), Correlation(numbers, centres), 0.02);
    }

    [Fact]
    public void What_is_no_number_is_refused_with_its_example()
    {
        Assert.Contains("example 2 has \"ward\"", Refusal(Keyed(["1", "ward"])));
        Assert.Contains("data.csv.key", Refusal(PartitionInput.Unlabelled(2)));
        Assert.Contains("standard deviation is 0", Refusal(Keyed(["4", "4"])));

        static string Refusal(PartitionInput input) => Assert.Throws<MalformedInputException>(() => new ContinuousPartitioner(1).Partition(input, 2, 1)).Message;
    }

    private static PartitionInput Keyed(string[] keys) => PartitionInput.Unlabelled(keys.Length, keys);

    private static double Correlation(double[] x, double[] y)
    {
        double meanX = x.Average(), meanY = y.Average();
        return x.Zip(y, (a, b) => (a - meanX) * (b - meanY)).Sum()
            / Math.Sqrt(x.Sum(a => (a - meanX) * (a - meanX)) * y.Sum(b => (b - meanY) * (b - meanY)));
    }

    /// <summary>Adapts the contract's string keys by using their alphabetical rank as a number.</summary>
    private sealed class Numbered(IPartitioner partitioner) : IPartitioner
    {
        public int[][] Partition(PartitionInput input, int centres, ulong seed) =>
            partitioner.Partition(PartitionInput.Unlabelled(input.Examples, [.. input.Keys!.Select(key => key["key ".Length..])]), centres, seed);
    }
}
