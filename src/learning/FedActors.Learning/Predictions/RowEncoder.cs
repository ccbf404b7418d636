namespace FedActors.Learning.Predictions;

/// <summary>
/// Encodes table rows for prediction. Unlike in training, an invalid cell does not cause the whole table to be rejected: an
/// unknown level is treated as missing, and a row that cannot be scored gets its own error message.
/// </summary>
internal sealed class RowEncoder
{
    // The maximum number of distinct unknown values that are counted, and the maximum number that are listed in notes.
    private const int WordsMax = 10_000, NamedMax = 5;

    // A warning is given if a column has at least FarRowsMin rows and its mean is more than FarDeviations standard deviations
    // from the training mean. This is rare unless the values are in a different unit.
    private const int FarRowsMin = 5, FarDeviations = 5;

    private readonly Table _table;
    private readonly Schema _schema;
    private readonly FeatureEncoder _encoder;
    private readonly ColumnEncoder[] _columns;
    private readonly ColumnEncoder? _label;
    private readonly int[] _kept;
    private readonly SortedDictionary<string, long> _filled = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Column, string Value), long> _unknown = [];
    private RowGaps? _gaps;
    private long _emptyRows;

    public RowEncoder(Table table, Schema schema, IReadOnlyList<string> kept)
    {
        (_table, _schema) = (table, schema);
        var advice = new ColumnAdvice(table);
        _encoder = new FeatureEncoder(table, schema, advice.MissingFeature, (row, column, gap) => Gaps.MayFill(row, column, gap));
        (_columns, _label) = (_encoder.Columns, _encoder.Label);
        _kept = [.. kept.Select(name => table.PlaceOf(name) ?? throw advice.MissingKept(name))];
        _encoder.RequireClear(_columns, encoder => encoder.Serials is not null ? encoder.Profile!.DateDoubt ?? encoder.Profile.NumberDoubt
            : encoder.Column.Kind == ColumnKind.Date ? encoder.Profile?.DateDoubt : encoder.Profile?.NumberDoubt);
    }

    /// <summary>
    /// Whether the model accepts missing values, as tree models do. If not, missing values are replaced with the schema's fill
    /// values.
    /// </summary>
    public bool KeepsMissing { get; init; }

    /// <summary>Whether a row without any value can be scored, because the model also reads its text.</summary>
    public bool MayLackAll { get; init; }

    public bool HasLabel => _label is not null;

    /// <summary>Warnings about columns in which the model recognises no value. They are shown before any prediction.</summary>
    public IReadOnlyList<string> Warnings => [.. _columns.Select(Unheard).OfType<string>()];

    /// <summary>Notes about filled and unknown values.</summary>
    public IReadOnlyList<string> Notes
    {
        get
        {
            List<string> notes = [.. _encoder.Notes, .. _encoder.OtherNotes, .. _columns.Select(FarFromTraining).OfType<string>()];
            if (_emptyRows > 0)
            {
                notes.Add($"{Count(_emptyRows, "empty row")} skipped");
            }

            if (_filled.Count > 0)
            {
                notes.Add(
                    $"{Count(_filled.Values.Sum(), "missing value")} "
                    + (KeepsMissing ? "routed along the default branch learned for each split: " : "filled from the model's schema: ")
                    + $"{Named(_filled.Select(column => $"{column.Key} {column.Value}"))}");
            }

            if (_unknown.Count > 0)
            {
                notes.Add($"{Count(_unknown.Values.Sum(), "value")} unknown to the model and treated as missing: "
                    + Named(_unknown.OrderByDescending(word => word.Value).Select(word => $"{word.Key.Column} \"{Cells.Shorten(word.Key.Value)}\" {word.Value}"))
                    + Spelling());
            }

            return notes;
        }
    }

    private RowGaps Gaps => _gaps ??= new(_columns, KeepsMissing, _table.Options.MissingValues == MissingValues.Fill);

    public EncodedRow? Read(CellRows rows, Span<float> features) => Advance(rows) ? Finish(rows, _encoder.Encode(rows, features)) : null;

    /// <summary>Reads the next row with <see cref="FeatureEncoder.ReadValues"/>. Returns null at the end of the table.</summary>
    public EncodedRow? ReadValues(CellRows rows, Span<double> values) =>
        Advance(rows) ? Finish(rows, _encoder.ReadValues(rows, values)) : null;

    private bool Advance(CellRows rows)
    {
        Gaps.BeginRow();
        return TableScan.ReadRow(rows, _table.Layout, ref _emptyRows);
    }

    private EncodedRow Finish(CellRows rows, bool isEncoded)
    {
        if (isEncoded && !MayLackAll)
        {
            Gaps.EndRow(rows);
        }

        foreach ((string column, string? unknown) in Gaps.Filled)
        {
            if (Gaps.Problem is null || unknown is not null)
            {
                CountMissing(column, unknown);
            }
        }

        var kept = new string[_kept.Length];
        for (int i = 0; i < kept.Length; i++)
        {
            kept[i] = rows[_kept[i]].ToString();
        }

        return new EncodedRow(rows.Line, kept, _label is null ? null : TruthOf(_label, rows[_label.Place]), Gaps.Problem);
    }

    private static string Count(long count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";

    private static string Named(IEnumerable<string> all)
    {
        string[] some = [.. all.Take(NamedMax + 1)];
        return string.Join(", ", some.Take(NamedMax)) + (some.Length > NamedMax ? ", ..." : "");
    }

    /// <summary>
    /// Returns instructions for mapping unknown values to the model's levels, for the column that has the most frequent unknown
    /// value.
    /// </summary>
    private string Spelling()
    {
        string name = _unknown.MaxBy(word => word.Value).Key.Column;
        SchemaColumn column = _schema.Columns.Append(_schema.Label.AsColumn()).First(column => column.Name == name);
        string[] words = [.. _unknown.Where(word => word.Key.Column == name).OrderByDescending(word => word.Value).Take(NamedMax).Select(word => word.Key.Value)];
        bool isWarned = _columns.Any(encoder => encoder.Column.Name == name && Unheard(encoder) is not null);
        return isWarned || column.Categories.Count == 0 ? "" : ". If these values are other spellings of the model's levels, "
            + $"{ColumnAdvice.HowToMap(name, words, column.Categories)}";
    }

    /// <summary>
    /// Returns a warning if the model recognises none of a column's values, in which case the column does not affect the
    /// predictions. Otherwise returns null.
    /// </summary>
    private string? Unheard(ColumnEncoder encoder)
    {
        SchemaColumn column = encoder.Column;
        string? usual = column.FillCategory is { } fill ? $"\"{fill}\"" : KeepsMissing && column.HasCategories ? "a missing value" : null;
        if (usual is null || encoder.Profile is not { Categories: { Count: > 0 } found }
            || found.Any(word => encoder.Rank(word.Value) != ColumnEncoder.Unknown))
        {
            return null;
        }

        string[] words = [.. found.OrderByDescending(word => word.Count).Select(word => Cells.Shorten(word.Value))];
        return $"the model recognises none of the values of {column.Name} in this file "
            + $"({Named(words.Select(word => $"\"{word}\""))}) and uses {usual} in every row: the predictions may be wrong. If "
            + "the model uses other names for these values, "
            + $"{ColumnAdvice.HowToMap(column.Name, [.. words.Take(NamedMax)], column.Categories)}";
    }

    /// <summary>Returns a warning if a column's mean is far from its mean in the training data; otherwise null.</summary>
    private string? FarFromTraining(ColumnEncoder encoder)
    {
        SchemaColumn column = encoder.Column;
        return !column.HasCategories && column is not { Mean: 0, Deviation: 1 } && encoder.Serials is null && encoder.Profile is { Present: >= FarRowsMin } found
            && Math.Abs(found.Mean - column.Mean) > FarDeviations * column.Deviation && column.Kind == ColumnKind.Number
            ? $"the mean of {column.Name} is {found.Mean:0.###} here but was {column.Mean:0.###} in training: are the units "
                + "different? If so, the predictions are wrong"
            : null;
    }

    private double? TruthOf(ColumnEncoder label, ReadOnlySpan<char> cell)
    {
        int found = label.Decode(cell, out double number);
        if (found == ColumnEncoder.Unknown)
        {
            CountMissing(_schema.Label.Name, Cells.Shorten(cell.ToString()));
        }

        return found < 0 ? null : _schema.Label.IsClass ? found : number;
    }

    private void CountMissing(string column, string? unknown)
    {
        if (unknown is null)
        {
            _filled[column] = _filled.GetValueOrDefault(column) + 1;
        }
        else if (_unknown.Count < WordsMax || _unknown.ContainsKey((column, unknown)))
        {
            _unknown[(column, unknown)] = _unknown.GetValueOrDefault((column, unknown)) + 1;
        }
    }
}
