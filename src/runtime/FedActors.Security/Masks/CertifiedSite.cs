namespace FedActors.Security.Masks;

/// <summary>A site that has signed a key in a cohort's list.</summary>
/// <param name="Name">The name in its certificate. Sites that share a process are named by their numbers.</param>
internal sealed record CertifiedSite(ClientId Client, string Name);
