using System.Numerics;

namespace FedActors.Core.SecureAggregation;

/// <summary>A P-256 public key: a point on the curve other than the point at infinity.</summary>
internal sealed class AgreementPoint
{
    /// <summary>The encoded length: 0x04 followed by both coordinates, big-endian (SEC 1, uncompressed).</summary>
    public const int Length = 65;

    private const int CoordinateLength = 32;
    private const byte Uncompressed = 0x04;

    private static readonly BigInteger FieldPrime = Number("FFFFFFFF00000001000000000000000000000000FFFFFFFFFFFFFFFFFFFFFFFF");

    private static readonly BigInteger CurveB = Number("5AC635D8AA3A93E7B3EBBD55769886BC651D06B0CC53B0F63BCE3C3E27D2604B");

    private readonly byte[] _bytes;
    private ECDiffieHellmanPublicKey? _key;

    internal AgreementPoint(ECPoint point) => _bytes = [Uncompressed, .. point.X!, .. point.Y!];

    private AgreementPoint(byte[] bytes) => _bytes = bytes;

    /// <summary>Parses an untrusted point. Returns null if it is not on the curve.</summary>
    public static AgreementPoint? Read(ReadOnlySpan<byte> bytes)
    {
        // The point at infinity is encoded in one byte, so the length check rejects it.
        return bytes.Length == Length && bytes[0] == Uncompressed
            && IsOnCurve(new BigInteger(bytes.Slice(1, CoordinateLength), isUnsigned: true, isBigEndian: true),
                new BigInteger(bytes[(1 + CoordinateLength)..], isUnsigned: true, isBigEndian: true))
            ? new AgreementPoint(bytes.ToArray())
            : null;
    }

    public ReadOnlySpan<byte> Bytes => _bytes;

    internal ReadOnlySpan<byte> X => _bytes.AsSpan(1, CoordinateLength);

    /// <summary>
    /// The point as a .NET key. The key is imported lazily and cached, because the import validates the point again and costs
    /// as much as a key agreement.
    /// </summary>
    internal ECDiffieHellmanPublicKey Key => _key ??= Import(_bytes);

    private static ECDiffieHellmanPublicKey Import(byte[] bytes)
    {
        using var imported = ECDiffieHellman.Create(new ECParameters
        {
            Curve = ECCurve.NamedCurves.nistP256,
            Q = new ECPoint { X = bytes[1..(1 + CoordinateLength)], Y = bytes[(1 + CoordinateLength)..] },
        });
        return imported.PublicKey;
    }

    /// <summary>
    /// Checks y^2 = x^3 - 3x + b, with both coordinates below the prime so that the encoding is unique. The values are public,
    /// so constant time is not required. This rejects a bad frame cheaply; the library checks the point before any use.
    /// </summary>
    private static bool IsOnCurve(BigInteger x, BigInteger y) => x < FieldPrime && y < FieldPrime
        && (((((x * x) - 3) * x) + CurveB - (y * y)) % FieldPrime).IsZero;

    private static BigInteger Number(string digits) => new(Convert.FromHexString(digits), isUnsigned: true, isBigEndian: true);
}
