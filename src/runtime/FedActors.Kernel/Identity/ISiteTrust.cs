namespace FedActors.Core.Edges;

/// <summary>This site's identity, and the means to verify the identities of other sites.</summary>
internal interface ISiteTrust : ISiteSigner
{
    /// <summary>
    /// The credential for the key that <see cref="ISiteSigner.Sign"/> uses. In a real cluster it is a certificate.
    /// </summary>
    byte[] Certificate { get; }

    /// <summary>
    /// Whether all sites are rehearsed in this process. The masks of a query would then cancel exactly and hide nothing, so its
    /// answers keep their rules and lengths without them.
    /// </summary>
    internal bool SkipsPairMasks => false;

    /// <summary>Creates an empty registry that maps cohort slots to sites.</summary>
    ISiteBook OpenBook();
}

/// <summary>Signs with this site's identity key, so that others can attribute the signed data to the site.</summary>
internal interface ISiteSigner
{
    byte[] Sign(ReadOnlySpan<byte> text);
}

/// <summary>Maps the slots of one cohort to sites, based on their certificates.</summary>
internal interface ISiteBook : ISiteVerifier
{
    /// <summary>
    /// Registers a site for a slot. Refuses a certificate that is expired, revoked or not issued to a site by a trusted
    /// certificate authority. Also refuses a site that already occupies another slot.
    /// </summary>
    /// <param name="refusal">The reason for the refusal, or null if the site was registered.</param>
    /// <returns>The site's number. Valid only if there is no refusal.</returns>
    ClientId Note(int slot, ReadOnlySpan<byte> certificate, out string? refusal);

    /// <summary>Returns the certified name of the site in a slot, or null if certificates have no names.</summary>
    internal string? FindName(int slot) => null;
}

/// <summary>
/// Verifies the signatures of the sites in a cohort's slots. Each site is identified by its certificate, not by what the
/// aggregator claims, so one site can never sign for two slots.
/// </summary>
internal interface ISiteVerifier
{
    /// <summary>
    /// Whether the site in the given slot signed exactly these bytes. False for an empty slot or a malformed signature.
    /// </summary>
    bool Verify(int slot, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature);
}
