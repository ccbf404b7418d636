using System.Numerics;
using System.Runtime.Intrinsics;

namespace FedActors.Security.Paillier;

/// <summary>
/// Multiplication and exponentiation modulo a large odd number. Values are little-endian 64-bit limbs in Montgomery form, with
/// R = 2^(64 limbs).
/// </summary>
/// <remarks>
/// P. Montgomery, "Modular multiplication without trial division", Mathematics of Computation 1985, using the CIOS method of C.
/// Koc, T. Acar, B. Kaliski, "Analyzing and comparing Montgomery multiplication algorithms", 1996. All operations are
/// constant-time except <see cref="Power"/>, which leaks the exponent's length, and the conversions, which use the .NET
/// library.
/// </remarks>
internal sealed unsafe class OddModulus
{
    private const int LimbBits = 64, WindowBits = 5;

    private readonly ulong[] _limbs, _radixSquare;
    private readonly ulong _inverse;

    public OddModulus(BigInteger modulus)
    {
        Invariant.Require(!modulus.IsEven && modulus > 1);
        Limbs = (int)((modulus.GetBitLength() + LimbBits - 1) / LimbBits);
        _limbs = ToLimbs(modulus);
        _inverse = NegativeInverse(_limbs[0]);
        _radixSquare = ToLimbs((BigInteger.One << (2 * LimbBits * Limbs)) % modulus);
        One = Enter(BigInteger.One);
    }

    public int Limbs { get; }

    public ulong[] One { get; }

    /// <summary>Converts a non-negative number below the modulus to Montgomery form.</summary>
    public ulong[] Enter(BigInteger number)
    {
        ulong[] limbs = ToLimbs(number);
        Multiply(limbs, _radixSquare, limbs);
        return limbs;
    }

    /// <summary>Converts a number from Montgomery form.</summary>
    public BigInteger Leave(ReadOnlySpan<ulong> limbs)
    {
        var unit = new ulong[Limbs];
        unit[0] = 1;
        Multiply(limbs, unit, unit);
        return ToNumber(unit);
    }

    /// <summary>Multiplies a number in Montgomery form by an ordinary number modulo n, and returns an ordinary number.</summary>
    public BigInteger MultiplyOut(ReadOnlySpan<ulong> within, BigInteger without)
    {
        ulong[] product = ToLimbs(without);
        Multiply(within, product, product);
        return ToNumber(product);
    }

    /// <summary>Computes number^exponent mod n. Both must be non-negative, and the number must be below the modulus.</summary>
    public BigInteger Power(BigInteger number, BigInteger exponent)
    {
        ulong[] powers = new ulong[Limbs << WindowBits], first = Enter(number), chosen = new ulong[Limbs];
        One.CopyTo(powers, 0);
        for (int i = Limbs; i < powers.Length; i += Limbs)
        {
            Multiply(powers.AsSpan(i - Limbs, Limbs), first, powers.AsSpan(i, Limbs));
        }

        byte[] bytes = exponent.ToByteArray(isUnsigned: true);
        ulong[] result = [.. One];
        for (int window = (((bytes.Length * 8) + WindowBits - 1) / WindowBits) - 1; window >= 0; window--)
        {
            int digit = 0;
            for (int bit = WindowBits - 1; bit >= 0; bit--)
            {
                Multiply(result, result, result);
                digit = (digit << 1) | BitOf(bytes, (window * WindowBits) + bit);
            }

            Choose(powers, digit, chosen);
            Multiply(result, chosen, result);
        }

        CryptographicOperations.ZeroMemory(bytes);
        return Leave(result);
    }

    /// <summary>Computes a b / R mod n. The destination may alias either operand.</summary>
    public void Multiply(ReadOnlySpan<ulong> a, ReadOnlySpan<ulong> b, Span<ulong> destination)
    {
        int count = Limbs;
        Invariant.Require(a.Length == count && b.Length == count && destination.Length == count);
        Span<ulong> sum = stackalloc ulong[count + 2];
        sum.Clear();
        fixed (ulong* pa = a, pb = b, pn = _limbs, ps = sum)
        {
            for (int i = 0; i < count; i++)
            {
                ulong carry = AddProduct(ps, pa, pb[i], count);
                ulong top = ps[count] + carry;
                ps[count + 1] = top < carry ? 1UL : 0;
                ps[count] = top;
                Reduce(ps, pn, count);
            }

            Subtract(ps, pn, count);
        }

        sum[..count].CopyTo(destination);
    }

