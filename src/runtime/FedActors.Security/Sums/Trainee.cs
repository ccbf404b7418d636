namespace FedActors.Security.Sums;

/// <summary>
/// A site that is training for the next model version under asynchronous secure aggregation, or has finished and is waiting for
/// other sites.
/// </summary>
/// <param name="Key">The site's task. Its round is the model version that the site trains from.</param>
internal sealed record Trainee(ClientId Client, Incarnation Incarnation, TaskKey Key)
{
    /// <summary>Whether the site has acknowledged the task.</summary>
    public bool IsAtWork { get; init; }

    /// <summary>The site's position in the order of completion; null while it is training.</summary>
    public long? Place { get; init; }
}
