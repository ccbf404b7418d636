using System.Buffers.Binary;

namespace FedActors.Security.Paillier;

/// <summary>
/// Secret-shares each element of a vector so that a threshold number of holders can reconstruct it and fewer learn nothing. The
/// scheme is additive: sums of shares are shares of the sum.
/// </summary>
/// <remarks>
/// A. Shamir, "How to share a secret", CACM 1979, over <see cref="SumField"/>. Holder i receives the polynomials' values at i +
/// 1.
/// </remarks>
internal static class SumSharing
{
    /// <summary>Returns one vector of shares for each holder.</summary>
    /// <param name="values">The values to share, each at most <see cref="SumField.SizeEnd"/> in magnitude.</param>
    public static ulong[][] Split(ReadOnlySpan<long> values, int holders, int threshold, ISecretRandomness randomness)
    {
        Invariant.Require(threshold >= 1 && threshold <= holders);
        var shares = new ulong[holders][];
        for (int holder = 0; holder < holders; holder++)
        {
            shares[holder] = new ulong[values.Length];
        }

        // Horner's rule for all holders at once, from the highest coefficient down to the value itself.
        var coefficients = new ulong[values.Length];
        for (int power = threshold - 1; power >= 0; power--)
        {
            if (power == 0)
            {
                for (int i = 0; i < values.Length; i++)
                {
                    coefficients[i] = SumField.Enter(values[i]);
                }
            }
            else
            {
                SumField.Draw(coefficients, randomness);
            }

            for (int holder = 0; holder < holders; holder++)
            {
                ulong[] own = shares[holder];
                for (int i = 0; i < own.Length; i++)
                {
                    own[i] = SumField.Add(SumField.Multiply(own[i], (ulong)holder + 1), coefficients[i]);
                }
            }
        }

        Array.Clear(coefficients);
        return shares;
    }

    /// <summary>Reconstructs the values from at least a threshold number of consistent shares.</summary>
    public static void Combine(IReadOnlyList<(int Holder, ulong[] Numbers)> shares, Span<long> values)
    {
        var sums = new ulong[values.Length];
        foreach ((int holder, ulong[] numbers) in shares)
        {
            // The Lagrange coefficient at zero is the product of x / (x - own) over the other holders.
            ulong over = 1, under = 1;
            foreach ((int other, _) in shares.Where(share => share.Holder != holder))
            {
                over = SumField.Multiply(over, (ulong)other + 1);
                under = SumField.Multiply(under, SumField.Enter(other - holder));
            }

            ulong coefficient = SumField.Multiply(over, SumField.Inverse(under));
            for (int i = 0; i < sums.Length; i++)
            {
                sums[i] = SumField.Add(sums[i], SumField.Multiply(numbers[i], coefficient));
            }
        }

        for (int i = 0; i < sums.Length; i++)
        {
            values[i] = SumField.Leave(sums[i]);
        }
    }
}

/// <summary>
/// Integers modulo the prime 2^61 - 1, the field in which sums of updates are secret-shared. The upper half represents negative
/// numbers. No branch depends on a value.
/// </summary>
internal static class SumField
{
    public const ulong Prime = (1UL << Bits) - 1;

    public const int Bits = PaillierPacking.NumberBits;

    /// <summary>The maximum magnitude of a sum. The sign of a larger sum could not be recovered.</summary>
    public const double SizeEnd = PaillierPacking.SizeEnd;

    public static ulong Add(ulong a, ulong b) => Fold(a + b);

    public static ulong Multiply(ulong a, ulong b)
    {
        ulong high = Math.BigMul(a, b, out ulong low);
        return Fold((low & Prime) + ((low >> Bits) | (high << (64 - Bits))));
    }

    /// <summary>The inverse, a^(p - 2).</summary>
    public static ulong Inverse(ulong a)
    {
        ulong result = 1, exponent = Prime - 2;
        for (int bit = Bits - 1; bit >= 0; bit--)
        {
            result = Multiply(result, result);
            result = ((exponent >> bit) & 1) == 1 ? Multiply(result, a) : result;
        }

        return result;
    }

    /// <summary>Converts an integer whose magnitude is at most <see cref="SizeEnd"/> to a field element.</summary>
    public static ulong Enter(long number) => Fold((ulong)(number + (number >> 63 & (long)Prime)));

    public static long Leave(ulong number) => number > Prime / 2 ? (long)number - (long)Prime : (long)number;

    /// <summary>Fills the span with random field elements, with a bias of at most 2^-61.</summary>
    public static void Draw(Span<ulong> numbers, ISecretRandomness randomness)
    {
        randomness.Fill(MemoryMarshal.AsBytes(numbers));
        foreach (ref ulong number in numbers)
        {
            number = Fold(number & Prime);
        }
    }

    /// <summary>Converts random bytes to field elements, using eight little-endian bytes for each.</summary>
    public static ulong[] FromRandom(ReadOnlySpan<byte> bytes)
    {
        var numbers = new ulong[bytes.Length / sizeof(ulong)];
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = Fold(BinaryPrimitives.ReadUInt64LittleEndian(bytes[(i * sizeof(ulong))..]) & Prime);
        }

        return numbers;
    }

    /// <summary>Reads field elements of eight little-endian bytes each. Returns false if any is out of range.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, Span<ulong> numbers)
    {
        for (int i = 0; i < numbers.Length; i++)
        {
            numbers[i] = BinaryPrimitives.ReadUInt64LittleEndian(bytes[(i * sizeof(ulong))..]);
        }

        return !numbers.ContainsAnyInRange(Prime, ulong.MaxValue);
    }

    /// <summary>Writes numbers, eight bytes each, little-endian.</summary>
    public static byte[] ToArray(ReadOnlySpan<ulong> numbers)
    {
        var bytes = new byte[numbers.Length * sizeof(ulong)];
        for (int i = 0; i < numbers.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(i * sizeof(ulong)), numbers[i]);
        }

        return bytes;
    }

    /// <summary>Reduces a number of at most 2p modulo p.</summary>
    private static ulong Fold(ulong number)
    {
        number = (number & Prime) + (number >> Bits);
        ulong less = number - Prime;

        // If the number is below p, the subtraction wraps around and sets the highest bit.
        return less + (Prime & (0 - (less >> 63)));
    }
}
