namespace FedActors.Data.Tables;

/// <summary>Why a cell gives no feature.</summary>
internal enum CellGap
{
    Missing,

    /// <summary>It is no number, no date or none of the column's categories.</summary>
    Unknown,

    /// <summary>Its scaled number is outside float32.</summary>
    OutOfRange,
}

/// <summary>
/// Encodes the rows of a table by a schema. Training and prediction both use it; they differ only in what they do about a cell
/// that gives no feature.
/// </summary>
internal sealed class FeatureEncoder
{
    private readonly Table _table;
    private readonly bool _isRaw;
    private readonly GapRule _mayFill;
    private readonly long[] _others;

    /// <param name="missingColumn">The error for a column of the schema that the table lacks.</param>
    /// <param name="isRaw">Whether numbers stay as written, with NaN for missing ones.</param>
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

    /// <summary>Decides about a cell that gives no feature: true to fill it as the schema says, false to give up the row.</summary>
    /// <param name="column">The position in <see cref="Columns"/>.</param>
    public delegate bool GapRule(CellRows row, int column, CellGap gap);

    public ColumnEncoder[] Columns { get; }

    /// <summary>Null if the table lacks the column to predict.</summary>
    public ColumnEncoder? Label { get; }

    /// <summary>The columns whose numbers are read as Excel's date serials, or the reverse, as sentences.</summary>
    public IEnumerable<string> Notes => Columns.Select(encoder => encoder.Serials?.Note).OfType<string>();

    /// <summary>How many values of the rows so far went into the catch-all category of their column, as sentences.</summary>
    public IEnumerable<string> OtherNotes => Columns.Zip(_others).Where(each => each.Second > 0).Select(each =>
        $"column \"{each.First.Column.Name}\": {each.Second} {(each.Second == 1 ? "value is none of its categories and counts" : "values are none of its categories and count")} "
        + $"as \"{each.First.Column.OtherCategory}\"");

    /// <summary>Encodes the features of a row; false if the rule has given it up.</summary>
    public bool Encode(CellRows row, Span<float> features)
    {
        features.Clear();
        for (int i = 0, next = 0; i < Columns.Length; next += Columns[i++].Width)
        {
            ColumnEncoder encoder = Columns[i];
            int found = encoder.Decode(row[encoder.Place], out double number);
            if (found == ColumnEncoder.Unknown && encoder.OtherRank >= 0)
            {
                found = encoder.OtherRank;
                _others[i]++;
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

    /// <summary>Refuses the table if a column of numbers or dates can be read in two ways.</summary>
    public void RequireClear(IEnumerable<ColumnEncoder> encoders, Func<ColumnEncoder, string?> doubtOf)
    {
        foreach (ColumnEncoder encoder in encoders.Where(encoder => !encoder.Column.HasCategories))
        {
            if (doubtOf(encoder) is { } doubt)
            {
                throw new MalformedInputException(_table.Profile.Source, $"column \"{_table.Layout.Names[encoder.Place]}\": {doubt}");
            }
        }
    }
}
