namespace FedActors.Torch.Networks;

/// <summary>Limits the number of examples that a network scores at once.</summary>
internal static class NetworkBatches
{
    /// <summary>Returns a network whose <see cref="Network.ChunkRows"/> do not exceed a training batch.</summary>
    /// <param name="batchSize">0 for all examples, or if it is unknown.</param>
    public static Network Following(this Network network, int batchSize) =>
        network with { ChunkRows = Math.Min(network.ChunkRows, ScoringBatch.Limit(batchSize)) };

    /// <summary>Divides the indices of examples into the batches in which they are scored.</summary>
    public static IEnumerable<int[]> DivideRows(this Network network, int count) =>
        Enumerable.Range(0, count).Chunk(network.MixesRows ? int.MaxValue : network.ChunkRows);
}
