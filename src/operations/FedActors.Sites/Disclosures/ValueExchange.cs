using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Sites.Disclosures;

/// <summary>
/// A site's part in finding the values that several sites have, for one run. Each pair of sites agrees on a secret by ECDH with
/// signed keys. The HMAC of a value under that secret gives a tag for the seed node to match, and a proof for each of the two.
/// A seed node that lacks the value cannot compute the peer's proof, so it cannot make a site name anything.
/// </summary>
/// <param name="identify">Returns the node that a certificate names, or null if the authority has not issued it.</param>
internal sealed class ValueExchange(
    string run, string site, X509Certificate2 certificate, Func<byte[], (string Name, bool IsRevoked)?> identify)
{
    private const int Half = ValueOffer.HalfLength;

    // With ValueMatching.PeersMax peers, these tags take a third of the largest description that a seed node accepts.
    private const int ValuesMax = 16_000;

    private readonly byte[] _label = Encoding.UTF8.GetBytes($"fedactors value key 1\n{run}\n");
    private readonly Dictionary<string, Pair?> _pairs = [];
    private (ECParameters Secret, string Signed)? _key;
    private ValuePeers? _peers;
    private bool _asks;

    public string Run => run;

    private (ECParameters Secret, string Signed) Key => _key ??= CreateKey();

    /// <summary>Returns the site's offer, or null if no site needs a comparison.</summary>
    /// <param name="peers">Null to answer the last ones again.</param>
    /// <param name="shared">Receives the keys of the values that a peer has proved to have.</param>
    public ValueOffer? Answer(OwnValues own, ValuePeers? peers, ISet<string> shared)
    {
        (_peers, _asks) = (peers ?? _peers, _asks || own.Exist);
        if (_peers is null)
        {
            return _asks ? new(Key.Signed, Asks: true) : null;
        }

        string[] values = [.. own.ListKeys().Take(ValuesMax)];
        Dictionary<string, byte[]> tags = [];
        foreach (ValuePeer peer in _peers.Peers.Take(ValueMatching.PeersMax))
        {
            if (FindPair(peer.Key) is { } pair)
            {
                tags[pair.Peer] = Compare(pair, values, peer.Proofs, shared);
            }
        }

        return new(Key.Signed, _asks) { Tags = tags, Answers = _peers.Digest };
    }

    /// <summary>Checks a peer's proofs, and returns the site's own tags for it. Their order reveals nothing.</summary>
    private byte[] Compare(Pair pair, string[] values, byte[] proofs, ISet<string> shared)
    {
        (int ownAt, int peerAt) = string.CompareOrdinal(site, pair.Peer) < 0 ? (Half, 2 * Half) : (2 * Half, Half);
        HashSet<string> received = [.. proofs.Chunk(Half).Select(Convert.ToHexString)];
        List<string> tags = [];
        foreach (string value in values)
        {
            byte[] code = HMACSHA256.HashData(pair.Secret, Encoding.UTF8.GetBytes(value));
            tags.Add(Convert.ToHexString(code, 0, Half) + Convert.ToHexString(code, ownAt, Half));
            if (received.Contains(Convert.ToHexString(code, peerAt, Half)))
            {
                shared.Add(value);
            }
        }

        return Convert.FromHexString(string.Concat(tags.Order(StringComparer.Ordinal)));
    }

    private (ECParameters Secret, string Signed) CreateKey()
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        string signed = SignedText.Sign(_label, key.ExportSubjectPublicKeyInfo(), certificate);
        return (key.ExportParameters(includePrivateParameters: true), signed);
    }

    private Pair? FindPair(string signed) => _pairs.TryGetValue(signed, out Pair? known) ? known : _pairs[signed] = Agree(signed);

    /// <summary>Returns null unless another site of the federation has signed the key for this run.</summary>
    private Pair? Agree(string signed)
    {
        if (SignedText.Open(_label, signed) is not var (point, signer, _) || identify(signer) is not (var peer, IsRevoked: false)
            || peer == site)
        {
            return null;
        }

        try
        {
            using var own = ECDiffieHellman.Create(Key.Secret);
            using var other = ECDiffieHellman.Create();
            other.ImportSubjectPublicKeyInfo(point, out _);
            using ECDiffieHellmanPublicKey theirs = other.PublicKey;
            byte[] agreed = own.DeriveRawSecretAgreement(theirs);
            return new(peer, HKDF.DeriveKey(HashAlgorithmName.SHA256, agreed, SHA256.HashSizeInBytes, info: _label));
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private sealed record Pair(string Peer, byte[] Secret);
}
