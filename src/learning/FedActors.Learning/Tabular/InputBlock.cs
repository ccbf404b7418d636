namespace FedActors.Learning.Tabular;

/// <summary>The rows that a model scores together, from a table or from objects. One thread fills and reuses it.</summary>
internal sealed class InputBlock(ModelFeatures features)
{
    private const int EncodedRowsMax = 256, RowsMax = 1024;

    private readonly int _columns = features.Schema.Columns.Count;
    private readonly int _width = features.Gaps == GapPolicy.Fill ? features.Schema.FeatureCount : 0;
    private readonly List<(Delegate Compute, object Features)> _computed = [];
    private double[] _values = [];
    private float[] _encoded = [];
    private int _capacity;

    public int Count => Problems.Count;

    /// <summary>The length of a row of <see cref="Encoded"/>.</summary>
    public int Width => _width;

    public bool IsFull => !features.IsOneBlock && Count >= (_width > 0 ? EncodedRowsMax : RowsMax);

    /// <summary>Why each row cannot be scored; null if it can.</summary>
    public List<string?> Problems { get; } = [];

    /// <summary>Each row's true class or value; NaN if it is unknown.</summary>
    public List<double> Truths { get; } = [];

    /// <summary>Each row's cells in <see cref="ModelFeatures.WrittenColumns"/>. A missing one is empty.</summary>
    public List<string[]> Written { get; } = [];

    /// <summary>The features of a network, row by row.</summary>
    public Span<float> Encoded => _encoded.AsSpan(0, Count * _width);

    /// <summary>Returns a number, the index of a level, or NaN for each of the schema's columns.</summary>
    public Span<double> GetValues(int row) => _values.AsSpan(row * _columns, _columns);

    public double[] CopyColumn(int column)
    {
        var values = new double[Count];
        for (int row = 0; row < values.Length; row++)
        {
            values[row] = _values[(row * _columns) + column];
        }

        return values;
    }

    /// <summary>Adds a row, whose values the caller must set. Returns its index.</summary>
    public int Add(string[] written, double truth = double.NaN)
    {
        if (Count == _capacity)
        {
            _capacity = Math.Max(1, 2 * _capacity);
            Array.Resize(ref _values, checked(_capacity * _columns));
            Array.Resize(ref _encoded, checked(_capacity * _width));
        }

        Problems.Add(null);
        Truths.Add(truth);
        Written.Add(written);
        return Count - 1;
    }

    /// <summary>Sets the values of the last row from its cells.</summary>
    /// <param name="gaps">The rules that the encoder asks.</param>
    public void Decode(CellRows cells, FeatureEncoder encoder, RowGaps gaps)
    {
        Span<double> values = GetValues(Count - 1);
        gaps.BeginRow();
        _ = _width > 0 ? encoder.Encode(cells, Encoded[^_width..], values) : encoder.ReadValues(cells, values);
        gaps.EndRow(cells, values);
        if (gaps.Problem is not null)
        {
            // Such a row is no history for other rows either.
            values.Fill(double.NaN);
            Problems[^1] = gaps.Problem;
        }
    }

    /// <summary>Returns the features of the complete block, which are computed once for all parts of a model.</summary>
    public T GetFeatures<T>(Func<InputBlock, T> compute)
        where T : class
    {
        foreach ((Delegate known, object found) in _computed)
        {
            if (known.Equals(compute))
            {
                return (T)found;
            }
        }

        T computed = compute(this);
        _computed.Add((compute, computed));
        return computed;
    }

    public void Clear()
    {
        Problems.Clear();
        Truths.Clear();
        Written.Clear();
        _computed.Clear();
    }
}
