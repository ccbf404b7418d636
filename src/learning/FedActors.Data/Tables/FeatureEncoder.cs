namespace FedActors.Data.Tables;

/// <summary>Why a cell cannot be encoded.</summary>
internal enum CellGap
{
    Missing,

    /// <summary>The cell is not a valid number, date or level of its column.</summary>
    Unknown,

    /// <summary>The scaled number is outside the float32 range.</summary>
    OutOfRange,
}

/// <summary>
/// Encodes the rows of a table according to a schema. Training and prediction both use it, and differ only in how they handle
/// cells that cannot be encoded.
/// </summary>
internal sealed class FeatureEncoder
{
    // Null if the rows come from objects.
    private readonly Table? _table;
    private readonly bool _isRaw;
    private readonly GapRule _mayFill;
    private readonly long[] _others;

    /// <param name="missingColumn">Creates the error for a schema column that the table lacks.</param>
    /// <param name="isRaw">Whether numbers are left unscaled, with NaN for missing values.</param>
    public FeatureEncoder(Table table, Schema schema, Func<string, Exception> missingColumn, GapRule mayFill, bool isRaw = false)
    {
        (_table, _isRaw, _mayFill) = (table, isRaw, mayFill);
        _others = new long[schema.Columns.Count];
        var cells = new Cells(table.Options.MissingWords);
        ILookup<string, ColumnProfile> profiles = table.Profile.Columns.ToLookup(column => column.Name, StringComparer.Ordinal);
        ColumnEncoder EncoderOf(SchemaColumn column, int place) => new(place, column, table.Readings[place], cells, table.Options)
        {
            Profile = profiles[table.Layout.Names[place]].FirstOrDefault(),
        };

        Columns = [.. schema.Columns.Select(column => EncoderOf(column, table.PlaceOf(column.Name) ?? throw missingColumn(column.Name)))];
        Label = table.PlaceOf(schema.Label.Name) is { } label ? EncoderOf(schema.Label.AsColumn(), label) : null;
    }

    /// <summary>Creates an encoder for rows that are not in a table.</summary>
    public FeatureEncoder(ColumnEncoder[] columns, GapRule mayFill) =>
        (Columns, _mayFill, _others) = (columns, mayFill, new long[columns.Length]);

    /// <summary>
    /// Handles a cell that cannot be encoded. Returns true to use the schema's fill value, or false to skip the row.
    /// </summary>
    /// <param name="column">The index in <see cref="Columns"/>.</param>
    public delegate bool GapRule(CellRows row, int column, CellGap gap);

    public ColumnEncoder[] Columns { get; }

    /// <summary>The label's encoder; null if the table has no label column.</summary>
    public ColumnEncoder? Label { get; }

    /// <summary>Notes about the columns that are converted between dates and Excel serial numbers.</summary>
    public IEnumerable<string> Notes => Columns.Select(encoder => encoder.Serials?.Note).OfType<string>();

    /// <summary>Notes that report how many values have been mapped to each column's catch-all level so far.</summary>
    public IEnumerable<string> OtherNotes => Columns.Zip(_others).Where(each => each.Second > 0).Select(each =>
        $"column \"{each.First.Column.Name}\": {each.Second} "
        + $"{(each.Second == 1 ? "value is not one of its levels and counts" : "values are not among its levels and count")} as "
        + $"\"{each.First.Column.OtherCategory}\"");

    /// <summary>Encodes the features of a row. Returns false if the row is skipped.</summary>
    /// <param name="values">Unless it is empty, receives the values as in <see cref="ReadValues"/>.</param>
    public bool Encode(CellRows row, Span<float> features, Span<double> values = default)
    {
        features.Clear();
        for (int i = 0, next = 0; i < Columns.Length; next += Columns[i++].Width)
        {
            ColumnEncoder encoder = Columns[i];
            int found = Decode(row, i, out double number);
            if (!values.IsEmpty)
            {
                double known = encoder.Column.HasCategories ? found : number;
                values[i] = found < 0 ? double.NaN : known;
            }

            float value = encoder.Column.HasCategories ? 1 : _isRaw ? (float)number : encoder.Scale(number);
            if (found >= 0 && float.IsFinite(value))
            {
                features[next + found] = value;
            }
            else if (!_mayFill(row, i, found >= 0 ? CellGap.OutOfRange : found == ColumnEncoder.Missing ? CellGap.Missing : CellGap.Unknown))
            {
                return false;
            }
            else if (encoder.Column.HasCategories)
            {
                features[next + encoder.FillRank] = 1;
            }
            else
            {
                features[next] = _isRaw ? float.NaN : encoder.Scale(encoder.Column.FillNumber!.Value);
            }
        }

        return true;
    }

    /// <summary>
    /// Reads one value per column: a number, the index of a level, or NaN for a missing value. Returns false if the handler for
    /// invalid cells rejects the row.
    /// </summary>
    public bool ReadValues(CellRows row, Span<double> values)
    {
        for (int i = 0; i < Columns.Length; i++)
        {
            int found = Decode(row, i, out double number);
            values[i] = found < 0 ? double.NaN : Columns[i].Column.HasCategories ? found : number;
            if (found < 0 && !_mayFill(row, i, found == ColumnEncoder.Missing ? CellGap.Missing : CellGap.Unknown))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Rejects the table if a numeric or date column is ambiguous.</summary>
    public void RequireClear(IEnumerable<ColumnEncoder> encoders, Func<ColumnEncoder, string?> doubtOf)
    {
        foreach (ColumnEncoder encoder in encoders.Where(encoder => !encoder.Column.HasCategories))
        {
            if (doubtOf(encoder) is { } doubt)
            {
                throw new MalformedInputException(
                    _table!.Profile.Source, $"column \"{_table.Layout.Names[encoder.Place]}\": {doubt}");
            }
        }
    }

    private int Decode(CellRows row, int column, out double number)
    {
        int found = Columns[column].Decode(row, out number);
        if (found != ColumnEncoder.Unknown || Columns[column].OtherRank < 0)
        {
            return found;
        }

        _others[column]++;
        return Columns[column].OtherRank;
    }
}
