namespace FedActors.Network.Identity;

/// <summary>An operator's request for a certificate. The request is validated when the certificate is issued.</summary>
internal sealed record IssueOrder
{
    /// <summary>The default lifetime of a certificate. It is short to limit the damage from a lost kit.</summary>
    public static readonly TimeSpan DefaultLifetime = TimeSpan.FromDays(30);

    public required PeerRole Role { get; init; }

    public required string Name { get; init; }

    /// <summary>A node's number, 0 or more; null to assign the lowest number that was never used.</summary>
    public int? Number { get; init; }

    /// <summary>The host names and IP addresses by which nodes connect to a seed node; empty for nodes and operators.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    public TimeSpan Lifetime { get; init; } = DefaultLifetime;

    /// <summary>
    /// A PEM signing request from the site, which keeps its private key; null to have the certificate authority generate a key.
    /// </summary>
    public string? SigningRequest { get; init; }

    /// <summary>Whether the kit carries its renewals, so that it needs no publication.</summary>
    public bool SignsAhead { get; init; }
}

/// <summary>An operator's request to renew a certificate.</summary>
internal sealed record RenewOrder
{
    public required string Name { get; init; }

    public TimeSpan Lifetime { get; init; } = IssueOrder.DefaultLifetime;

    /// <summary>A PEM signing request for a new key generated at the site; null to keep the key.</summary>
    public string? SigningRequest { get; init; }

    /// <summary>
    /// Whether the certificate authority generates a new key. Otherwise the key is unchanged and the renewed kit contains no
    /// secret.
    /// </summary>
    public bool WantsNewKey { get; init; }

    /// <inheritdoc cref="IssueOrder.SignsAhead"/>
    public bool SignsAhead { get; init; }
}

/// <summary>The result of issuing or renewing a certificate.</summary>
/// <param name="Key">The private key as PEM; null if only the site has it.</param>
internal sealed record IssuedKit(
    string Federation, IssuedCertificate Entry, string Certificate, string? Key, string Roots, string Revocations)
{
    /// <summary>The member's own renewals; null if none were signed.</summary>
    public Publication? Carried { get; init; }

    /// <summary>Whether the renewals of the member's previous key were revoked.</summary>
    public bool RevokesEarlierKey { get; init; }

    public DateTimeOffset? RenewedUntil => Carried?.Renewals.Values.Single().LastOrDefault()?.NotAfter;
}

internal sealed record MemberTerms(
    string Federation, PeerRole Role, string Name, int? Number, IReadOnlyList<string> Hosts,
    DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    /// <summary>How far the key's renewals are signed; null if the certificate is signed without them.</summary>
    public DateTimeOffset? RenewedUntil { get; init; }
}
