namespace FedActors.Core.Rounds;

/// <summary>The hardware and trainer that a run's tasks require of a node.</summary>
/// <param name="Parameters">The number of model parameters.</param>
internal sealed record TaskDemand(string Trainer, long Parameters)
{
    // The minimum number of model copies in memory: the received model, the update, a gradient and the trainer's working copy.
    private const int CopiesMin = 4;

    /// <summary>The size of the model in bytes, stored as float32.</summary>
    public long ModelBytes => Parameters * sizeof(float);

    /// <summary>The minimum memory for training, in bytes.</summary>
    public long MemoryBytesMin => CopiesMin * ModelBytes;

    /// <summary>Returns the reason why a node with these capabilities cannot run the tasks, or null if it can.</summary>
    public string? Missing(Capabilities node) =>
        !node.Trainers.Contains(Trainer, StringComparer.Ordinal)
            ? $"the run needs a trainer of kind {Trainer}; the node has "
                + $"{(node.Trainers.Count == 0 ? "none" : string.Join(", ", node.Trainers))}"
        : node.MemoryBytes < MemoryBytesMin
            ? $"training requires at least {MemoryBytesMin} bytes of memory; the node has {node.MemoryBytes}"
        : null;

    /// <summary>Returns the node's download time for the model, in seconds; 0 if its bandwidth has not been measured.</summary>
    public double DownloadSeconds(Capabilities? node) => node?.DownloadBytesPerSecond is { } speed ? ModelBytes / speed : 0;

    /// <summary>Returns the node's upload time for an update, in seconds; 0 if its bandwidth has not been measured.</summary>
    public double UploadSeconds(Capabilities? node, UpdateCompression compression) =>
        node?.UploadBytesPerSecond is { } speed ? Parameters * compression.BitsPerValue / 8 / speed : 0;
}
