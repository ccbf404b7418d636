using System.Numerics;
using System.Runtime.Intrinsics;

namespace FedActors.Data.Values;

/// <summary>
/// Parses plain numbers, such as 12, -3.75 or 36,5, from 16 characters at once with SIMD. Number lengths are unpredictable, so
/// a loop over the digits would spend most of its time on branch mispredictions.
/// </summary>
internal static class PlainNumber
{
    /// <summary>The number of characters that are loaded, regardless of the cell's length.</summary>
    public const int Room = 16;

    // Integers of up to 15 digits, and the matching powers of ten, are exact in float64, so a single division rounds correctly.
    private const int LengthMax = 15;

    /// <summary>The powers of ten, all exact in float64.</summary>
    public static ReadOnlySpan<double> Powers =>
        [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19];

    /// <summary>
    /// Parses a cell. Returns NaN if it is not a plain number; <see cref="NumberText"/> may still be able to parse it.
    /// </summary>
    /// <param name="text">The start of the cell. At least <see cref="Room"/> characters must be readable from it.</param>
    /// <param name="signs">Receives the evidence about the number's format.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static double Read(ref char text, int length, out NumberSigns signs)
    {
        ref ushort codes = ref Unsafe.As<char, ushort>(ref text);
        Vector128<byte> digits = Vector128.NarrowWithSaturation(Vector128.LoadUnsafe(ref codes), Vector128.LoadUnsafe(ref codes, 8)) - Vector128.Create((byte)'0');
        Vector128<byte> others = Vector128.GreaterThan(digits, Vector128.Create((byte)9));
        uint minus = text == '-' ? 1u : 0, marks = others.ExtractMostSignificantBits() & ((1u << length) - 1) & ~minus;
        signs = NumberSigns.None;
        if ((uint)(length - 1) >= LengthMax || (marks & (marks - 1)) != 0)
        {
            return double.NaN;
        }

        int point = -1, decimals = 0;
        if (marks != 0)
        {
            point = BitOperations.TrailingZeroCount(marks);
            decimals = length - 1 - point;
            char mark = Unsafe.Add(ref text, point);
            if (mark is not ('.' or ',') || decimals == 0)
            {
                return double.NaN;
            }

            // A separator before three digits may be a thousands separator.
            bool isOpen = decimals == 3 && (uint)(point - (int)minus - 1) < 3 && Unsafe.Add(ref text, minus) != '0';
            signs = mark == '.' ? isOpen ? NumberSigns.PointIsOpen : NumberSigns.PointIsDecimal : isOpen ? NumberSigns.CommaIsOpen : NumberSigns.CommaIsDecimal;
        }
        else if (length == (int)minus)
        {
            return double.NaN;
        }

        // Right-align the digits, closing the gap left by the separator, and pad with leading zeros.
        Vector128<sbyte> places = Vector128.Create((sbyte)(length - Room)) + Vector128<sbyte>.Indices;
        places += Vector128.LessThanOrEqual(places, Vector128.Create((sbyte)point));
        double size = Join(Vector128.ShuffleNative(Vector128.AndNot(digits, others), places.AsByte())) / Powers[decimals];
        return BitConverter.UInt64BitsToDouble(BitConverter.DoubleToUInt64Bits(size) | ((ulong)minus << 63));
    }

    /// <summary>Combines 16 digits into one number: first in pairs, then in groups of four, and then all together.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long Join(Vector128<byte> digits)
    {
        Vector128<ushort> pairs = (digits.AsUInt16() * 10) + (digits.AsUInt16() >> 8);
        Vector128<uint> fours = ((pairs.AsUInt32() & Vector128.Create(0xFFu)) * 100) + ((pairs.AsUInt32() >> 16) & Vector128.Create(0xFFu));
        ulong first = fours.AsUInt64()[0], second = fours.AsUInt64()[1];
        return (((((uint)first * 10_000L) + (long)(first >> 32)) * 100_000_000) + ((uint)second * 10_000L) + (long)(second >> 32));
    }
}
