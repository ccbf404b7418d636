namespace FedActors.Learning.Tabular;

/// <summary>
/// Encodes table rows for prediction. Unlike in training, an invalid cell does not cause the whole table to be rejected: an
/// unknown level is treated as missing, and a row that cannot be scored gets its own error message.
/// </summary>
internal sealed class RowEncoder
{
    // The maximum number of distinct unknown values that are counted, and the maximum number that are listed in notes.
    private const int WordsMax = 10_000, NamedMax = 5;

    private readonly Table _table;
    private readonly TableModel _model;
    private readonly Schema _schema;
    private readonly Cells _missing;
    private readonly FeatureEncoder _encoder;
    private readonly ColumnEncoder[] _columns;
    private readonly ColumnEncoder? _label;
    private readonly int[] _kept, _written;
    private readonly SortedDictionary<string, long> _filled = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Column, string Value), long> _unknown = [];
    private readonly RowGaps _gaps;
    private readonly string[] _conversion = [];
    private long _emptyRows;

    public RowEncoder(Table table, TableModel model, IReadOnlyList<string> kept)
    {
        (_table, _model, _schema, _missing) = (table, model, model.Schema, new Cells(table.Options.MissingWords));
        var advice = new ColumnAdvice(table);
        _encoder = new FeatureEncoder(table, _schema, advice.MissingFeature, MayFill);
        _columns = _encoder.Columns;
        string[] confirmed = [.. table.Options.ConfirmedValues, .. table.Options.ConfirmedUnits];
        var strays = new StrayNumbers(_schema, model.Ranges.Except(confirmed));
        _gaps = new RowGaps(_columns, model.Features, strays, table.Options.MissingValues == MissingValues.Fill);
        if (model.Features.Label is { } label && _encoder.Label is { Place: var place } found)
        {
            if (found.Profile?.DiffersFrom(_schema.Label.Unit) == true)
            {
                label = label with { Unit = _schema.Label.Unit };
                _conversion = [$"\"{label.Name}\" is in {found.Profile.Unit}, but the predictions are in {label.Unit}"];
            }

            _label = new ColumnEncoder(place, label, table.Readings[place], _missing, table.Options) { Profile = found.Profile };
        }

        _written = [.. model.Features.WrittenColumns.Select(name => table.PlaceOf(name) ?? throw advice.MissingFeature(name))];
        _kept = [.. kept.Select(name => table.PlaceOf(name) ?? throw advice.MissingKept(name))];
        _encoder.RequireClear(_columns, encoder => encoder.Serials is not null ? encoder.Profile!.DateDoubt ?? encoder.Profile.NumberDoubt
            : encoder.Column.Kind == ColumnKind.Date ? encoder.Profile?.DateDoubt : encoder.Profile?.NumberDoubt);
    }

    public bool HasLabel => _label is not null;

    /// <summary>Warnings about columns that are unlike those of training. They are shown before any prediction.</summary>
    public IReadOnlyList<string> Warnings => [.. _conversion, .. _columns.Select(Unheard).OfType<string>()];

    /// <summary>What only the table's owner can know about its numbers. Each ends with the setting that answers it.</summary>
    public IEnumerable<string> Questions => _columns.Select(each => AskAboutCells(each) ?? FindShift(each)).OfType<string>();

    /// <summary>Notes about filled and unknown values.</summary>
    public IReadOnlyList<string> Notes
    {
        get
        {
            List<string> notes = [.. _encoder.Notes, .. _encoder.OtherNotes, .. _columns.Select(NameRefused).OfType<string>()];
            if (_emptyRows > 0)
            {
                notes.Add($"{Count(_emptyRows, "empty row")} skipped");
            }

            if (_filled.Count > 0)
            {
                notes.Add(
                    $"{Count(_filled.Values.Sum(), "missing value")} "
                    + (KeepsMissing ? "treated as missing, as in training: " : "filled from the model's schema: ")
                    + $"{Named(_filled.Select(column => $"{column.Key} {column.Value}"))}");
            }

            if (_unknown.Count > 0)
            {
                notes.Add($"{Count(_unknown.Values.Sum(), "value")} unknown to the model and treated as missing: "
                    + Named(_unknown.OrderByDescending(word => word.Value).Select(word => $"{word.Key.Column} \"{Quote.Shorten(word.Key.Value)}\" {word.Value}"))
                    + Spelling());
            }

            return notes;
        }
    }

    private bool KeepsMissing => _model.Features.Gaps == GapPolicy.Keep;

    /// <summary>Adds the table's next row to a block. Returns null at the end of the table.</summary>
    public EncodedRow? Read(CellRows rows, InputBlock block) =>
        TableScan.ReadRow(rows, _table.Layout, ref _emptyRows) ? Add(rows, block) : null;

    /// <summary>Adds the reader's current row to a block.</summary>
    public EncodedRow Add(CellRows rows, InputBlock block)
    {
        string[] written = CopyCells(rows, _written);
        foreach (ref string cell in written.AsSpan())
        {
            cell = _missing.IsMissing(cell) ? "" : cell;
        }

        int row = block.Add(written);
        block.Decode(rows, _encoder, _gaps);
        foreach ((string column, string? unknown) in _gaps.Filled)
        {
            if (_gaps.Problem is null || unknown is not null)
            {
                CountMissing(column, unknown);
            }
        }

        block.Truths[row] = _label is null ? double.NaN : ReadTruth(_label, rows[_label.Place]);
        return new EncodedRow(rows.Line, CopyCells(rows, _kept), _gaps.DescribeUnknown());
    }

    private static string[] CopyCells(CellRows rows, int[] places)
    {
        string[] cells = places is [] ? [] : new string[places.Length];
        for (int i = 0; i < cells.Length; i++)
        {
            cells[i] = rows[places[i]].ToString();
        }

        return cells;
    }

    private bool MayFill(CellRows row, int column, CellGap gap) => _gaps.MayFill(row, column, gap);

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
        SchemaColumn column = _schema.Columns.FirstOrDefault(column => column.Name == name) ?? _label!.Column;
        string[] words = [.. _unknown.Where(word => word.Key.Column == name).OrderByDescending(word => word.Value).Take(NamedMax).Select(word => word.Key.Value)];
        bool isWarned = _columns.Any(encoder => encoder.Column.Name == name && Unheard(encoder) is not null);

        // A long list always has rare values that training has not seen.
        return isWarned || column.Categories.Count is 0 or > LongLists.WordsMax
            ? ""
            : ". If these values are other spellings of the model's levels, "
                + ColumnAdvice.HowToMap(name, words, column.Categories);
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

        string[] words = [.. found.OrderByDescending(word => word.Count).Select(word => Quote.Shorten(word.Value))];
        return $"the model recognises none of the values of {column.Name} in this file "
            + $"({Named(words.Select(word => $"\"{word}\""))}) and uses {usual} in every row: the predictions may be wrong. If "
            + "the model uses other names for these values, "
            + $"{ColumnAdvice.HowToMap(column.Name, [.. words.Take(NamedMax)], column.Categories)}";
    }

    /// <summary>A number that training has seen is no code, or its owner has confirmed it then.</summary>
    private string? AskAboutCells(ColumnEncoder encoder)
    {
        if (encoder is not { Column.HasCategories: false, Profile: { HasOpenMeaning: true } profile })
        {
            return null;
        }

        TrainedRange[] ranges = [.. _model.Ranges[encoder.Column.Name]];
        bool isKnown = profile.DoubtCause == DoubtCause.MissingCode && ranges is not []
            && ranges.All(range => range.Contains(profile.Quantiles[0]) && range.Contains(profile.Quantiles[^1]));
        return isKnown ? null : $"column \"{profile.Name}\": {profile.Doubt}";
    }

    /// <summary>Returns a question if a column's numbers are far from those of training; otherwise null.</summary>
    private string? FindShift(ColumnEncoder encoder)
    {
        if (encoder is not { Column.Kind: ColumnKind.Number, Serials: null, Profile: { } profile }
            || DataRequest.Names(_table.Options.ConfirmedUnits, encoder.Column.Name))
        {
            return null;
        }

        ColumnProfile found =
            profile.IsPercent && encoder.Column.Unit == SchemaColumn.Percent ? profile.WithoutPercent() : profile;
        return _model.Ranges[encoder.Column.Name].Select(range => range.FindShift(found)).OfType<string>().FirstOrDefault();
    }

    /// <summary>Returns advice if rows get no prediction because of a column's unknown levels; otherwise null.</summary>
    private string? NameRefused(ColumnEncoder encoder)
    {
        if (_model.Features.Gaps != GapPolicy.Refuse || encoder is not { Column.HasCategories: true, Profile: { } found })
        {
            return null;
        }

        string[] words = [.. found.Categories.Select(word => word.Value)
            .Where(word => encoder.Rank(word) == ColumnEncoder.Unknown).Take(NamedMax).Select(Quote.Shorten)];
        return words is [] ? null
            : $"{encoder.Column.Name} has values that are unknown to the model. If the model uses other names for them, "
                + ColumnAdvice.HowToMap(encoder.Column.Name, words, encoder.Column.Categories);
    }

    private double ReadTruth(ColumnEncoder label, ReadOnlySpan<char> cell)
    {
        int found = label.Decode(cell, out double number);
        if (found == ColumnEncoder.Unknown)
        {
            CountMissing(_schema.Label.Name, Quote.Shorten(cell.ToString()));
        }

        double known = label.Column.HasCategories ? found : number;
        return found < 0 ? double.NaN : known;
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
