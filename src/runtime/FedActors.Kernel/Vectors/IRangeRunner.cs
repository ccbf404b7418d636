namespace FedActors.Core.Edges;

/// <summary>
/// Runs independent parts of a computation in parallel. The result never depends on which thread runs a part, or when.
/// </summary>
internal interface IRangeRunner
{
    int Width { get; }

    /// <summary>Runs <paramref name="body"/> once for each part and returns when all have ended.</summary>
    /// <param name="body">
    /// The action to run for each part. It must be safe to run concurrently for different parts. If several parts throw, the
    /// exception from the lowest-numbered part is rethrown.
    /// </param>
    void Run(int parts, Action<int> body);
}
