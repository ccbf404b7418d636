using System.Numerics;
using System.Runtime.Intrinsics;

namespace FedActors.Data.Values;

/// <summary>
/// Reads plain numbers, such as 12, -3.75 or 36,5, from 16 characters at once. Where their digits end is chance: a loop over them costs more for branches that the processor
/// foretells wrongly than for all else.
/// </summary>
internal static class PlainNumber
{
    /// <summary>How many characters are looked at, whatever the length of the cell.</summary>
    public const int Room = 16;

    // As many digits, and their power of ten, are exact in float64, so that one division rounds as reading the text would.
    private const int LengthMax = 15;

    /// <summary>Powers of ten, all exact.</summary>
    public static ReadOnlySpan<double> Powers =>
        [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15, 1e16, 1e17, 1e18, 1e19];

    /// <summary>Reads a cell; NaN where it is no plain number, which <see cref="NumberText"/> may still read.</summary>
    /// <param name="text">The first of <see cref="Room"/> characters, of which the first ones are the cell.</param>
    /// <param name="signs">What the spelling shows.</param>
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

            // Before three digits it may stand for thousands.
            bool isOpen = decimals == 3 && (uint)(point - (int)minus - 1) < 3 && Unsafe.Add(ref text, minus) != '0';
            signs = mark == '.' ? isOpen ? NumberSigns.PointIsOpen : NumberSigns.PointIsDecimal : isOpen ? NumberSigns.CommaIsOpen : NumberSigns.CommaIsDecimal;
        }
        else if (length == (int)minus)
        {
            return double.NaN;
        }

        // The last digit goes to the last place, and those before the mark one further; before them come zeros.
        Vector128<sbyte> places = Vector128.Create((sbyte)(length - Room)) + Vector128<sbyte>.Indices;
        places += Vector128.LessThanOrEqual(places, Vector128.Create((sbyte)point));
        double size = Join(Vector128.ShuffleNative(Vector128.AndNot(digits, others), places.AsByte())) / Powers[decimals];
        return BitConverter.UInt64BitsToDouble(BitConverter.DoubleToUInt64Bits(size) | ((ulong)minus << 63));
    }

    /// <summary>The number of 16 digits: pairs first, then fours, eights and all.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static long Join(Vector128<byte> digits)
    {
        Vector128<ushort> pairs = (digits.AsUInt16() * 10) + (digits.AsUInt16() >> 8);
        Vector128<uint> fours = ((pairs.AsUInt32() & Vector128.Create(0xFFu)) * 100) + ((pairs.AsUInt32() >> 16) & Vector128.Create(0xFFu));
        ulong first = fours.AsUInt64()[0], second = fours.AsUInt64()[1];
        return (((((uint)first * 10_000L) + (long)(first >> 32)) * 100_000_000) + ((uint)second * 10_000L) + (long)(second >> 32));
    }
}
