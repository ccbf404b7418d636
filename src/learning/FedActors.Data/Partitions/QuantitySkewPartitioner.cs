namespace FedActors.Data.Partitions;

/// <summary>Creates sites of very different sizes, each with a uniform sample of the data set.</summary>
/// <remarks>
/// Every site first gets the minimum number of examples. The remaining examples are divided in proportion to the drawn weights
/// by the largest-remainder method, with ties going to the lowest site index.
/// </remarks>
/// <param name="examplesMin">The minimum number of examples per site, at least 1.</param>
internal sealed class QuantitySkewPartitioner(Func<int, SeededRandom, double[]> drawWeights, int examplesMin) : IPartitioner
{
    /// <summary>
    /// Creates a partitioner with site sizes proportional to exp(sigma z), where z is standard normal. A sigma of 0 gives equal
    /// sizes.
    /// </summary>
    public static QuantitySkewPartitioner LogNormal(double sigma, int examplesMin = 1) =>
        new((centres, random) => [.. Enumerable.Range(0, centres).Select(_ => random.NextLogNormal(0, sigma))], examplesMin);

    /// <summary>
    /// Creates a partitioner with site sizes proportional to rank^-exponent, with ranks assigned at random. An exponent of 0
    /// gives equal sizes, and 1 is Zipf's law.
    /// </summary>
    public static QuantitySkewPartitioner PowerLaw(double exponent, int examplesMin = 1) =>
        new((centres, random) => [.. PartitionSteps.ShuffledIndices(centres, random).Select(r => Math.Pow(r + 1, -exponent))], examplesMin);

    /// <summary>
    /// Creates a partitioner in which the size of site i is proportional to (i + 1)^power, so that the last site is the
    /// largest.
    /// </summary>
    /// <remarks>
    /// Based on the linear and square partitioners of Flower Datasets, which have no minimum size and give the remainder to the
    /// last site.
    /// </remarks>
    public static QuantitySkewPartitioner Growing(double power, int examplesMin = 1) =>
        new((centres, _) => [.. Enumerable.Range(1, centres).Select(i => Math.Pow(i, power))], examplesMin);

    /// <summary>Creates a partitioner in which the size of site i is proportional to e^i, subject to the minimum size.</summary>
    /// <remarks>
    /// Based on the exponential partitioner of Flower Datasets, which has no minimum size and gives the remainder to the last
    /// site.
    /// </remarks>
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
