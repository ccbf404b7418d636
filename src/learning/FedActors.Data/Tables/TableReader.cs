namespace FedActors.Data.Tables;

/// <summary>Reads the rows of a table with a schema, directly into the training matrix.</summary>
internal sealed class TableReader
{
    private readonly Table _table;
    private readonly Schema _schema;
    private readonly TableOptions _options;
    private readonly bool _needsLabel, _isRaw;
    private readonly FeatureEncoder _encoder;
    private readonly ColumnEncoder[] _columns;
    private readonly ColumnEncoder? _label;
    private readonly int _key;
    private readonly long[] _filled;
    private readonly List<string>? _keys;
    private readonly GroupColumn? _groups;
    private readonly SortedSet<string> _strange = new(StringComparer.Ordinal);
    private long _unlabelled, _dropped, _rare;

    public TableReader(Table table, Schema schema, bool needsLabel, bool isRaw)
    {
        (_table, _schema, _options, _needsLabel, _isRaw) = (table, schema, table.Options, needsLabel, isRaw);
        _encoder = new FeatureEncoder(table, schema, MissingColumn, MayFill, isRaw);
        _columns = _encoder.Columns;
        _label = _encoder.Label ?? (needsLabel ? throw MissingColumn(schema.Label.Name) : null);
        _key = _options.Key is { } key ? PlaceOf(key) : -1;
        _keys = _key < 0 ? null : [];
        _groups = _options.Group is { } group && needsLabel ? new GroupColumn(PlaceOf(group), new Cells(_options.MissingWords)) : null;
        _filled = new long[_columns.Length];
        _encoder.RequireClear(_label is null ? _columns : [.. _columns, _label], encoder => encoder.Profile?.Doubt);
        foreach (SchemaColumn column in schema.Columns)
        {
            if (column.Slot?.FindMisfit(table.FindSupplied(column.Name)?.Slot) is { } misfit)
            {
                throw new MalformedInputException(table.Profile.Source, misfit);
            }
        }
    }

    public TableRows Run()
    {
        int width = _schema.FeatureCount;

        // Rows with a missing label are dropped, unless one of the schema's classes (such as a dash) was counted as a missing
        // value in the table profile.
        bool dropsMissing = _needsLabel && !_schema.Label.Classes.Any(name => Cells.Usual.IsMissingNumber(name));
        long rowsMax = _table.Profile.Rows - (dropsMissing ? _label!.Profile?.Missing ?? 0 : 0);
        if (rowsMax * width > Array.MaxLength)
        {
            throw new MalformedInputException(_table.Profile.Source, $"{rowsMax} rows of {width} features exceed the limit of "
                + $"{Array.MaxLength} values per data set. Split the file, or ignore columns.");
        }

        float[] features = MatrixOf(rowsMax * width);
        var labels = new int[_schema.Label.IsClass ? rowsMax : 0];
        var targets = new float[_schema.Label.IsClass ? 0 : rowsMax];
        var lines = new long[rowsMax];
        bool[]? hasLabel = _needsLabel ? null : new bool[rowsMax];
        int count = ReadKept(width, features, labels, targets, lines);
        if (count < 0)
        {
            count = ReadFile(width, features, labels, targets, lines, hasLabel);
        }

        if (count == 0)
        {
            throw new MalformedInputException(_table.Profile.Source,
                $"no usable rows remain (rows without \"{_schema.Label.Name}\": {_unlabelled}; rows with another missing value: "
                + $"{_dropped}).");
        }

        Array.Resize(ref features, count * width);
        Array.Resize(ref lines, count);
        Array.Resize(ref labels, _schema.Label.IsClass ? count : 0);
        Array.Resize(ref targets, _schema.Label.IsClass ? 0 : count);
        return new TableRows(
            _schema.Label.IsClass ? ExampleSet.Classification(features, width, labels, _schema.Label.Classes.Count) : ExampleSet.Regression(features, width, targets, targetCount: 1).WithTargetScale(_schema.Label.Mean, _schema.Label.Deviation), lines)
        {
            Keys = _keys, Groups = _groups?.OfRows, HasLabel = hasLabel?[..count], Unlabelled = _unlabelled, Dropped = _dropped, Filled = _filled.Sum(), Notes = Notes(), Features = features, Targets = targets,
        };
    }

