using System.Numerics.Tensors;
using System.Runtime.Intrinsics;

namespace FedActors.Core.Vectors;

/// <summary>
/// The Cholesky factor of a positive semi-definite matrix, such as an information matrix. A column that is collinear with
/// earlier columns is dropped, as in R.
/// </summary>
internal sealed class SymmetricSystem
{
    private const int BlockRows = 4;

    private readonly double[] _factor;
    private readonly bool[] _isDropped;

    /// <param name="packed">The lower triangle, row by row; see <see cref="At"/>.</param>
    /// <param name="tolerance">
    /// A column is dropped if the earlier columns leave at most this share of its diagonal element unexplained.
    /// </param>
    /// <param name="dropped">The columns to drop unconditionally. May be empty.</param>
    public SymmetricSystem(ReadOnlySpan<double> packed, int size, double tolerance = 1e-11, ReadOnlySpan<bool> dropped = default)
    {
        Invariant.Require(packed.Length == PackedLength(size));
        (Size, _factor, _isDropped) = (size, new double[packed.Length], new bool[size]);
        for (int row = 0, known = 0; row < size; row++)
        {
            if (row % BlockRows == 0)
            {
                known = row + BlockRows <= size ? FactoriseBlock(packed, row) : 0;
            }

            Span<double> own = _factor.AsSpan(At(row, 0), row + 1);
            for (int column = known; column < row; column++)
            {
                own[column] = _isDropped[column] ? 0
                    : (packed[At(row, column)] - Dot(own, Row(column), column)) / _factor[At(column, column)];
            }

            double diagonal = packed[At(row, row)], rest = diagonal - Dot(own, own, row);
            _isDropped[row] = (!dropped.IsEmpty && dropped[row]) || !(rest > tolerance * diagonal) || !(diagonal > 0);
            own[row] = _isDropped[row] ? 0 : Math.Sqrt(rest);
        }
    }

    public int Size { get; }

    public IReadOnlyList<bool> IsDropped => _isDropped;

    public static int PackedLength(int size) => checked(size * (size + 1) / 2);

    /// <summary>Returns the index of a matrix element in the packed lower triangle.</summary>
    public static int At(int row, int column) => row >= column ? (row * (row + 1) / 2) + column : At(column, row);

    /// <summary>Solves the linear system. The solution is 0 for dropped columns.</summary>
    public double[] Solve(ReadOnlySpan<double> right)
    {
        var solution = new double[Size];
        for (int row = 0; row < Size; row++)
        {
            solution[row] = _isDropped[row] ? 0 : (right[row] - Dot(Row(row), solution, row)) / _factor[At(row, row)];
        }

        for (int row = Size - 1; row >= 0; row--)
        {
            solution[row] = _isDropped[row] ? 0 : solution[row] / _factor[At(row, row)];
            TensorPrimitives.MultiplyAdd(Row(row)[..row], -solution[row], solution.AsSpan(0, row), solution);
        }

        return solution;
    }

    /// <summary>Returns the inverse matrix as an array of rows. Dropped rows and columns are 0.</summary>
    public double[][] Inverse() =>
        [.. Enumerable.Range(0, Size).Select(row => Solve([.. Enumerable.Range(0, Size).Select(at => at == row ? 1.0 : 0)]))];

    // Not vectorised, so that the result is bit-identical on every machine.
    private static double Dot(ReadOnlySpan<double> left, ReadOnlySpan<double> right, int length)
    {
        double sum = 0;
        for (int i = 0; i < length; i++)
        {
            sum += left[i] * right[i];
        }

        return sum;
    }

    /// <summary>
    /// Computes the columns before a block for all its rows at once, and returns their number. Each sum keeps its order, but the
    /// processor need not wait for one before it adds to the next.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int FactoriseBlock(ReadOnlySpan<double> packed, int first)
    {
        var block = new Vector256<double>[first];
        for (int column = 0; column < first; column++)
        {
            ReadOnlySpan<double> above = Row(column);
            Vector256<double> sums = default;
            for (int at = 0; at < column; at++)
            {
                sums += block[at] * above[at];
            }

            for (int row = 0; row < BlockRows && !_isDropped[column]; row++)
            {
                int at = At(first + row, column);
                _factor[at] = (packed[at] - sums[row]) / above[column];
            }

            block[column] = Vector256.Create(
                _factor[At(first, column)], _factor[At(first + 1, column)], _factor[At(first + 2, column)],
                _factor[At(first + 3, column)]);
        }

        return first;
    }

    private ReadOnlySpan<double> Row(int row) => _factor.AsSpan(At(row, 0), row + 1);
}
