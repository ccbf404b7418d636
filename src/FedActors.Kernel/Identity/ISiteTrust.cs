namespace FedActors.Core.Edges;

/// <summary>This site's identity, and how it knows others by theirs.</summary>
public interface ISiteTrust : ISiteSigner
{
    /// <summary>What proves the key that <see cref="ISiteSigner.Sign"/> uses: a certificate in a real cluster.</summary>
    byte[] Certificate { get; }

    /// <summary>An empty book of who sits in which slot.</summary>
    ISiteBook OpenBook();
}

/// <summary>The identity key of this site: what it signs, others can hold it to.</summary>
public interface ISiteSigner
{
    byte[] Sign(ReadOnlySpan<byte> text);
}

/// <summary>Who sits in which slot of one cohort, by certificates.</summary>
public interface ISiteBook : ISiteVerifier
{
    /// <summary>
    /// Notes a slot's site. Refused are certificates that no trusted authority issued to a site, or that have expired or been revoked, and a
    /// site that sits in another slot already.
    /// </summary>
    /// <param name="refusal">Why it is refused, as a sentence; null where it is not.</param>
    /// <returns>The site's number; only where it is not refused.</returns>
    ClientId Note(int slot, ReadOnlySpan<byte> certificate, out string? refusal);
}

/// <summary>
/// Knows which site sits in which slot of a cohort, from certificates and not from the aggregator's word, so that one site never answers
/// for two slots.
/// </summary>
public interface ISiteVerifier
{
    /// <summary>
    /// Whether the site of that slot signed exactly these bytes; false for a slot without a site and for any malformed signature.
    /// </summary>
    bool Verify(int slot, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature);
}
