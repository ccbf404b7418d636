namespace FedActors.Data.Partitions;

/// <summary>Creates sites of equal size, each with its own class mixture drawn from a symmetric Dirichlet distribution.</summary>
/// <remarks>
/// D. A. E. Acar et al., "Federated learning based on dynamic regularization" (FedDyn), ICLR 2021, section 4. Sites take turns
/// at random, and each draws the class of its next example from its mixture, among the classes that have examples left.
/// <see cref="DirichletPartitioner"/> instead divides each class among the sites, so that sizes also differ.
/// </remarks>
/// <param name="alpha">
/// The concentration; positive and finite. 0.1 gives a site one or two classes, and 100 is nearly IID.
/// </param>
internal sealed class InnerDirichletPartitioner(double alpha) : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        IReadOnlyList<int> labels = PartitionSteps.RequireLabels(input, "The inner Dirichlet partition");
        PartitionSteps.RequireEnough(input, centres, examplesMin: 1);
        SeededRandom random = PartitionSteps.Stream(seed);
        var decks = new Stack<int>[input.Classes];
        for (int c = 0; c < decks.Length; c++) { decks[c] = []; }
        foreach (int i in PartitionSteps.ShuffledIndices(input.Examples, PartitionSteps.Stream(seed, part: 1))) { decks[labels[i]].Push(i); }

        double[][] mixtures = [.. Enumerable.Range(0, centres).Select(_ => Enumerable.Range(0, input.Classes).Select(_ => random.NextGamma(alpha)).ToArray())];
        int[] sizes = PartitionSteps.EvenSizes(input.Examples, centres);
        List<int>[] partition = [.. sizes.Select(size => new List<int>(size))];
        List<int> open = [.. Enumerable.Range(0, centres)];
        while (open.Count > 0)
        {
            int turn = random.NextInt(open.Count), centre = open[turn];
            partition[centre].Add(decks[NextClass(mixtures[centre], decks, random)].Pop());
            if (partition[centre].Count == sizes[centre])
            {
                open.RemoveAt(turn);
            }
        }

        return [.. partition.Select(p => p.Order().ToArray())];
    }

    /// <summary>
    /// Draws a class that still has examples, according to the site's class mixture. If all such classes have zero weight, a
    /// class is drawn in proportion to its number of remaining examples.
    /// </summary>
    private static int NextClass(double[] mixture, Stack<int>[] decks, SeededRandom random)
    {
        double total = 0;
        for (int c = 0; c < decks.Length; c++) { total += decks[c].Count > 0 ? mixture[c] : 0; }
        bool isMixed = total > 0;
        total = isMixed ? total : decks.Sum(deck => deck.Count);
        double drawn = random.NextDouble() * total;
        int last = 0;
        for (int c = 0; c < decks.Length; c++)
        {
            double weight = decks[c].Count == 0 ? 0 : isMixed ? mixture[c] : decks[c].Count;
            if (weight > 0)
            {
                last = c;
                drawn -= weight;
                if (drawn < 0)
                {
                    break;
                }
            }
        }

        return last;
    }
}
