using System.Numerics.Tensors;

namespace FedActors.Learning.Attacks;

/// <summary>Reconstructs all examples of a small batch from the gradient of a ReLU network.</summary>
/// <remarks>
/// D. Dimitrov et al., "SPEAR: Exact gradient inversion of batches in federated learning", NeurIPS 2024. The first layer's
/// gradient is D X, where D[units, batch] holds the units' errors and X the examples. Its rank equals the batch size, which
/// determines the examples up to a change of basis. ReLU makes each column of D sparse, and almost no other combination of the
/// columns is sparse. The bias is treated as an extra feature that is always 1, which fixes the scale.
/// </remarks>
internal static class BatchInversion
{
    // The number of random subsets of hidden units to try. A subset recovers an example if all of its units are inactive for
    // that example. For a batch of eight, this happens about once in a few thousand subsets.
    private const int Samples = 50_000;

    /// <summary>
    /// A unit's backpropagated error is treated as zero if the cosine between the unit's row and the candidate direction is
    /// below this value. This allows for float32 rounding in the gradient.
    /// </summary>
    private const double Silence = 1e-3;

    private const double Negligible = 1e-9;

    /// <summary>
    /// Returns the reconstructed examples in arbitrary order, each float32[features]. If the attack fails, the results are
    /// meaningless.
    /// </summary>
    /// <param name="spec">A model whose first layer is dense.</param>
    /// <param name="gradient">The gradient of the whole batch, float32[d], at any scale.</param>
    /// <param name="count">The batch size, which must be less than the number of units in the first layer.</param>
    public static IReadOnlyList<float[]> Of(ModelSpec spec, ReadOnlySpan<float> gradient, int count)
    {
        int units = spec.Sizes[1], features = spec.Features;
        if (count < 1 || count >= units)
        {
            throw new ArgumentOutOfRangeException(nameof(count), count,
                $"A batch of {count} examples was requested, but a first layer of {units} units allows the attack to recover "
                + $"only 1 to {units - 1} examples.");
        }

        double[][] layer = FirstLayer(spec, gradient);
        double[][] basis = SymmetricEigen.Leading(Gram(layer), count);
        double[][] rows = [.. Enumerable.Range(0, units).Select(unit => basis.Select(vector => vector[unit]).ToArray())];
        double[][] directions = Sparsest(rows, count);

        // The error matrix D is basis * directions, so the examples are inverse(directions) * transpose(basis) * (the first
        // layer's gradient).
        double[,] inverse = LeastSquares.PseudoInverse(directions);
        var found = new List<float[]>(count);
        for (int example = 0; example < count; example++)
        {
            var sum = new double[features + 1];
            for (int unit = 0; unit < units; unit++)
            {
                double share = Enumerable.Range(0, count).Sum(k => inverse[example, k] * rows[unit][k]);
                for (int f = 0; f <= features; f++)
                {
                    sum[f] += share * layer[unit][f];
                }
            }

            found.Add([.. sum[..features].Select(value => (float)(value / sum[features]))]);
        }

        return found;
    }

    /// <summary>Returns each unit's weight gradients, followed by its bias gradient.</summary>
    private static double[][] FirstLayer(ModelSpec spec, ReadOnlySpan<float> gradient)
    {
        TensorShape weight = spec.Shape.Tensors[0], bias = spec.Shape.Tensors[1];
        var layer = new double[spec.Sizes[1]][];
        for (int unit = 0; unit < layer.Length; unit++)
        {
            layer[unit] = [.. gradient.Slice(weight.Offset + (unit * spec.Features), spec.Features).ToArray().Select(value => (double)value), gradient[bias.Offset + unit]];
        }

        return layer;
    }

    private static double[,] Gram(double[][] rows)
    {
        var gram = new double[rows.Length, rows.Length];
        for (int i = 0; i < rows.Length; i++)
        {
            for (int j = 0; j <= i; j++)
            {
                gram[i, j] = gram[j, i] = Dot(rows[i], rows[j]);
            }
        }

        return gram;
    }

    /// <summary>
    /// Finds linearly independent directions that are each orthogonal to the rows of as many units as possible.
    /// </summary>
    private static double[][] Sparsest(double[][] rows, int count)
    {
        double largest = rows.Max(row => Dot(row, row));
        double[][] live = [.. rows.Where(row => Dot(row, row) > Negligible * largest).Select(row => Scaled(row, 1 / Math.Sqrt(Dot(row, row))))];
        var random = new SeededRandom((ulong)count, 0, 0, RandomPurpose.DataGeneration);
        var candidates = new List<(int Silent, double[] Direction)>();
        for (int sample = 0; sample < Samples; sample++)
        {
            if (AtRightAngles(live, count, random) is not { } direction)
            {
                continue;
            }

            int silent = live.Count(row => Math.Abs(Dot(row, direction)) < Silence);
            if (silent >= count)
            {
                candidates.Add((silent, direction));
            }
        }

        var chosen = new List<double[]>();
        var spanned = new List<double[]>();
        foreach ((_, double[] direction) in candidates.OrderByDescending(candidate => candidate.Silent))
        {
            double[] rest = Without(direction, spanned);
            if (chosen.Count < count && Dot(rest, rest) > Silence)
            {
                chosen.Add(direction);
                spanned.Add(Scaled(rest, 1 / Math.Sqrt(Dot(rest, rest))));
            }
        }

        // If too few sparse directions were found, complete the basis with coordinate axes.
        for (int k = 0; chosen.Count < count; k++)
        {
            double[] axis = [.. Enumerable.Range(0, count).Select(i => i == k ? 1.0 : 0)], rest = Without(axis, spanned);
            if (Dot(rest, rest) > Silence)
            {
                chosen.Add(axis);
                spanned.Add(Scaled(rest, 1 / Math.Sqrt(Dot(rest, rest))));
            }
        }

        return [.. chosen];
    }

    /// <summary>
    /// Returns the direction orthogonal to the rows of count - 1 randomly chosen units, or null if those rows are linearly
    /// dependent.
    /// </summary>
    private static double[]? AtRightAngles(double[][] live, int count, SeededRandom random)
    {
        var drawn = new List<double[]>(count);
        for (int k = 0; k < count; k++)
        {
            double[] next = k < count - 1 ? live[random.NextInt(live.Length)] : [.. Enumerable.Range(0, count).Select(_ => random.NextGaussian())];
            double[] rest = Without(next, drawn);
            double square = Dot(rest, rest);
            if (square < Silence)
            {
                return null;
            }

            drawn.Add(Scaled(rest, 1 / Math.Sqrt(square)));
        }

        return drawn[^1];
    }

    /// <summary>Removes a vector's components along a set of orthonormal vectors.</summary>
    private static double[] Without(double[] vector, List<double[]> others)
    {
        double[] rest = [.. vector];
        foreach (double[] other in others)
        {
            double along = Dot(rest, other);
            for (int i = 0; i < rest.Length; i++)
            {
                rest[i] -= along * other[i];
            }
        }

        return rest;
    }

    private static double[] Scaled(double[] vector, double by) => [.. vector.Select(value => value * by)];

    private static double Dot(double[] left, double[] right) => TensorPrimitives.Dot<double>(left, right);
}
