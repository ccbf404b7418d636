namespace FedActors.Data.Partitions;

/// <summary>Divides each class among the sites in proportions drawn from a symmetric Dirichlet distribution.</summary>
/// <remarks>
/// Q. Li et al., "Federated learning on non-IID data silos: an experimental study" (NIID-Bench), ICDE 2022, section IV. For
/// each class, draw proportions p ~ Dir(alpha), exclude sites that already hold an equal share of all examples, renormalise p
/// and split the class. Repeat until every site has the minimum number of examples. Differences from the paper: the number of
/// attempts is limited, and if all proportions underflow (tiny alpha), one eligible site takes the whole class.
/// </remarks>
/// <param name="alpha">The concentration; positive and finite. 0.1 is very skewed, 0.5 is typical and 100 is nearly IID.</param>
/// <param name="examplesMin">The minimum number of examples per site, at least 1. NIID-Bench uses 10.</param>
internal sealed class DirichletPartitioner(double alpha, int examplesMin = 10) : IPartitioner
{
    /// <summary>The maximum number of draws before partitioning fails. NIID-Bench retries without limit.</summary>
    public const int TriesMax = 1000;

    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        IReadOnlyList<int> labels = PartitionSteps.RequireLabels(input, "The Dirichlet partition");
        PartitionSteps.RequireEnough(input, centres, examplesMin);
        var members = new List<int>[input.Classes];
        for (int c = 0; c < members.Length; c++) { members[c] = []; }
        for (int i = 0; i < input.Examples; i++) { members[labels[i]].Add(i); }

        int[][] sizes = DrawSizes([.. members.Select(m => m.Count)], centres, seed);
        return Deal(members, sizes, centres, PartitionSteps.Stream(seed, part: 1));
    }

    /// <summary>Draws the number of examples of each class for each site: int32[classes][sites].</summary>
    private int[][] DrawSizes(int[] classSizes, int centres, ulong seed)
    {
        SeededRandom random = PartitionSteps.Stream(seed);
        int total = classSizes.Sum(), smallestBest = 0;
        for (int attempt = 0; attempt < TriesMax; attempt++)
        {
            var held = new int[centres];
            int[][] sizes = [.. classSizes.Select(size => DrawClass(size, held, total, random))];
            int smallest = held.Min();
            if (smallest >= examplesMin)
            {
                return sizes;
            }

            smallestBest = Math.Max(smallestBest, smallest);
        }

        throw PartitionSteps.Refusal(
            $"The Dirichlet partition (alpha = {alpha}) cannot divide {total} examples among {centres} sites: in {TriesMax} "
            + $"draws the smallest site had at most {smallestBest} examples, but {examplesMin} are required. Use a larger "
            + "alpha, fewer sites, or a smaller partition.examples-min.");
    }

    private int[] DrawClass(int size, int[] held, int total, SeededRandom random)
    {
        int centres = held.Length;
        var share = new double[centres];
        for (int j = 0; j < centres; j++)
        {
            double drawn = random.NextGamma(alpha);
            share[j] = (long)held[j] * centres < total ? drawn : 0;
        }

        double sum = share.Sum();
        if (!(sum > 0))
        {
            // Gamma variates with a tiny shape parameter underflow. In that case, give the whole class to one site, as the
            // distribution does in the limit.
            int[] open = [.. Enumerable.Range(0, centres).Where(j => (long)held[j] * centres < total)];
            share[open.Length == 0 ? random.NextInt(centres) : open[random.NextInt(open.Length)]] = sum = 1;
        }

        var given = new int[centres];
        double cumulated = 0;
        int start = 0, last = Array.FindLastIndex(share, s => s > 0);
        for (int j = 0; j <= last; j++)
        {
            cumulated += share[j];
            int end = j == last ? size : Math.Max(start, Math.Min(size, (int)(cumulated / sum * size)));
            given[j] = end - start;
            held[j] += given[j];
            start = end;
        }

        return given;
    }

    private static int[][] Deal(List<int>[] members, int[][] sizes, int centres, SeededRandom random)
    {
        var partition = new List<int>[centres];
        for (int j = 0; j < centres; j++) { partition[j] = []; }
        for (int c = 0; c < members.Length; c++)
        {
            int[] deck = [.. members[c]];
            random.Shuffle<int>(deck);
            int[][] hands = PartitionSteps.Cut(deck, sizes[c]);
            for (int j = 0; j < centres; j++) { partition[j].AddRange(hands[j]); }
        }

        return [.. partition.Select(p => p.Order().ToArray())];
    }
}
