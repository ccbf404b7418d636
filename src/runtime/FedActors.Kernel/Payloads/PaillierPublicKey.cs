using System.Numerics;

namespace FedActors.Core.SecureAggregation;

/// <summary>A Paillier public key, which allows encryption and homomorphic addition but not decryption. Thread-safe.</summary>
/// <remarks>
/// P. Paillier, "Public-key cryptosystems based on composite degree residuosity classes", EUROCRYPT 1999, with g = n + 1 and
/// the short blinding exponents of I. Damgård, M. Jurik, J. Nielsen, "A generalization of Paillier's public-key system with
/// applications to electronic voting", 2010. Encryption uses powers of one residue, published by the key's owner, instead of
/// powers of random numbers. A weak residue exposes only data that the owner could decrypt anyway.
/// </remarks>
internal sealed class PaillierPublicKey
{
    public const int BitsMin = 2048;

    /// <summary>The maximum modulus length in bits. Encryption time grows with the cube of the length.</summary>
    public const int BitsMax = 8192;

    /// <summary>
    /// Key lengths in bits must be multiples of this value, so that half-length numbers and exponents occupy whole bytes.
    /// </summary>
    public const int BitsStep = 16;

    internal PaillierPublicKey(BigInteger modulus, BigInteger residue)
    {
        (Modulus, Square, Residue) = (modulus, modulus * modulus, residue);
        Bits = (int)modulus.GetBitLength();
    }

    public BigInteger Modulus { get; }

    public int Bits { get; }

    public int CipherLength => CipherLengthOf(Bits);

    internal BigInteger Square { get; }

    internal BigInteger Residue { get; }

    public static int CipherLengthOf(int bits) => bits / 4;

    /// <summary>
    /// Returns the size in bytes of a public key with the given modulus length. The key consists of n and a residue modulo n^2.
    /// </summary>
    public static int LengthOf(int bits) => (bits / 8) + CipherLengthOf(bits);

    public static bool IsLength(int bits) => bits is >= BitsMin and <= BitsMax && bits % BitsStep == 0;

    /// <summary>Parses an untrusted key. Returns null if the length, the modulus or the residue is invalid.</summary>
    public static PaillierPublicKey? Read(ReadOnlySpan<byte> bytes)
    {
        int bits = bytes.Length / 3 * 8;
        if (!IsLength(bits) || bytes.Length != LengthOf(bits))
        {
            return null;
        }

        var modulus = new BigInteger(bytes[..(bits / 8)], isUnsigned: true, isBigEndian: true);
        var residue = new BigInteger(bytes[(bits / 8)..], isUnsigned: true, isBigEndian: true);
        return modulus.GetBitLength() == bits && !modulus.IsEven && residue > 1 && residue < modulus * modulus ? new PaillierPublicKey(modulus, residue) : null;
    }

    /// <summary>Serialises n and the residue, big-endian.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[LengthOf(Bits)];
        Write(Modulus, bytes.AsSpan(0, Bits / 8));
        Write(Residue, bytes.AsSpan(Bits / 8));
        return bytes;
    }

    /// <summary>Returns the ciphertext of the sum of both plaintexts modulo n.</summary>
    public BigInteger Add(BigInteger one, BigInteger other) => one * other % Square;

    /// <summary>Whether the number is a valid ciphertext: in [1, n^2) and coprime to n.</summary>
    public bool IsCipher(BigInteger number) =>
        number.Sign > 0 && number < Square && BigInteger.GreatestCommonDivisor(number, Modulus).IsOne;

    private static void Write(BigInteger number, Span<byte> destination)
    {
        destination.Clear();
        Invariant.Require(number.TryWriteBytes(destination[^number.GetByteCount(isUnsigned: true)..], out _, isUnsigned: true, isBigEndian: true));
    }
}

/// <summary>
/// Packs many numbers of <see cref="NumberBits"/> bits into one ciphertext. Each number has a bit field wide enough for the sum
/// over the whole cohort. The topmost field holds a tag, which lets the holder of the private key verify which clients
/// contributed to the sum.
/// </summary>
internal readonly record struct PaillierPacking
{
    /// <summary>The width in bits of an element of the prime field in which encrypted sums are secret-shared.</summary>
    internal const int NumberBits = 61;

    /// <summary>The exclusive upper bound on a sum's magnitude. Within this bound, the sum's sign can be recovered.</summary>
    internal const double SizeEnd = 1L << (NumberBits - 1);

    public PaillierPacking(int keyBits, int summands)
    {
        FieldBits = NumberBits + (int)((BigInteger)summands).GetBitLength();
        PerCipher = ((keyBits - 1) / FieldBits) - 1;
    }

    /// <summary>The width of one number's bit field. A sum over the cohort cannot overflow the field.</summary>
    public int FieldBits { get; }

    /// <summary>The number of values packed into one ciphertext.</summary>
    public int PerCipher { get; }

    public int CiphersFor(int numbers) => (numbers + PerCipher - 1) / PerCipher;
}
