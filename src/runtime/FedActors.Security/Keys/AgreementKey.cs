namespace FedActors.Security.Keys;

/// <summary>An ephemeral P-256 key pair, used for one attempt at one round.</summary>
internal sealed class AgreementKey : IDisposable
{
    public const int SecretLength = 32;

    /// <summary>The length of a shared secret in bytes.</summary>
    public const int AgreementLength = 32;

    // A random scalar is out of range about once in 2^32 draws, so 16 consecutive failures indicate a broken generator.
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

    // The public point Q is omitted from the parameters, so that the library derives it and it always matches the private key.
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
            $"The secure random number generator is broken: it returned {DrawsMax} consecutive numbers outside the group.");
    }

    /// <summary>Creates the key pair for a reconstructed private key, or returns null if the scalar is out of range.</summary>
    public static AgreementKey? FromSecret(ReadOnlySpan<byte> secret) =>
        secret.Length == SecretLength && IsInRange(secret) ? new AgreementKey(secret.ToArray()) : null;

    /// <summary>Returns a copy that can be disposed independently.</summary>
    internal AgreementKey Copy() => new(this);

    /// <summary>
    /// Computes the raw ECDH shared secret. Pass it through a key derivation function before using it as a key.
    /// </summary>
    public byte[] Agree(AgreementPoint other) => Pair.DeriveRawSecretAgreement(other.Key);

    /// <summary>Computes the shared secret with each peer. Simulated sites compute each pair's secret only once.</summary>
    public byte[][] Agree(IReadOnlyList<AgreementPoint> others) => [.. others.Select(other =>
    {
        if (_known?.Take(Point, other) is not { } agreed)
        {
            agreed = Agree(other);
            _known?.Leave(Point, other, agreed);
        }

        return agreed;
    })];

    public void Dispose()
    {
        CryptographicOperations.ZeroMemory(_secret);
        _pair?.Dispose();
    }

    /// <summary>The private scalar, exposed for secret sharing. <see cref="Dispose"/> zeroes it.</summary>
    internal ReadOnlySpan<byte> Secret => _secret;

    private static bool IsInRange(ReadOnlySpan<byte> secret) =>
        secret.ContainsAnyExcept((byte)0) && secret.SequenceCompareTo(GroupOrder) < 0;
}

/// <summary>The purpose of a derived key. Keys for different purposes are cryptographically independent.</summary>
internal enum KeyPurpose : byte
{
    /// <summary>The key encrypts the shares that one client sends to another.</summary>
    Share = 1,
    PairMask = 2,
    SelfMask = 3,

    /// <summary>The key derives the tags that let a Paillier key holder verify which clients' ciphertexts are in a sum.</summary>
    SumTag = 4,
}
