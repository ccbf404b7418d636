namespace FedActors.Analyses.Primitive;

/// <summary>Reads the sum of all sites' answers to a query.</summary>
public sealed class SumReader
{
    private readonly SumLayout _layout;
    private readonly ReadOnlyMemory<long> _total;
    private readonly string _prefix;

    internal SumReader(SumLayout layout, ReadOnlyMemory<long> total, string prefix = "")
    {
        Invariant.Require(total.Length == layout.Length);
        (_layout, _total, _prefix) = (layout, total, prefix);
    }

    /// <summary>The standard deviation of the noise in each total. It is 0 unless the run has <c>person-privacy</c>.</summary>
    public double NoiseDeviation { get; internal init; }

    /// <summary>The size of one site's whole answer.</summary>
    internal long Bytes => (long)sizeof(long) * _total.Length;

    /// <summary>Returns the totals of a field that was declared with <c>Count</c> or <c>Fixed</c>.</summary>
    public long[] Integers(string name) => Span(name).ToArray();

    /// <summary>Returns the totals of a field that was declared with <c>Exact</c>.</summary>
    public double[] Values(string name)
    {
        AnswerField field = _layout.Find(_prefix + name, isExact: true);
        var values = new double[field.Length];
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = WideSum.Value(_total.Span.Slice(field.Offset + (i * WideSum.Length), WideSum.Length));
        }

        return values;
    }

    /// <summary>Returns a reader for the fields that were declared with <see cref="SumLayout.Part"/>.</summary>
    public SumReader Part(string name) => new(_layout, _total, $"{_prefix}{name}/") { NoiseDeviation = NoiseDeviation };

    /// <summary>
    /// Returns an integer field without copying it. The values are valid only during the computation's current <c>Update</c>
    /// call.
    /// </summary>
    internal ReadOnlySpan<long> Span(string name)
    {
        AnswerField field = _layout.Find(_prefix + name, isExact: false);
        return _total.Span.Slice(field.Offset, field.Length);
    }
}
