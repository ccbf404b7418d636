using System.Buffers.Binary;

namespace FedActors.Security.Keys;

/// <summary>
/// A thread-safe cache of the shared secrets of simulated sites. Key agreement is the most expensive step of a simulated masked
/// round, and both sites of a pair compute the same secret, so the first site caches it for the second. Use this cache only for
/// keys derived from the run's random seed.
/// </summary>
/// <param name="keysPerCentre">
/// The number of key pairs that each site reuses in rotation across simulations, so that each agreement is computed only once;
/// 0 for a fresh pair every time.
/// </param>
internal sealed class KnownAgreements(int keysPerCentre = 0)
{
    // The maximum number of cache entries. A limit is needed because the entries for crashed sites are never fetched and
    // removed.
    private const int PairsMax = 1 << 16;

    private readonly ConcurrentDictionary<(UInt128, UInt128), byte[]> _left = new();
    private readonly ConcurrentDictionary<(int Centre, int Turn), AgreementKey> _keys = new();

    /// <summary>Returns the next key pair of a simulated site: a fresh pair, or the next one in the rotation.</summary>
    internal AgreementKey NextKeyOf(SimulatedKeys centre)
    {
        if (keysPerCentre == 0)
        {
            return AgreementKey.Generate(centre, this);
        }

        // Consume the same random bytes as a fresh key would, so that the site's later draws are unchanged.
        centre.Fill(stackalloc byte[AgreementKey.SecretLength]);
        return _keys.GetOrAdd((centre.Site, centre.CountKey() % keysPerCentre), KeyOf).Copy();
    }

    /// <summary>Returns the shared secret that the other site of the pair cached, or null if there is none.</summary>
    internal byte[]? Take(AgreementPoint one, AgreementPoint other)
    {
        if (keysPerCentre > 0)
        {
            return _left.TryGetValue(PairOf(one, other), out byte[]? kept) ? [.. kept] : null;
        }

        return _left.TryRemove(PairOf(one, other), out byte[]? agreement) ? agreement : null;
    }

    internal void Leave(AgreementPoint one, AgreementPoint other, byte[] agreement)
    {
        if (_left.Count >= PairsMax)
        {
            _left.Clear();
        }

        _left[PairOf(one, other)] = [.. agreement];
    }

    /// <summary>Derives the same key pair in every process, which keeps simulations reproducible.</summary>
    private AgreementKey KeyOf((int Centre, int Turn) place) =>
        AgreementKey.Generate(new SeededSecrets(0, place.Turn, place.Centre, RandomPurpose.Keys), this);

    /// <summary>Returns the cache key. Half of the x coordinate is enough to identify a random point.</summary>
    private static (UInt128, UInt128) PairOf(AgreementPoint one, AgreementPoint other)
    {
        UInt128 a = BinaryPrimitives.ReadUInt128BigEndian(one.X), b = BinaryPrimitives.ReadUInt128BigEndian(other.X);
        return a < b ? (a, b) : (b, a);
    }
}
