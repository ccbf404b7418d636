using System.Runtime.Intrinsics.X86;

namespace FedActors.Security.Keys;

/// <summary>A P-256 key pair that is made for one attempt at one round and then forgotten.</summary>
internal sealed class AgreementKey : IDisposable
{
    public const int SecretLength = 32;

    /// <summary>The length of what two keys agree on in bytes.</summary>
    public const int AgreementLength = 32;

    // A random number is out of range once in 2^32 tries; sixteen in a row mean a broken generator.
    private const int DrawsMax = 16;

    private static readonly byte[] GroupOrder =
        Convert.FromHexString("FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551");

    private readonly byte[] _secret;
    private readonly KnownAgreements? _known;
    private ECDiffieHellman? _pair;

    private AgreementKey(byte[] secret, KnownAgreements? known = null)
    {
        _secret = secret;
        _known = known;
        Point = new AgreementPoint(Pair.ExportParameters(includePrivateParameters: false).Q);
    }

    private AgreementKey(AgreementKey again)
    {
        _secret = [.. again._secret];
        _known = again._known;
        Point = again.Point;
    }

    public AgreementPoint Point { get; }

    // Without Q the library computes the public point itself, so that the two halves always belong together.
    private ECDiffieHellman Pair =>
        _pair ??= ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = _secret });

    public static AgreementKey Generate(ISecretRandomness randomness) =>
        randomness is SimulatedKeys simulated ? simulated.Agreements.NextKeyOf(simulated) : Generate(randomness, null);

    internal static AgreementKey Generate(ISecretRandomness randomness, KnownAgreements? known)
    {
        var secret = new byte[SecretLength];
        for (int draw = 0; draw < DrawsMax; draw++)
        {
            randomness.Fill(secret);
            if (IsInRange(secret))
            {
                return new AgreementKey(secret, known);
            }
        }

        throw new InvalidOperationException(
            $"The source of secret randomness gave {DrawsMax} numbers outside the group in a row: it is broken.");
    }

    /// <summary>The pair of a reconstructed secret number; null if the number is none of the group.</summary>
    public static AgreementKey? FromSecret(ReadOnlySpan<byte> secret) =>
        secret.Length == SecretLength && IsInRange(secret) ? new AgreementKey(secret.ToArray()) : null;

    /// <summary>The same pair, to be disposed of by itself.</summary>
    internal AgreementKey Copy() => new(this);

    /// <summary>
    /// What this pair and the owner of the point, and nobody else, can compute: the input of a key derivation, not a key.
    /// </summary>
    public byte[] Agree(AgreementPoint other) => Pair.DeriveRawSecretAgreement(other.Key);

    /// <summary>
    /// The same with each of many. Four at a time take this code less than one does the library, which checks a point, already
    /// checked here, three times more.
    /// </summary>
    public byte[][] Agree(IReadOnlyList<AgreementPoint> others)
    {
        if (_known is not { } known)
        {
            return AgreeAnew(others);
        }

        byte[]?[] agreed = [.. others.Select(other => known.Take(Point, other))];
        AgreementPoint[] unknown = [.. others.Where((_, i) => agreed[i] is null)];
        byte[][] added = AgreeAnew(unknown);
        for (int i = 0; i < unknown.Length; i++)
        {
            known.Leave(Point, unknown[i], added[i]);
        }

        int next = 0;
        return [.. agreed.Select(agreement => agreement ?? added[next++])];
    }

    private byte[][] AgreeAnew(IReadOnlyList<AgreementPoint> others)
    {
        if (!Avx2.IsSupported)
        {
            return [.. others.Select(Agree)];
        }

        // What lanes the last four leave over repeat its last point.
        IEnumerable<byte[]> agreed = Enumerable.Range(0, (others.Count + FieldLanes.Count - 1) / FieldLanes.Count)
            .SelectMany(
                four => CurveLanes.Agree(_secret, lane => others[Math.Min((four * FieldLanes.Count) + lane, others.Count - 1)]));
        return [.. agreed.Take(others.Count)];
    }

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_secret);
        _pair?.Dispose();
    }

    /// <summary>The secret number, for sharing it; gone after <see cref="Dispose"/>.</summary>
    internal ReadOnlySpan<byte> Secret => _secret;

    private static bool IsInRange(ReadOnlySpan<byte> secret) =>
        secret.ContainsAnyExcept((byte)0) && secret.SequenceCompareTo(GroupOrder) < 0;
}

/// <summary>What a derived key is for; keys of different purposes have nothing to do with each other.</summary>
internal enum KeyPurpose : byte
{
    /// <summary>Sealing shares on their way from one client to another.</summary>
    Share = 1,
    PairMask = 2,
    SelfMask = 3,

    /// <summary>The tags by which a holder of a Paillier key knows whose cipher texts are in a sum.</summary>
    SumTag = 4,
}
