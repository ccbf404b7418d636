namespace FedActors.Seed.Hosting;

/// <summary>What a seed node gets from the program that runs it.</summary>
/// <param name="Stop">Stops the whole seed node.</param>
internal sealed record SeedNodeSetup(SeedOptions Options, HostLog Log, StopRequest Stop)
{
    /// <summary>The host program's actors; null for none.</summary>
    public IOwnActors? Actors { get; init; }

    /// <summary>Called when the seed node listens and has opened its store.</summary>
    public Action? Started { get; init; }
}