    private static unsafe float[] MatrixOf(long length)
    {
        var matrix = new float[length];
        fixed (float* start = matrix)
        {
            LargePages.Wish(start, (nuint)length * sizeof(float));
        }

        return matrix;
    }

    /// <summary>
    /// Encodes the values that the scan cached. Returns the number of examples, or -1 if the file must be read instead.
    /// </summary>
    private int ReadKept(int width, float[] features, int[] labels, float[] targets, long[] lines)
    {
        using CachedRows? kept = _table.TakeKept();
        bool isPlain = kept is not null && _needsLabel && _key < 0 && _groups is null && _options.MissingValues == MissingValues.Fill && CachedRowReader.Fits(_table.Scanned, [.. _columns, _label!]);
        if (!isPlain)
        {
            return -1;
        }

        var reader = new CachedRowReader(kept!, _table.Scanned, _columns, _label!, _isRaw);
        int count = reader.Run(_table.Profile.Rows, width, features, labels, targets, lines);
        if (count < 0)
        {
            Array.Clear(features);
            return -1;
        }

        _unlabelled = reader.Unlabelled;
        reader.Filled.CopyTo(_filled, 0);
        return count;
    }

    private int ReadFile(int width, float[] features, int[] labels, float[] targets, long[] lines, bool[]? hasLabel)
    {
        int count = 0;
        using (CellRows rows = _table.OpenRows())
        {
            for (long empty = 0; TableScan.ReadRow(rows, _table.Layout, ref empty);)
            {
                bool isLabelled = _label is not null && ReadLabel(rows, Math.Min(count, lines.Length - 1), labels, targets);
                if (!isLabelled && _needsLabel)
                {
                    _unlabelled++;
                }
                else if (count == lines.Length)
                {
                    throw new MalformedInputException(rows.Source,
                        "the file grew while it was being read. Try again when the file is completely written.");
                }
                else if (!_encoder.Encode(rows, features.AsSpan(count * width, width)))
                {
                    _dropped++;
                }
                else
                {
                    _keys?.Add(KeyOf(rows));
                    _groups?.Add(rows);
                    lines[count] = rows.Line;
                    if (hasLabel is not null)
                    {
                        hasLabel[count] = isLabelled;
                    }

                    count++;
                }
            }
        }

        return count;
    }

    private int PlaceOf(string name) => _table.PlaceOf(name) ?? throw MissingColumn(name);

    private MalformedInputException MissingColumn(string name)
    {
        string near = Wording.Nearest(name, _table.Layout.Names) is { } nearest ? $" Did you mean \"{nearest}\"? If so, map it "
            + "with data.csv.spellings." : "";
        return new MalformedInputException(_table.Profile.Source,
            $"there is no column \"{name}\"; the file has {Quote.List(_table.Layout.Names)}.{near}{_table.Profile.EncodingHint}");
    }

    private string KeyOf(CellRows rows) => rows[_key] is { IsEmpty: false } key ? key.ToString()
        : throw rows.Refuse(
            $"column \"{_options.Key}\": the value is missing, but it determines the row's site. Fill it in, or drop the row.");

    private bool ReadLabel(CellRows rows, int row, int[] labels, float[] targets)
    {
        ReadOnlySpan<char> cell = rows[_label!.Place];
        int found = _label.Decode(cell, out double number);
        found = found == ColumnEncoder.Unknown && _label.OtherRank >= 0 ? _label.OtherRank : found;
        if (found == ColumnEncoder.Unknown)
        {
            string key = CategoryKey.Of(_options.SpelledValue(cell.ToString(), _label.Column.Name));
            _rare += _schema.Label.RareClasses.Any(rare => CategoryKey.Of(rare) == key) ? 1 : throw Unknown(rows, _label, cell);
            return false;
        }

        if (found == ColumnEncoder.Missing)
        {
            return false;
        }

        if (_schema.Label.IsClass)
        {
            labels[row] = found;
        }
        else
        {
            targets[row] = _isRaw ? (float)number : _label.Scale(number);
        }

        return true;
    }

