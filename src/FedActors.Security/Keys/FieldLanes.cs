using System.Buffers.Binary;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Security.Keys;

/// <summary>
/// Four elements of the P-256 prime field, one per SIMD lane. Each has ten 28-bit limbs and is in Montgomery form (multiplied
/// by 2^280).
/// </summary>
/// <remarks>
/// Products and differences have limbs below 2^28. Addition does not propagate carries: a sum of up to four products or
/// differences may be multiplied, and a sum of up to four products may be subtracted. No branch or memory address depends on a
/// value.
/// </remarks>
[InlineArray(Limbs)]
[SkipLocalsInit]
internal struct FieldLanes
{
    public const int Count = 4;

    private const int Limbs = 10, LimbBits = 28, NumberLength = 32, ReadLength = 40;

    private static readonly byte[] Prime =
        Convert.FromHexString("FFFFFFFF00000001000000000000000000000000FFFFFFFFFFFFFFFFFFFFFFFF");

    // 2^560 modulo the prime. Multiplying by it converts a number to Montgomery form.
    private static readonly FieldLanes Entry =
        Raw(Convert.FromHexString("0002FFFFFFFAFFFFFFFEFFFFFFFBFFFFFFFA0000000000000003000000050000"));

    private Vector256<ulong> _limb;

    public static FieldLanes One { get; } = Same([.. new byte[NumberLength - 1], 1]);

    /// <summary>Broadcasts a number to all lanes.</summary>
    /// <param name="number">32 bytes, big-endian, below the prime.</param>
    public static FieldLanes Same(ReadOnlySpan<byte> number) => Raw(number) * Entry;

    /// <summary>Loads a separate number into each lane.</summary>
    /// <param name="numberOf">Returns the number for a lane: 32 bytes, big-endian, below the prime.</param>
    public static FieldLanes Each(Func<int, ReadOnlySpan<byte>> numberOf)
    {
        var lanes = default(FieldLanes);
        for (int lane = 0; lane < Count; lane++)
        {
            FieldLanes one = Raw(numberOf(lane));
            for (int i = 0; i < Limbs; i++)
            {
                lanes[i] = lanes[i].WithElement(lane, one[i].ToScalar());
            }
        }

        return lanes * Entry;
    }

