namespace FedActors.Node.Hosting;

/// <summary>What a node gets from the program that runs it.</summary>
/// <param name="Stop">Stops the whole node.</param>
internal sealed record NodeSetup(NodeOptions Options, ILogger Log, StopRequest Stop)
{
    /// <summary>The time for a graceful stop. Leaving the cluster can take up to half of it.</summary>
    public static readonly TimeSpan StopMax = TimeSpan.FromSeconds(10);

    /// <summary>The host program's actors; null for none.</summary>
    public IOwnActors? Actors { get; init; }

    /// <summary>The host program's trainer; null to use the trainer from the configuration file.</summary>
    public ITrainer? Trainer { get; init; }

    /// <summary>Tracks whether a seed node responds, for health checks.</summary>
    public SeedContact Contact { get; init; } = new();

    /// <summary>Called, possibly twice, when the node lacks nothing but an answer from a seed node.</summary>
    public Action? Started { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
