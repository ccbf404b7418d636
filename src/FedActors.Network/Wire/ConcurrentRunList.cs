namespace FedActors.Network.Wire;

/// <summary>The concurrent runs that sites can take part in, oldest first.</summary>
/// <param name="Version">Changes whenever the list changes, so that a node can wait for the next version.</param>
internal sealed record ConcurrentRunList(int Version, IReadOnlyList<string> Runs);
