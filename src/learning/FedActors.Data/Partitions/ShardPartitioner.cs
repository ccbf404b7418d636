namespace FedActors.Data.Partitions;

/// <summary>
/// Sorts the examples by label, splits them into equal shards and gives each site a few shards, so that most sites have few
/// classes.
/// </summary>
/// <remarks>
/// H. B. McMahan et al., "Communication-efficient learning of deep networks from decentralized data", AISTATS 2017, section 3:
/// 200 shards of 300 digits, two per client. If the set does not divide evenly, the first shards get one extra example, so that
/// none is dropped.
/// </remarks>
/// <param name="shardsPerCentre">The number of shards per site, at least 1. The paper uses 2.</param>
internal sealed class ShardPartitioner(int shardsPerCentre = 2) : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(centres);
        IReadOnlyList<int> labels = PartitionSteps.RequireLabels(input, "The shard partition");
        long shards = (long)centres * shardsPerCentre;
        if (shards > input.Examples)
        {
            throw PartitionSteps.Refusal(
                $"{centres} sites x {shardsPerCentre} shards need at least {shards} examples; the data set has "
                + $"{input.Examples}. Use fewer sites, fewer shards per site, or a larger data set.");
        }

        // OrderBy is stable, so examples with the same label keep their order.
        int[] byLabel = [.. Enumerable.Range(0, input.Examples).OrderBy(i => labels[i])];
        int[][] shardsInOrder = PartitionSteps.Cut(byLabel, PartitionSteps.EvenSizes(input.Examples, (int)shards));
        int[] dealt = PartitionSteps.ShuffledIndices((int)shards, PartitionSteps.Stream(seed));
        var partition = new int[centres][];
        for (int centre = 0; centre < centres; centre++)
        {
            partition[centre] = [.. dealt.Skip(centre * shardsPerCentre).Take(shardsPerCentre).SelectMany(s => shardsInOrder[s]).Order()];
        }

        return partition;
    }
}
