using System.Buffers.Binary;
using System.Security.Cryptography;

namespace FedActors.Computations.Agreement;

/// <summary>The seed node's part in finding the values that several sites have. It pairs sites and matches tags.</summary>
internal static class ValueMatching
{
    /// <summary>The most peers of one site, so that messages do not grow with the federation.</summary>
    public const int PeersMax = 16;

    private const int Half = ValueOffer.HalfLength;

    /// <summary>Returns what each site must have answered before the descriptions are final.</summary>
    public static Dictionary<string, ValuePeers> Plan(IEnumerable<(string Site, SiteTable Table)> described)
    {
        (string Site, ValueOffer? Offer)[] sites =
        [
            .. described.Where(each => each.Table is { Picture: null, Privacy: null, Parts: null })
                .Select(each => (each.Site, each.Table.Offer)).OrderBy(each => each.Site, StringComparer.Ordinal),
        ];
        Dictionary<string, ValuePeers> plans = [];
        foreach ((int place, (string site, ValueOffer? own)) in sites.Index())
        {
            ValuePeer[] peers =
            [
                .. from other in ListNeighbours(place, sites.Length).Select(at => sites[at])
                   where other.Offer is not null && (other.Offer.Asks || own is { Asks: true })
                   select new ValuePeer(other.Offer!.Key, own is { Asks: true } ? Match(site, own, other.Site, other.Offer) : []),
            ];
            if (peers is not [])
            {
                plans[site] = new(Digest(peers), peers);
            }
        }

        return plans;
    }

    /// <summary>Returns the places of a site's peers. The sites form a ring, so each is a peer of its peers.</summary>
    public static IEnumerable<int> ListNeighbours(int place, int count) =>
        Enumerable.Range(-PeersMax / 2, PeersMax + 1).Select(step => (((place + step) % count) + count) % count)
            .Distinct().Where(other => other != place);

    private static byte[] Match(string site, ValueOffer own, string peer, ValueOffer other)
    {
        static IEnumerable<byte[]> ListTags(ValueOffer offer, string recipient) =>
            (offer.Tags?.GetValueOrDefault(recipient) ?? []).Chunk(2 * Half).Where(tag => tag.Length == 2 * Half);
        static ulong ReadFirstHalf(byte[] tag) => BinaryPrimitives.ReadUInt64BigEndian(tag);
        IEnumerable<byte[]> matched = ListTags(other, site).IntersectBy(ListTags(own, peer).Select(ReadFirstHalf), ReadFirstHalf);
        return [.. matched.SelectMany(tag => tag[Half..])];
    }

    private static string Digest(ValuePeer[] peers) => Convert.ToHexStringLower(SHA256.HashData(
        Encoding.UTF8.GetBytes(string.Join('\n', peers.Select(peer => $"{peer.Key} {Convert.ToBase64String(peer.Proofs)}")))));
}
