namespace FedActors.Security.Sums;

/// <summary>A centre that trains for a version whose updates are masked, or has done so and waits for others.</summary>
/// <param name="Key">Its task; the round is the version that it trains from.</param>
internal sealed record Trainee(ClientId Client, Incarnation Incarnation, TaskKey Key)
{
    /// <summary>Whether the task is known to have arrived.</summary>
    public bool IsAtWork { get; init; }

    /// <summary>Its place in the order of those who are done; null while it trains.</summary>
    public long? Place { get; init; }
}
