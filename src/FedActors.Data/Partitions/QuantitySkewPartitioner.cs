namespace FedActors.Data.Partitions;

/// <summary>Centres of very different size, each a uniform sample of the set.</summary>
/// <remarks>
/// Every centre first gets the minimum; the rest is divided in proportion to the drawn weights, by largest remainder, lowest centre
/// first among equals.
/// </remarks>
/// <param name="examplesMin">The least that every centre holds, one or more.</param>
internal sealed class QuantitySkewPartitioner(Func<int, SeededRandom, double[]> drawWeights, int examplesMin) : IPartitioner
{
    /// <summary>Sizes in proportion to exp(sigma z), z standard normal; 0 gives equal sizes.</summary>
    public static QuantitySkewPartitioner LogNormal(double sigma, int examplesMin = 1) =>
        new((centres, random) => [.. Enumerable.Range(0, centres).Select(_ => random.NextLogNormal(0, sigma))], examplesMin);

    /// <summary>Sizes in proportion to rank^-exponent, with the ranks dealt at random; 0 gives equal sizes, 1 is Zipf's law.</summary>
    public static QuantitySkewPartitioner PowerLaw(double exponent, int examplesMin = 1) =>
        new((centres, random) => [.. PartitionSteps.ShuffledIndices(centres, random).Select(r => Math.Pow(r + 1, -exponent))], examplesMin);

    /// <summary>Sizes in proportion to (i + 1)^power for centre i: the last is the largest.</summary>
    /// <remarks>The linear and square partitioners of Flower Datasets, which have no least size and give the rest of the division to the last.</remarks>
    public static QuantitySkewPartitioner Growing(double power, int examplesMin = 1) =>
        new((centres, _) => [.. Enumerable.Range(1, centres).Select(i => Math.Pow(i, power))], examplesMin);

    /// <summary>Sizes in proportion to e^i for centre i: each is e times as large as the one before, as far as the least size lets it.</summary>
    /// <remarks>The exponential partitioner of Flower Datasets, with the same differences.</remarks>
    public static QuantitySkewPartitioner Exponential(int examplesMin = 1) =>
        new((centres, _) => [.. Enumerable.Range(1, centres).Select(i => Math.Exp(i - centres))], examplesMin);

    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        PartitionSteps.RequireEnough(input, centres, examplesMin);
        double[] weights = drawWeights(centres, PartitionSteps.Stream(seed));
        int[] sizes = Apportion(input.Examples - (centres * examplesMin), weights);
        for (int i = 0; i < centres; i++) { sizes[i] += examplesMin; }
        return PartitionSteps.Cut(PartitionSteps.ShuffledIndices(input.Examples, PartitionSteps.Stream(seed, part: 1)), sizes);
    }

    private static int[] Apportion(int total, double[] weights)
    {
        double sum = weights.Sum();
        double[] quotas = [.. weights.Select(w => w / sum * total)];
        int[] sizes = [.. quotas.Select(q => (int)q)];
        int missing = total - sizes.Sum();
        foreach (int i in Enumerable.Range(0, sizes.Length).OrderByDescending(i => quotas[i] - sizes[i]).Take(missing))
        {
            sizes[i]++;
        }

        return sizes;
    }
}
