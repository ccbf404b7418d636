namespace FedActors.Data.Partitions;

/// <summary>
/// Shuffles the examples and splits them evenly among the sites. Site sizes differ by at most one, and each site gets a uniform
/// sample.
/// </summary>
internal sealed class IidPartitioner : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        PartitionSteps.RequireEnough(input, centres, examplesMin: 1);
        return PartitionSteps.Cut(PartitionSteps.ShuffledIndices(input.Examples, PartitionSteps.Stream(seed)), PartitionSteps.EvenSizes(input.Examples, centres));
    }
}
