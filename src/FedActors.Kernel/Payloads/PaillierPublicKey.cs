using System.Numerics;

namespace FedActors.Core.SecureAggregation;

/// <summary>The public half of a Paillier key: whoever has it can encrypt and add, and learns nothing of what is added. Safe for many threads.</summary>
/// <remarks>
/// P. Paillier, "Public-key cryptosystems based on composite degree residuosity classes", EUROCRYPT 1999, with g = n + 1 and the short blinding exponents of
/// I. Damgård, M. Jurik, J. Nielsen, "A generalization of Paillier's public-key system with applications to electronic voting", 2010: powers of one residue,
/// which the owner of the key publishes, take the place of powers of random numbers. An owner who publishes a bad one opens what is encrypted for it, which
/// it could do anyway.
/// </remarks>
public sealed class PaillierPublicKey
{
    public const int BitsMin = 2048;

    /// <summary>The longest modulus that is accepted, in bits: encryption takes the third power of its length.</summary>
    public const int BitsMax = 8192;

    /// <summary>Lengths are multiples of this, so that halves and exponents are whole bytes.</summary>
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

    /// <summary>The length of a public key of so many bits, in bytes: n and a residue modulo its square.</summary>
    public static int LengthOf(int bits) => (bits / 8) + CipherLengthOf(bits);

    public static bool IsLength(int bits) => bits is >= BitsMin and <= BitsMax && bits % BitsStep == 0;

    /// <summary>Reads a key from anyone; null where its length or one of its numbers cannot be that of a key.</summary>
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

    /// <summary>n and the residue, big-endian.</summary>
    public byte[] ToArray()
    {
        var bytes = new byte[LengthOf(Bits)];
        Write(Modulus, bytes.AsSpan(0, Bits / 8));
        Write(Residue, bytes.AsSpan(Bits / 8));
        return bytes;
    }

    /// <summary>The cipher text of the sum modulo n.</summary>
    public BigInteger Add(BigInteger one, BigInteger other) => one * other % Square;

    /// <summary>Whether that number can be a cipher text: from 1 to below n^2, and without a factor in common with n.</summary>
    public bool IsCipher(BigInteger number) =>
        number.Sign > 0 && number < Square && BigInteger.GreatestCommonDivisor(number, Modulus).IsOne;

    private static void Write(BigInteger number, Span<byte> destination)
    {
        destination.Clear();
        Invariant.Require(number.TryWriteBytes(destination[^number.GetByteCount(isUnsigned: true)..], out _, isUnsigned: true, isBigEndian: true));
    }
}

/// <summary>
/// Many numbers of <see cref="NumberBits"/> bits in one cipher text: each lies in a field wide enough for the sum over the whole cohort. The field above them holds a
/// tag, by which whoever decrypts knows whose numbers are in the sum.
/// </summary>
public readonly record struct PaillierPacking
{
    /// <summary>The width of the prime field in which encrypted sums are shared.</summary>
    internal const int NumberBits = 61;

    /// <summary>Sums stay below this size, so that their signs can be told.</summary>
    internal const double SizeEnd = 1L << (NumberBits - 1);

    public PaillierPacking(int keyBits, int summands)
    {
        FieldBits = NumberBits + (int)((BigInteger)summands).GetBitLength();
        PerCipher = ((keyBits - 1) / FieldBits) - 1;
    }

    /// <summary>The width of a number's field in bits; sums over the cohort cannot leave it.</summary>
    public int FieldBits { get; }

    /// <summary>How many numbers share a cipher text.</summary>
    public int PerCipher { get; }

    public int CiphersFor(int numbers) => (numbers + PerCipher - 1) / PerCipher;
}