    private bool MayFill(CellRows rows, int column, CellGap gap)
    {
        ColumnEncoder encoder = _columns[column];
        SchemaColumn schema = encoder.Column;
        if (gap == CellGap.OutOfRange)
        {
            throw rows.Refuse($"column \"{schema.Name}\": \"{rows[encoder.Place]}\" is outside the float32 range after "
                + $"subtracting {schema.Mean} and dividing by {schema.Deviation}. Correct the value, or the schema's "
                + "deviation.");
        }

        if (gap == CellGap.Unknown)
        {
            string text = rows[encoder.Place].ToString();
            if (_isRaw || schema.FillCategory is null || IsMistyped(text, schema.Categories))
            {
                throw Unknown(rows, encoder, text);
            }

            // Treat an unknown level as missing, because it may be too rare to disclose, or the model may be unable to grow.
            _strange.Add($"{schema.Name} \"{Quote.Shorten(text)}\"");
        }

        if (_options.MissingValues == MissingValues.Drop)
        {
            return false;
        }

        if (_options.MissingValues == MissingValues.Refuse || !encoder.CanFill)
        {
            throw rows.Refuse($"column \"{schema.Name}\": the value is missing (found \"{rows[encoder.Place]}\"). Fill it in, or set data.csv.missing-values = fill or drop.");
        }

        _filled[column]++;
        return true;
    }

    /// <summary>
    /// Whether a value is probably a misspelled level. In short words and codes, such as W3 and W7, a one-character difference
    /// is assumed to be intentional.
    /// </summary>
    private static bool IsMistyped(string text, IReadOnlyList<string> categories) =>
        text.Length >= 5 && !text.Any(char.IsDigit) && Wording.Nearest(text, categories) is not null;

    private static MalformedInputException Unknown(CellRows rows, ColumnEncoder encoder, ReadOnlySpan<char> cell)
    {
        SchemaColumn column = encoder.Column;
        string text = cell.ToString();
        if (!column.HasCategories)
        {
            return rows.Refuse(
                $"column \"{column.Name}\": \"{Quote.Shorten(text)}\" is not a "
                + $"{(column.Kind == ColumnKind.Date ? "date" : "number")}. Correct it, or list it in data.csv.missing if it "
                + "represents a missing value.");
        }

        string near = Wording.Nearest(text, column.Categories) is { } nearest ? $" The closest match is \"{nearest}\"." : "";
        return rows.Refuse(
            $"column \"{column.Name}\": \"{Quote.Shorten(text)}\" is not one of the column's levels "
            + $"({Quote.List(column.Categories)}).{near} Correct it, or map it to one of them with data.csv.spellings.");
    }

    private List<string> Notes()
    {
        List<string> notes = [.. _encoder.Notes, .. _encoder.OtherNotes];
        if (_rare > 0)
        {
            notes.Add(
                $"{Count(_rare, "row")} skipped: the class in \"{_schema.Label.Name}\" is too rare at this site to be disclosed "
                + "(node.policy.cell-min), and neither the run nor another site lists that class. To keep such rows, list the "
                + "class in the run's data.schema");
        }

        if (_unlabelled > _rare)
        {
            notes.Add($"{Count(_unlabelled - _rare, "row")} without \"{_schema.Label.Name}\" skipped");
        }

        if (_dropped > 0)
        {
            notes.Add($"{Count(_dropped, "row")} with missing values skipped");
        }

        if (_strange.Count > 0)
        {
            notes.Add(
                "values that are not in the run's schema count as missing: "
                + $"{string.Join(", ", _strange.Take(8))}{(_strange.Count > 8 ? ", ..." : "")}");
        }

        string[] filled = [.. _columns.Index().Where(column => _filled[column.Index] > 0).Select(column => $"{column.Item.Column.Name} {_filled[column.Index]}")];
        if (filled.Length > 0)
        {
            notes.Add($"{Count(_filled.Sum(), "missing value")} filled with the mean or most frequent value ({string.Join(", ", filled.Take(8))}{(filled.Length > 8 ? ", ..." : "")})");
        }

        return notes;
    }

    private static string Count(long count, string what) => $"{count} {what}{(count == 1 ? "" : "s")}";
}