    /// <summary>Adds limb by limb. Inlining causes an extra copy that costs a quarter of the key agreement time.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static FieldLanes operator +(in FieldLanes a, in FieldLanes b) => Of(
        a[0] + b[0], a[1] + b[1], a[2] + b[2], a[3] + b[3], a[4] + b[4], a[5] + b[5], a[6] + b[6], a[7] + b[7], a[8] + b[8],
        a[9] + b[9]);

    /// <summary>
    /// Subtracts after adding 64 times the prime, whose limbs are chosen to be at least those of a sum of four products.
    /// </summary>
    public static FieldLanes operator -(in FieldLanes a, in FieldLanes b)
    {
        Vector256<ulong> most = Vector256.Create(0x4FFFFFFBUL);
        return Carried(
            a[0] + Vector256.Create(0x4FFFFFC0UL) - b[0], a[1] + most - b[1], a[2] + most - b[2],
            a[3] + Vector256.Create(0x4003FFFBUL) - b[3], a[4] + Vector256.Create(0x4FFFFFFCUL) - b[4],
            a[5] + most - b[5], a[6] + most - b[6], a[7] + Vector256.Create(0x4FFFFFFFUL) - b[7],
            a[8] + Vector256.Create(0x4FFFFFBBUL) - b[8], a[9] + Vector256.Create(0x3FBUL) - b[9]);
    }

    /// <summary>
    /// Montgomery multiplication, a * b / 2^280. After each limb of <paramref name="a"/>, a multiple of the prime clears the
    /// lowest limb of the sum and the other limbs shift down. The prime is 2^256 - 2^224 + 2^192 + 2^96 - 1, so its multiples
    /// need only shifts.
    /// </summary>
    public static FieldLanes operator *(in FieldLanes a, in FieldLanes b)
    {
        Vector256<ulong> mask = Vector256.Create((1UL << LimbBits) - 1);
        Vector256<ulong> s0 = default, s1 = default, s2 = default, s3 = default, s4 = default, s5 = default, s6 = default, s7 = default, s8 = default, s9 = default;
        for (int i = 0; i < Limbs; i++)
        {
            Vector256<uint> by = a[i].AsUInt32();
            s0 += Avx2.Multiply(by, b[0].AsUInt32());
            s1 += Avx2.Multiply(by, b[1].AsUInt32());
            s2 += Avx2.Multiply(by, b[2].AsUInt32());
            s3 += Avx2.Multiply(by, b[3].AsUInt32());
            s4 += Avx2.Multiply(by, b[4].AsUInt32());
            s5 += Avx2.Multiply(by, b[5].AsUInt32());
            s6 += Avx2.Multiply(by, b[6].AsUInt32());
            s7 += Avx2.Multiply(by, b[7].AsUInt32());
            s8 += Avx2.Multiply(by, b[8].AsUInt32());
            s9 += Avx2.Multiply(by, b[9].AsUInt32());
            Vector256<ulong> low = s0 & mask;
            (s0, s1, s2, s3, s4) = (s1 + (s0 >> LimbBits), s2, s3 + (low << 12), s4, s5);
            (s5, s6, s7, s8, s9) = (s6 + (low << 24), s7, s8 + (low << 32) - low, s9, default);
        }

        return Carried(s0, s1, s2, s3, s4, s5, s6, s7, s8, s9);
    }

    /// <summary>Returns the inverse by Fermat's little theorem. Zero maps to zero.</summary>
    public readonly FieldLanes Inverse()
    {
        FieldLanes power = this;
        for (int bit = (NumberLength * 8) - 2; bit >= 0; bit--)
        {
            power *= power;

            // The exponent p - 2 is public. It differs from the prime p only in bit 1.
            if (bit != 1 && ((Prime[NumberLength - 1 - (bit / 8)] >> (bit % 8)) & 1) == 1)
            {
                power *= this;
            }
        }

        return power;
    }

    /// <summary>Converts each lane to 32 big-endian bytes. The value must be the result of a multiplication.</summary>
    public readonly byte[][] ToArrays()
    {
        FieldLanes plain = default;
        plain[0] = Vector256<ulong>.One;
        plain = this * plain;
        var numbers = new byte[Count][];
        Span<byte> written = stackalloc byte[ReadLength];
        for (int lane = 0; lane < Count; lane++)
        {
            for (int i = 0; i < Limbs; i += 2)
            {
                BinaryPrimitives.WriteUInt64LittleEndian(
                    written[(i * LimbBits / 8)..], plain[i][lane] | (plain[i + 1][lane] << LimbBits));
            }

            numbers[lane] = written[..NumberLength].ToArray();
            Array.Reverse(numbers[lane]);
            if (numbers[lane].AsSpan().SequenceEqual(Prime))
            {
                // Only zero can remain unreduced, and it is then represented as the prime.
                Array.Clear(numbers[lane]);
            }
        }

        written.Clear();
        return numbers;
    }

    private static FieldLanes Raw(ReadOnlySpan<byte> number)
    {
        Span<byte> read = stackalloc byte[ReadLength];
        read.Clear();
        number.CopyTo(read);
        read[..NumberLength].Reverse();
        var raw = default(FieldLanes);
        for (int i = 0; i < Limbs; i++)
        {
            // A limb starts on a byte boundary or in the middle of a byte.
            uint bits = BinaryPrimitives.ReadUInt32LittleEndian(read[(i * LimbBits / 8)..]) >> (i * LimbBits % 8);
            raw[i] = Vector256.Create((ulong)(bits & ((1U << LimbBits) - 1)));
        }

        return raw;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static FieldLanes Carried(
        Vector256<ulong> a, Vector256<ulong> b, Vector256<ulong> c, Vector256<ulong> d, Vector256<ulong> e,
        Vector256<ulong> f, Vector256<ulong> g, Vector256<ulong> h, Vector256<ulong> i, Vector256<ulong> j)
    {
        Vector256<ulong> mask = Vector256.Create((1UL << LimbBits) - 1);
        b += a >> LimbBits;
        c += b >> LimbBits;
        d += c >> LimbBits;
        e += d >> LimbBits;
        f += e >> LimbBits;
        g += f >> LimbBits;
        h += g >> LimbBits;
        i += h >> LimbBits;
        return Of(a & mask, b & mask, c & mask, d & mask, e & mask, f & mask, g & mask, h & mask, i & mask, j + (i >> LimbBits));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static FieldLanes Of(
        Vector256<ulong> a, Vector256<ulong> b, Vector256<ulong> c, Vector256<ulong> d, Vector256<ulong> e,
        Vector256<ulong> f, Vector256<ulong> g, Vector256<ulong> h, Vector256<ulong> i, Vector256<ulong> j)
    {
        Unsafe.SkipInit(out FieldLanes lanes);
        (lanes[0], lanes[1], lanes[2], lanes[3], lanes[4]) = (a, b, c, d, e);
        (lanes[5], lanes[6], lanes[7], lanes[8], lanes[9]) = (f, g, h, i, j);
        return lanes;
    }
}
