namespace FedActors.Core.Clients;

internal sealed record ClientOptions
{
    /// <summary>The time between heartbeats. If zero, only the first heartbeat is sent.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The delay before the first retry of a step. It doubles with each retry, up to <see cref="RetryDelayMax"/>.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(2);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum number of retries of one step before the task is abandoned.</summary>
    public int RetriesMax { get; init; } = 50;
}
