namespace FedActors.Cluster.Associations;

/// <summary>Limits and timeouts for a member's associations.</summary>
internal sealed record AssociationOptions
{
    /// <summary>
    /// The maximum number of unacknowledged bytes per association. It applies separately to Akka's own messages and to user
    /// messages.
    /// </summary>
    public int WindowBytes { get; init; } = 1 << 20;

    /// <summary>How long an association survives without a route to its peer.</summary>
    public TimeSpan Hold { get; init; } = TimeSpan.FromSeconds(90);

    /// <summary>
    /// How long a user message waits for space in the window before it is dropped, if no acknowledgement arrives.
    /// </summary>
    public TimeSpan WaitMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long an acknowledgement is delayed so that it can be piggybacked on a message.</summary>
    public TimeSpan WordDelay { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The retransmission timeout for unacknowledged messages.</summary>
    public TimeSpan RepeatAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The maximum number of concurrent associations with one peer. Akka needs one, and a second while it replaces the first.
    /// </summary>
    public int AssociationsPerMemberMax { get; init; } = 8;
}
