using System.Runtime.Intrinsics;

namespace FedActors.Core.Aggregation.Robust;

/// <summary>A subset of the columns of a round's updates, with each column sorted in ascending order.</summary>
internal readonly ref struct SortedColumns
{
    private readonly ReadOnlySpan<float> _values;
    private readonly int _width;

    internal SortedColumns(ReadOnlySpan<float> values, int width)
    {
        _values = values;
        _width = width;
    }

    public int Count => _values.Length / _width;

    public float this[int rank, int column] => _values[(rank * _width) + column];

    /// <summary>
    /// Multiplies each column's value at the given rank by a factor, and adds the product to that column's element of the
    /// result.
    /// </summary>
    public void AddTo(Span<double> result, int rank, double factor) =>
        Widened.AddScaled(_values.Slice(rank * _width, result.Length), factor, result);

    /// <summary>
    /// Sets each element of the result to the mean of its column's values over a range of ranks, summed in ascending order.
    /// </summary>
    /// <param name="end">The exclusive upper rank.</param>
    public void MeanTo(Span<double> result, int first, int end)
    {
        int column = 0;
        for (var count = Vector256.Create((double)(end - first)); column <= result.Length - Vector256<float>.Count; column += Vector256<float>.Count)
        {
            Vector256<double> low = default, high = default;
            for (int rank = first; rank < end; rank++)
            {
                (Vector256<double> a, Vector256<double> b) = Vector256.Widen(Vector256.LoadUnsafe(in _values[(rank * _width) + column]));
                low += a;
                high += b;
            }

            (low / count).CopyTo(result[column..]);
            (high / count).CopyTo(result[(column + Vector256<double>.Count)..]);
        }

        for (; column < result.Length; column++)
        {
            double sum = 0;
            for (int rank = first; rank < end; rank++)
            {
                sum += this[rank, column];
            }

            result[column] = sum / (end - first);
        }
    }
}

/// <summary>Reduces each column to one value.</summary>
/// <param name="result">Receives one float64 value per column. It holds zeros on entry.</param>
internal delegate void ColumnRule(SortedColumns sorted, Span<double> result);

/// <summary>
/// Sorts many columns at once by branch-free compare-and-exchange operations on whole rows, sixteen columns at a time.
/// </summary>
/// <remarks>
/// K. E. Batcher, "Sorting networks and their applications", AFIPS 1968; generalised to any number of rows as in D. E. Knuth,
/// "The art of computer programming", volume 3, 5.2.2, Algorithm M.
/// </remarks>
internal sealed class SortingNetwork
{
    /// <summary>The SIMD width in columns. A block's column count must be a multiple of this value.</summary>
    public const int Lanes = 16;

    private readonly (int Upper, int Lower)[] _exchanges;

    public SortingNetwork(int rows) => _exchanges = [.. Exchanges(rows)];

    /// <summary>Sorts every column of a block, with the smallest value in the first row.</summary>
    /// <param name="block">
    /// float32[rows x width]. The values must be finite and must not include negative zero, which compares equal to zero and
    /// would make the order ambiguous.
    /// </param>
    public unsafe void Sort(Span<float> block, int width)
    {
        fixed (float* first = block)
        {
            foreach ((int upper, int lower) in _exchanges)
            {
                float* low = first + (upper * width), high = first + (lower * width), end = low + width;
                for (; low < end; low += Lanes, high += Lanes)
                {
                    Vector256<float> a = Vector256.Load(low), b = Vector256.Load(high), c = Vector256.Load(low + 8), d = Vector256.Load(high + 8);
                    Vector256.MinNative(a, b).Store(low);
                    Vector256.MaxNative(a, b).Store(high);
                    Vector256.MinNative(c, d).Store(low + 8);
                    Vector256.MaxNative(c, d).Store(high + 8);
                }
            }
        }
    }

    private static IEnumerable<(int Upper, int Lower)> Exchanges(int rows)
    {
        int top = 1;
        while (top * 2 < rows)
        {
            top *= 2;
        }

        for (int p = top; p > 0; p /= 2)
        {
            for (int q = top, r = 0, d = p; ; d = q - p, q /= 2, r = p)
            {
                for (int i = 0; i < rows - d; i++)
                {
                    if ((i & p) == r)
                    {
                        yield return (i, i + d);
                    }
                }

                if (q == p)
                {
                    break;
                }
            }
        }
    }
}
