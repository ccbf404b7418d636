namespace FedActors.Network.Admin;

/// <summary>The error text of a run's code, which a site's steward has read and released.</summary>
/// <param name="Site">Set by the seed node from the sender's certificate.</param>
internal sealed record ReleasedFailure(IReadOnlyList<string> Lines, string? Site = null);
