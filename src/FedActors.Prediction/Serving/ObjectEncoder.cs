namespace FedActors.Serving;

/// <summary>Presents objects as the rows of a table to the encoder that <c>predict</c> uses. Not thread-safe.</summary>
internal sealed class ObjectEncoder<TRow>
{
    private readonly ObjectRow _cells;
    private readonly FeatureEncoder _encoder;
    private readonly RowGaps _gaps;

    /// <param name="keepsMissing">Whether the model accepts missing values.</param>
    public ObjectEncoder(RowBinding<TRow> binding, Schema schema, bool keepsMissing)
    {
        TableOptions options = new TableOptions().By(schema);
        var missing = new Cells(options.MissingWords);
        ColumnEncoder[] columns =
            [.. schema.Columns.Select((column, at) => new ColumnEncoder(at, column, new(), missing, options))];
        _cells = new ObjectRow(binding) { Source = ObjectColumn.NameType(typeof(TRow)) };
        _gaps = new RowGaps(columns, keepsMissing, mayFill: true);
        _encoder = new FeatureEncoder(columns, _gaps.MayFill);
    }

    /// <inheritdoc cref="RowEncoder.MayLackAll"/>
    public bool MayLackAll { get; init; }

    /// <summary>Writes a network's features. Returns why the row cannot be scored, or null.</summary>
    public string? Encode(TRow row, Span<float> features)
    {
        Begin(row);
        return End(_encoder.Encode(_cells, features));
    }

    /// <summary>Writes one value for each column, as trees read them. Returns why the row cannot be scored, or null.</summary>
    public string? ReadValues(TRow row, Span<double> values)
    {
        Begin(row);
        return End(_encoder.ReadValues(_cells, values));
    }

    private void Begin(TRow row)
    {
        _cells.Row = row ?? throw new ArgumentNullException(nameof(row));
        _gaps.BeginRow();
    }

    private string? End(bool isEncoded)
    {
        if (isEncoded && !MayLackAll)
        {
            _gaps.EndRow(_cells);
        }

        // The encoder waits in a pool, and must not keep a user's row alive.
        _cells.Row = default!;
        return _gaps.Problem;
    }

    private sealed class ObjectRow(RowBinding<TRow> binding) : CellRows
    {
        public TRow Row { get; set; } = default!;

        public override long Line => 1;

        public override int Count => binding.Names.Length;

        public override ReadOnlySpan<char> this[int cell] => binding.Values[cell](Row) switch
        {
            string text => text.AsSpan().Trim(),
            var value => RowWriter.FormatCell(value),
        };

        public override bool TryGetNumber(int cell, out double number)
        {
            Func<TRow, double?>? read = binding.Numbers[cell];
            number = read?.Invoke(Row) ?? double.NaN;
            return read is not null;
        }

        public override bool Read() => throw new NotSupportedException();
    }
}
