using System.Buffers.Binary;

namespace FedActors.Security.Keys;

/// <summary>
/// What pairs of simulated sites have agreed on. Both ends compute the same, and an agreement is the dearest step of a simulated
/// masked round: the first end leaves it here for the second. Only for keys whose secrets anybody can compute from the run's
/// seed. Safe for many threads.
/// </summary>
/// <param name="keysPerCentre">
/// Where many small worlds follow each other: so many key pairs a site uses in turn, in all of them, so that each two agree only
/// once. 0 for a fresh pair each time.
/// </param>
internal sealed class KnownAgreements(int keysPerCentre = 0)
{
    // What nobody fetches was for a site that died.
    private const int PairsMax = 1 << 16;

    private readonly ConcurrentDictionary<(UInt128, UInt128), byte[]> _left = new();
    private readonly ConcurrentDictionary<(int Centre, int Turn), AgreementKey> _keys = new();

    /// <summary>The next key pair of a simulated site: fresh, or the one whose turn it is.</summary>
    internal AgreementKey NextKeyOf(SimulatedKeys centre)
    {
        if (keysPerCentre == 0)
        {
            return AgreementKey.Generate(centre, this);
        }

        // Whatever else the site draws is the same as after a fresh pair.
        centre.Fill(stackalloc byte[AgreementKey.SecretLength]);
        return _keys.GetOrAdd((centre.Site, centre.CountKey() % keysPerCentre), KeyOf).Copy();
    }

    /// <summary>What the other end has left; null if it left nothing.</summary>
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

    /// <summary>The same pair in every process, so that a world repeats wherever it runs.</summary>
    private AgreementKey KeyOf((int Centre, int Turn) place) =>
        AgreementKey.Generate(new SeededSecrets(0, place.Turn, place.Centre, RandomPurpose.Keys), this);

    /// <summary>Half a coordinate names a random point.</summary>
    private static (UInt128, UInt128) PairOf(AgreementPoint one, AgreementPoint other)
    {
        UInt128 a = BinaryPrimitives.ReadUInt128BigEndian(one.X), b = BinaryPrimitives.ReadUInt128BigEndian(other.X);
        return a < b ? (a, b) : (b, a);
    }
}
