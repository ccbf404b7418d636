using System.Numerics;
using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The weights of several outputs, which may belong to different models. Each output has its own lane of a vector, and adds its
/// terms in order, so the sums are the same on every processor. Thread-safe.
/// </summary>
internal sealed class WeightBatch
{
    // By group of lanes and by term.
    private readonly Vector<float>[][] _weights;

    /// <param name="models">Each model's weights, output by output.</param>
    /// <param name="width">The number of terms.</param>
    public WeightBatch(int width, params IReadOnlyList<float[]> models)
    {
        Outputs = models.Sum(weights => weights.Length / width);
        _weights = [.. Enumerable.Range(0, CountGroups(Outputs)).Select(_ => new Vector<float>[width])];
        int output = 0;
        foreach (float[] weights in models)
        {
            for (int start = 0; start + width <= weights.Length; start += width, output++)
            {
                (int group, int lane) = Math.DivRem(output, Vector<float>.Count);
                Span<float> lanes = MemoryMarshal.Cast<Vector<float>, float>(_weights[group].AsSpan());
                for (int term = 0; term < width; term++)
                {
                    lanes[(term * Vector<float>.Count) + lane] = weights[start + term];
                }
            }
        }
    }

    /// <summary>The number of outputs of all models.</summary>
    public int Outputs { get; }

    /// <summary>Returns a buffer with one value for each output, padded to whole vectors.</summary>
    public double[] CreateSums() => new double[_weights.Length * Vector<float>.Count];

    /// <summary>Computes a row's weighted sum for each output.</summary>
    /// <param name="sums">See <see cref="CreateSums"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Multiply(TermRow row, double[] sums)
    {
        ReadOnlySpan<int> terms = row.Terms.AsSpan(0, row.Count);
        ReadOnlySpan<float> values = row.Values.AsSpan(0, terms.Length);
        for (int group = 0; group < _weights.Length; group++)
        {
            Vector<float>[] weights = _weights[group];
            Vector<double> lower = default, upper = default;
            for (int at = 0; at < terms.Length; at++)
            {
                Vector<float> products = weights[terms[at]] * values[at];
                lower += Vector.WidenLower(products);
                upper += Vector.WidenUpper(products);
            }

            (lower / SparseRows.One).CopyTo(sums, group * Vector<float>.Count);
            (upper / SparseRows.One).CopyTo(sums, (group * Vector<float>.Count) + Vector<double>.Count);
        }
    }

    /// <summary>Returns the weighted sums of some rows, row by row. It keeps the terms of only one block at a time.</summary>
    public double[] Multiply(AdditiveBasis basis, PlannedRows rows)
    {
        (double[] sums, double[] all) = (CreateSums(), new double[checked(rows.Count * Outputs)]);
        for (int first = 0; first < rows.Count; first += NumberColumn.BlockRows)
        {
            int count = Math.Min(NumberColumn.BlockRows, rows.Count - first);
            var design = new SparseRows(basis, rows, first, count);
            TermRow terms = design.CreateRow();
            for (int row = 0; row < count; row++)
            {
                design.Read(row, terms);
                Multiply(terms, sums);
                sums.AsSpan(0, Outputs).CopyTo(all.AsSpan((first + row) * Outputs));
            }
        }

        return all;
    }

    private static int CountGroups(int outputs) => (outputs + Vector<float>.Count - 1) / Vector<float>.Count;
}
