using System.Numerics.Tensors;
using FedActors.Analyses.Features;
using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The sums of the products of a linear model's terms: all pairs among the leading terms, and only the squares of the others.
/// They approximate the loss's curvature, so that a fit needs few rounds.
/// </summary>
/// <param name="Dense">The number of leading terms; 0 if a site may not disclose products of different terms.</param>
/// <param name="Sums">The packed lower triangle, followed by the squares.</param>
internal sealed record CrossProducts(int Dense, float[] Sums)
{
    // The sums are rounded to float32, which must not make collinear terms look indefinite.
    private const double Inflation = 1 + 1e-5;

    private const int ChunkRows = 64;

    public static int LengthOf(int dense, int width) => SymmetricSystem.PackedLength(dense) + width - dense;

    /// <param name="weigh">Returns a row's weight.</param>
    public static void Add(SparseRows design, ReadOnlySpan<int> rows, Func<int, long> weigh, int dense, Span<long> sums)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(sums.Length, LengthOf(dense, design.Width), nameof(sums));
        TermRow[] chunk = [.. Enumerable.Range(0, Math.Min(ChunkRows, rows.Length)).Select(_ => design.CreateRow())];
        int[][] values = Array.ConvertAll(chunk, row => new int[row.Values.Length]);
        var weights = new long[chunk.Length];
        for (; !rows.IsEmpty; rows = rows[Math.Min(ChunkRows, rows.Length)..])
        {
            (int count, int longest) = (Math.Min(ChunkRows, rows.Length), 0);
            for (int row = 0; row < count; row++)
            {
                design.Read(rows[row], chunk[row]);
                TensorPrimitives.ConvertToIntegerNative<float, int>(chunk[row].Values, values[row]);
                (weights[row], longest) = (weigh(rows[row]), Math.Max(longest, chunk[row].Count));
            }

            // The same position of all rows belongs to one feature, whose lines stay in the processor's cache.
            for (int at = 0; at < longest; at++)
            {
                for (int row = 0; row < count; row++)
                {
                    AddLine(chunk[row], values[row], at, weights[row], dense, sums);
                }
            }
        }
    }

    /// <param name="unit">The weight of an average row.</param>
    public static float[] Read(long[] sums, int unit) =>
        Array.ConvertAll(sums, sum => (float)((double)sum / unit / SparseRows.One / SparseRows.One));

    /// <summary>Returns 0 for a pair whose product is not summed.</summary>
    public float FindProduct(int first, int second)
    {
        (int row, int column) = (Math.Max(first, second), Math.Min(first, second));
        if (row < Dense)
        {
            return Sums[SymmetricSystem.At(row, column)];
        }

        return row == column ? Sums[SymmetricSystem.PackedLength(Dense) + row - Dense] : 0;
    }

    public CrossProducts Combine(CrossProducts other, double factor) =>
        this with { Sums = [.. Sums.Zip(other.Sums, (own, added) => (float)(own + (factor * added)))] };

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] Multiply(double[] weights)
    {
        var product = new double[weights.Length];
        for (int row = 0, at = 0; row < weights.Length; row++, at++)
        {
            for (int column = 0; column < row && row < Dense; column++, at++)
            {
                product[row] += Sums[at] * weights[column];
                product[column] += Sums[at] * weights[row];
            }

            product[row] += Inflation * Math.Max(0, Sums[at]) * weights[row];
        }

        return product;
    }

    /// <summary>Returns a function that divides a gradient by the approximate curvature of a penalised loss.</summary>
    /// <param name="weight">The typical second derivative of a row's loss.</param>
    /// <param name="unused">The terms whose weights stay at zero.</param>
    public Func<double[], double[]> CreateSolver(double weight, Penalty penalty, double strength, bool[] unused)
    {
        int squaresAt = SymmetricSystem.PackedLength(Dense);
        int[] used = [.. Enumerable.Range(0, Dense).Where(term => !unused[term])];
        var matrix = new double[SymmetricSystem.PackedLength(used.Length)];
        for (int row = 0; row < used.Length; row++)
        {
            for (int column = 0; column <= row; column++)
            {
                int band = used[row] - used[column];
                double product = weight * Sums[SymmetricSystem.At(used[row], used[column])] * (band == 0 ? Inflation : 1);
                matrix[SymmetricSystem.At(row, column)] =
                    product + (band < Penalty.Bands ? strength * penalty.At(used[row], band) : 0);
            }
        }

        var system = new SymmetricSystem(matrix, used.Length);
        return gradient =>
        {
            var solution = new double[gradient.Length];
            for (int start = 0; start < gradient.Length; start += unused.Length)
            {
                double[] leading = system.Solve(Array.ConvertAll(used, term => gradient[start + term]));
                for (int at = 0; at < used.Length; at++)
                {
                    solution[start + used[at]] = leading[at];
                }

                for (int term = Dense; term < unused.Length; term++)
                {
                    double curvature = (weight * Sums[squaresAt + term - Dense]) + (strength * penalty.At(term, 0));
                    solution[start + term] = unused[term] || curvature == 0 ? 0 : gradient[start + term] / curvature;
                }
            }

            return solution;
        };
    }

    /// <summary>Adds the products of one of a row's terms with itself and those before it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static unsafe void AddLine(TermRow row, int[] values, int at, long weight, int dense, Span<long> sums)
    {
        if (at >= row.Count || values[at] == 0)
        {
            return;
        }

        (int term, long value) = (row.Terms[at], weight * values[at]);
        if (term >= dense)
        {
            sums[SymmetricSystem.PackedLength(dense) - dense + term] += value * values[at];
            return;
        }

        // A row's terms ascend, so the earlier ones lie within this term's line.
        fixed (long* line = sums[SymmetricSystem.At(term, 0)..])
        fixed (int* terms = row.Terms, others = values)
        {
            for (nint other = 0; other <= at; other++)
            {
                line[terms[other]] += value * others[other];
            }
        }
    }
}
