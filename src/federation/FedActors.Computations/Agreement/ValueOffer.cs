namespace FedActors.Computations.Agreement;

/// <summary>
/// A site's part in finding the values that several sites have. The tags are keyed for each pair of sites, so a seed node can
/// match them, but can neither read them nor compute the tag of a guess. See decision 84.
/// </summary>
/// <param name="Key">The site's signed public key for this run.</param>
/// <param name="Asks">Whether the site withholds values until it has proof that another site has them.</param>
internal sealed record ValueOffer(string Key, bool Asks)
{
    /// <summary>The length of each half of a tag. A pair of sites shares the first, and the second is a proof.</summary>
    public const int HalfLength = 8;

    /// <summary>For each peer, the tags of the site's values, one after another in ascending order.</summary>
    public IReadOnlyDictionary<string, byte[]>? Tags { get; init; }

    /// <summary>The <see cref="ValuePeers.Digest"/> that the site has answered; null if it has received none.</summary>
    public string? Answers { get; init; }
}

/// <summary>What a seed node relays to one site, which then describes its table again.</summary>
/// <param name="Digest">Identifies the contents.</param>
internal sealed record ValuePeers(string Digest, IReadOnlyList<ValuePeer> Peers);

/// <param name="Key">The peer's <see cref="ValueOffer.Key"/>.</param>
/// <param name="Proofs">The peer's proofs for the tags that both sites have sent, one after another.</param>
internal sealed record ValuePeer(string Key, byte[] Proofs);