    /// <summary>Constant-time table lookup: reads every entry so that memory addresses do not leak the secret index.</summary>
    public void Choose(ReadOnlySpan<ulong> numbers, int index, Span<ulong> chosen)
    {
        chosen.Clear();
        for (int i = 0; i < numbers.Length / Limbs; i++)
        {
            // All bits are set if i equals the index.
            var mask = Vector256.Create((ulong)(((long)(i ^ index) - 1) >> 63));
            ReadOnlySpan<ulong> number = numbers.Slice(i * Limbs, Limbs);
            int limb = 0;
            for (; limb <= Limbs - Vector256<ulong>.Count; limb += Vector256<ulong>.Count)
            {
                (Vector256.Create(chosen[limb..]) | (Vector256.Create(number[limb..]) & mask)).CopyTo(chosen[limb..]);
            }

            for (; limb < Limbs; limb++)
            {
                chosen[limb] |= number[limb] & mask.ToScalar();
            }
        }
    }

    internal static int BitOf(ReadOnlySpan<byte> bytes, int bit) =>
        bit / 8 < bytes.Length ? (bytes[bit / 8] >> (bit % 8)) & 1 : 0;

    private static ulong AddProduct(ulong* sum, ulong* a, ulong x, int count)
    {
        ulong carry = 0;
        for (int j = 0; j < count; j++)
        {
            ulong high = Math.BigMul(a[j], x, out ulong low);
            low += sum[j];
            high += low < sum[j] ? 1UL : 0;
            low += carry;
            high += low < carry ? 1UL : 0;
            (sum[j], carry) = (low, high);
        }

        return carry;
    }

    /// <summary>Adds the multiple of the modulus that zeroes the lowest limb, then shifts that limb out.</summary>
    private void Reduce(ulong* sum, ulong* modulus, int count)
    {
        ulong factor = sum[0] * _inverse, carry = Math.BigMul(modulus[0], factor, out ulong low);
        carry += low + sum[0] < low ? 1UL : 0;
        for (int j = 1; j < count; j++)
        {
            ulong high = Math.BigMul(modulus[j], factor, out low);
            low += sum[j];
            high += low < sum[j] ? 1UL : 0;
            low += carry;
            high += low < carry ? 1UL : 0;
            (sum[j - 1], carry) = (low, high);
        }

        ulong top = sum[count] + carry;
        sum[count - 1] = top;
        sum[count] = sum[count + 1] + (top < carry ? 1UL : 0);
    }

    /// <summary>Subtracts the modulus if the sum is at least the modulus, without branching.</summary>
    private static void Subtract(ulong* sum, ulong* modulus, int count)
    {
        ulong* rest = stackalloc ulong[count];
        ulong borrow = 0;
        for (int j = 0; j < count; j++)
        {
            ulong difference = sum[j] - modulus[j], next = sum[j] < modulus[j] ? 1UL : 0;
            rest[j] = difference - borrow;
            borrow = next | (difference < borrow ? 1UL : 0);
        }

        // All bits are set if the difference is not negative.
        ulong keeps = 0 - ((sum[count] | (borrow ^ 1)) & 1);
        for (int j = 0; j < count; j++)
        {
            sum[j] = (rest[j] & keeps) | (sum[j] & ~keeps);
        }
    }

    /// <summary>Computes -1 / n mod 2^64 by Newton's iteration, which doubles the number of correct bits in each step.</summary>
    private static ulong NegativeInverse(ulong odd)
    {
        ulong inverse = odd;
        for (int bits = 3; bits < LimbBits; bits *= 2)
        {
            inverse *= 2 - (odd * inverse);
        }

        return 0 - inverse;
    }

    private ulong[] ToLimbs(BigInteger number)
    {
        var limbs = new ulong[Limbs];
        Invariant.Require(number.TryWriteBytes(MemoryMarshal.AsBytes(limbs.AsSpan()), out _, isUnsigned: true));
        return limbs;
    }

    private static BigInteger ToNumber(ReadOnlySpan<ulong> limbs) => new(MemoryMarshal.AsBytes(limbs), isUnsigned: true);
}
