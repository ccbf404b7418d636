namespace FedActors.Analyses.Primitive;

/// <summary>Builds one site's answer to a query. All fields start at zero.</summary>
public sealed class SumWriter
{
    // The maximum magnitude of a single value. At this limit, a WideSum can still hold the contributions of 2^31 sites.
    private static readonly double ValueMax = Math.ScaleB(1, 256);

    private readonly SumLayout _layout;
    private readonly long[] _integers;
    private readonly Dictionary<AnswerField, double[]> _values;
    private readonly string _prefix;

    internal SumWriter(SumLayout layout)
        : this(layout, new long[layout.Length], [], "")
    {
    }

    internal SumWriter(SumLayout layout, ArrayCache<long> arrays)
        : this(layout, arrays.Take(layout.Length), [], "") => Array.Clear(_integers);

    private SumWriter(SumLayout layout, long[] integers, Dictionary<AnswerField, double[]> values, string prefix) =>
        (_layout, _integers, _values, _prefix) = (layout, integers, values, prefix);

    /// <summary>This site does one part in this many of the work, if the layout is sampled.</summary>
    internal int Stride { get; init; } = 1;

    /// <summary>Returns the writable values of a field that was declared with <c>Count</c> or <c>Fixed</c>.</summary>
    public Span<long> Integers(string name) => Memory(name).Span;

    /// <summary>Returns the writable values of a field that was declared with <c>Exact</c>.</summary>
    public Span<double> Values(string name)
    {
        AnswerField field = _layout.Find(_prefix + name, isExact: true);
        return _values.TryGetValue(field, out double[]? values) ? values : _values[field] = new double[field.Length];
    }

    /// <summary>Returns a writer for the fields that were declared with <see cref="SumLayout.Part"/>.</summary>
    public SumWriter Part(string name) => new(_layout, _integers, _values, $"{_prefix}{name}/") { Stride = Stride };

    /// <summary>Returns an integer field in a form that other threads can write to.</summary>
    internal Memory<long> Memory(string name)
    {
        AnswerField field = _layout.Find(_prefix + name, isExact: false);
        return _integers.AsMemory(field.Offset, field.Length);
    }

    /// <summary>Encodes the answer for sending.</summary>
    /// <exception cref="DisclosureException">A value cannot be summed, or an unmasked count is below the threshold.</exception>
    internal long[] Encode(ISiteData data)
    {
        long[] answer = _values.Count == 0 ? _integers : [.. _integers];
        foreach (AnswerField field in _layout.Fields)
        {
            if (field.Kind == FieldKind.Count && !data.IsMasked && data.CellMin > 1
                && answer.AsSpan(field.Offset, field.Length).ContainsAnyInRange(1, data.CellMin - 1))
            {
                throw new DisclosureException(
                    $"\"{field.Name}\" has a count below node.policy.cell-min = {data.CellMin}. Such a count cannot be sent "
                    + "without secure aggregation");
            }

            double[] values = _values.GetValueOrDefault(field, []);
            for (int i = 0; i < values.Length; i++)
            {
                WideSum.Add(answer.AsSpan(field.Offset + (i * WideSum.Length), WideSum.Length), Math.Abs(values[i]) < ValueMax
                    ? values[i] : throw new DisclosureException($"\"{field.Name}\" has a value that is too large or not a "
                        + "number"));
            }
        }

        return answer;
    }
}
