using System.Numerics;

namespace FedActors.Data.Sources;

/// <summary>
/// Some consecutive float64 values in the narrowest type that gives each of them back exactly. A table's numbers are mostly
/// short decimals, which are integers over a common power of ten.
/// </summary>
internal abstract class NumberBlock
{
    // No integer of 32 bits has more digits.
    private const int DecimalsMax = 9;

    // The lowest two values of an integer type stand for NaN and -0.
    private const int Reserved = 2;

    public abstract long Bytes { get; }

    public static NumberBlock Pack(ReadOnlySpan<double> values)
    {
        if (FindScale(values) is var (divisor, largest))
        {
            return largest switch
            {
                <= sbyte.MaxValue - Reserved => new Decimals<sbyte>(values, divisor),
                <= short.MaxValue - Reserved => new Decimals<short>(values, divisor),
                _ => new Decimals<int>(values, divisor),
            };
        }

        return AreSingle(values) ? new Floats<float>(values) : new Floats<double>(values);
    }

    /// <summary>Fills the target with the values from a position on.</summary>
    public abstract void CopyTo(int start, Span<double> target);

    /// <summary>Reads the values of the leading rows that lie in this block, and returns their number.</summary>
    /// <param name="first">The row of the block's first value.</param>
    public abstract int Gather(ReadOnlySpan<int> rows, int first, Span<double> target);

    /// <summary>Returns the least power of ten that makes all values integers of 32 bits, and the largest magnitude.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static (double Divisor, double Largest)? FindScale(ReadOnlySpan<double> values)
    {
        (int decimals, double divisor, double largest) = (0, 1, 0);
        foreach (double value in values)
        {
            while (Math.Round(value * divisor) / divisor != value && !double.IsNaN(value))
            {
                if (++decimals > DecimalsMax)
                {
                    return null;
                }

                divisor = PlainNumber.Powers[decimals];
            }

            largest = Math.Abs(value) > largest ? Math.Abs(value) : largest;
        }

        // Further zeros leave the earlier quotients unchanged, because division rounds correctly.
        largest = Math.Round(largest * divisor);
        return largest <= int.MaxValue - Reserved ? (divisor, largest) : null;
    }

    private static bool AreSingle(ReadOnlySpan<double> values)
    {
        foreach (double value in values)
        {
            if ((float)value != value && !double.IsNaN(value))
            {
                return false;
            }
        }

        return true;
    }

    private sealed class Decimals<T> : NumberBlock
        where T : unmanaged, IBinaryInteger<T>, IMinMaxValue<T>
    {
        private readonly T[] _codes;
        private readonly double _divisor;

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public Decimals(ReadOnlySpan<double> values, double divisor)
        {
            (_codes, _divisor) = (GC.AllocateUninitializedArray<T>(values.Length), divisor);
            for (int at = 0; at < values.Length; at++)
            {
                _codes[at] = Encode(values[at]);
            }
        }

        public override long Bytes => (long)_codes.Length * Unsafe.SizeOf<T>();

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override void CopyTo(int start, Span<double> target)
        {
            ReadOnlySpan<T> codes = _codes.AsSpan(start, target.Length);
            for (int at = 0; at < codes.Length; at++)
            {
                target[at] = Decode(codes[at]);
            }
        }

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override int Gather(ReadOnlySpan<int> rows, int first, Span<double> target)
        {
            int count = 0;
            for (T[] codes = _codes; count < rows.Length && (uint)(rows[count] - first) < (uint)codes.Length; count++)
            {
                target[count] = Decode(codes[rows[count] - first]);
            }

            return count;
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private T Encode(double value)
        {
            if (double.IsNaN(value))
            {
                return T.MinValue;
            }

            bool isMinusZero = BitConverter.DoubleToInt64Bits(value) == long.MinValue;
            int digits = double.ConvertToIntegerNative<int>(Math.Round(value * _divisor));
            return isMinusZero ? T.MinValue + T.One : T.CreateTruncating(digits);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private double Decode(T code)
        {
            if (code > T.MinValue + T.One)
            {
                return int.CreateTruncating(code) / _divisor;
            }

            return code == T.MinValue ? double.NaN : double.NegativeZero;
        }
    }

    private sealed class Floats<T> : NumberBlock
        where T : unmanaged, IFloatingPointIeee754<T>
    {
        private readonly T[] _values;

        public Floats(ReadOnlySpan<double> values)
        {
            _values = GC.AllocateUninitializedArray<T>(values.Length);
            for (int at = 0; at < values.Length; at++)
            {
                _values[at] = T.CreateTruncating(values[at]);
            }
        }

        public override long Bytes => (long)_values.Length * Unsafe.SizeOf<T>();

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override void CopyTo(int start, Span<double> target)
        {
            ReadOnlySpan<T> values = _values.AsSpan(start, target.Length);
            for (int at = 0; at < values.Length; at++)
            {
                target[at] = double.CreateTruncating(values[at]);
            }
        }

        [MethodImpl(MethodImplOptions.AggressiveOptimization)]
        public override int Gather(ReadOnlySpan<int> rows, int first, Span<double> target)
        {
            int count = 0;
            for (T[] values = _values; count < rows.Length && (uint)(rows[count] - first) < (uint)values.Length; count++)
            {
                target[count] = double.CreateTruncating(values[rows[count] - first]);
            }

            return count;
        }
    }
}
