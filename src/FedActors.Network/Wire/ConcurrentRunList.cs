namespace FedActors.Network.Wire;

/// <summary>The concurrent runs that sites can take part in, the oldest first.</summary>
/// <param name="Version">Changes whenever the list does, so that a node can wait for the next one.</param>
internal sealed record ConcurrentRunList(int Version, IReadOnlyList<string> Runs);
