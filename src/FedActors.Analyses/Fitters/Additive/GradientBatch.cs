using System.Numerics;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// Adds whole multiples of rows to the integer gradients of several outputs. It multiplies in float64, which is faster, and
/// moves the sums to the integers before they could be rounded.
/// </summary>
/// <param name="gradients">One for each output. Several batches may share them.</param>
/// <param name="gate">Guards the gradients.</param>
internal sealed class GradientBatch(Memory<long>[] gradients, int width, Lock gate)
{
    // A value is below 2^15, and float64 holds all integers below 2^53.
    private const double FactorsMax = 1L << 38;

    // By group of lanes and by term.
    private readonly Vector<double>[][] _sums = [.. gradients.Chunk(Vector<double>.Count).Select(_ => new Vector<double>[width])];
    private double _factors;

    /// <param name="factors">A whole number below 2^38 for each output, padded to whole vectors.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Add(TermRow row, double[] factors)
    {
        double largest = 0;
        foreach (double factor in factors)
        {
            largest = double.MaxNative(largest, Math.Abs(factor));
        }

        if (_factors + largest > FactorsMax)
        {
            Flush();
        }

        _factors += largest;
        ReadOnlySpan<int> terms = row.Terms.AsSpan(0, row.Count);
        ReadOnlySpan<float> values = row.Values.AsSpan(0, terms.Length);
        for (int group = 0; group < _sums.Length; group++)
        {
            (Vector<double>[] sums, Vector<double> own) = (_sums[group], new(factors, group * Vector<double>.Count));
            if (own == Vector<double>.Zero)
            {
                continue;
            }

            for (int at = 0; at < terms.Length; at++)
            {
                sums[terms[at]] += own * new Vector<double>(values[at]);
            }
        }
    }

    /// <summary>Adds the sums so far to the gradients.</summary>
    public void Flush()
    {
        using Lock.Scope turn = gate.EnterScope();
        for (int output = 0; output < gradients.Length; output++)
        {
            (int group, int lane) = Math.DivRem(output, Vector<double>.Count);
            ReadOnlySpan<double> lanes = MemoryMarshal.Cast<Vector<double>, double>(_sums[group].AsSpan());
            Span<long> gradient = gradients[output].Span;
            for (int term = 0; term < width; term++)
            {
                gradient[term] += (long)lanes[(term * Vector<double>.Count) + lane];
            }
        }

        Array.ForEach(_sums, sums => Array.Clear(sums));
        _factors = 0;
    }
}
