namespace FedActors.Data.Tables;

/// <summary>
/// A table in a file: text with any delimiter, decimal separator and encoding, an Excel workbook, or Parquet. The format and
/// column kinds are detected from all rows. The rows are then read with a schema.
/// </summary>
internal sealed class Table
{
    private readonly TableFile _file;
    private readonly TableLayout _layout;
    private readonly RowSelection? _selection;
    private readonly IReadOnlyList<(NumberSigns Numbers, DateSigns Dates)> _signs;
    private readonly HashSet<string> _dependOnNaming;
    private IReadOnlyList<ColumnReading> _readings;
    private Dictionary<string, int>? _places;

    /// <param name="selection">The rows to read from a table that was already scanned; null for all rows.</param>
    private Table(string path, TableFile file, TableOptions options, bool isReadNext, RowSelection? selection, LayoutObserver? laidOut = null)
    {
        (Options, _file, _selection) = (options, file, selection);
        (TableScan scan, IReadOnlyList<ColumnProfile> columns) = _file.ReadWhole(() =>
        {
            TableLayout layout = selection?.Whole.Layout ?? LayoutFinder.Find(_file, path, options);
            laidOut?.Invoke(layout, RowsOf(layout));
            return Scan(layout, isReadNext);
        });
        _layout = scan.Layout;
        _readings = scan.Readings;
        _signs = scan.Signs;
        Lines = selection?.Lines ?? [.. scan.Lines];
        Scanned = isReadNext ? scan.Columns : [];
        Profile = new TableProfile
        {
            Source = path,
            Rows = scan.Rows,
            StatedEncoding = _file.Kind == TableFileKind.Text ? options.Encoding : null,
            Columns = [.. RowIndex.Mark(columns, scan, _file.Parquet?.Index).Where((_, i) => !IsNoColumn(columns[i], i))],
            Format =
            [
                .. TableNotes.Of(_file, _layout, scan, options),
                .. columns.Take(1).Where(first => first.Present > 0 && IsNoColumn(first, 0)).Select(TableNotes.OfIndex),
            ],
            Decisions = TableNotes.Decisions(scan, columns, options),
            MissingWords = options.MissingWords ?? [],
        };
        Profile = selection?.Complete(Profile, options) ?? Profile;
        _dependOnNaming = options.Cache is null ? [] : [.. _layout.Names
            .Where((name, place) => ColumnFindings.DependsOnNaming(scan.Columns[place], Profile.Find(name))).Select(Wording.Key)];
    }

    /// <param name="rows">The table's rows. They may include totals at the end, because only the scan detects those.</param>
    public delegate void LayoutObserver(TableLayout layout, IEnumerable<CellRows> rows);

    /// <summary>The summary of the table's contents.</summary>
    public TableProfile Profile { get; }

    public TableOptions Options { get; private set; }

    /// <summary>Identifies these rows and column formats in <see cref="TableOptions.Cache"/>.</summary>
    public object CacheKey { get; } = new();

    /// <summary>An estimate of the memory for the profile, and for each row's line number, fingerprint and person.</summary>
    public long Bytes =>
        (32L * Lines.Length) + Profile.Columns.Sum(column => 2048L + (4 * column.Sample.Count) + (128 * column.Levels.Count));

    /// <summary>The line number of each row, in ascending order.</summary>
    public long[] Lines { get; }

    /// <summary>The table's layout in the file, including the position of each column.</summary>
    internal TableLayout Layout => _layout;

    internal IReadOnlyList<ColumnReading> Readings => _readings;

    /// <summary>The cached values of all rows; null if they were not cached or have been consumed.</summary>
    private CachedRows? Kept { get; set; }

    /// <summary>The column scans, which are needed to decode the cached rows.</summary>
    internal IReadOnlyList<ColumnScan?> Scanned { get; }

    /// <summary>Opens a file and scans all of its rows.</summary>
    /// <param name="isReadNext">
    /// Whether the rows will be read immediately. If so, their values are cached, so that the file is parsed only once.
    /// </param>
    /// <param name="laidOut">
    /// Called once the layout is known and before the scan, to start work that runs in parallel with the scan.
    /// </param>
    /// <exception cref="MalformedInputException">The file is missing, damaged or not a table.</exception>
    public static Table Open(string path, TableOptions options, bool isReadNext = false, LayoutObserver? laidOut = null) =>
        new(path, TableFile.Open(path, options), options, isReadNext, selection: null, laidOut);

    /// <summary>
    /// Returns a cached table as if it had been opened with these <see cref="TableOptions.Analysed"/> columns instead of none, or
    /// null if that needs another scan.
    /// </summary>
    public Table? Analysing(IReadOnlyList<string> columns)
    {
        if (columns.Count > 0 && (_layout.HeaderLine == 0 || (_file.Kind == TableFileKind.Excel && Options.Sheet is null)
            || _dependOnNaming.Overlaps(columns.Select(Wording.Key))))
        {
            return null;
        }

        var view = (Table)MemberwiseClone();
        view.Options = Options with { Analysed = columns };
        return view;
    }

    /// <summary>
    /// Returns a view with a subset of the rows, and possibly a different label and fewer columns. It keeps the column formats
    /// detected from all rows.
    /// </summary>
    /// <param name="lines">
    /// The line numbers of the rows to select: a non-empty subset of <see cref="Lines"/>, in ascending order.
    /// </param>
    public Table Select(TableOptions options, long[] lines, bool isReadNext)
    {
        TakeKept()?.Dispose();
        ScannedTable whole = _selection?.Whole ?? new(Options, _layout, Profile, _readings, _signs);
        return new(Profile.Source, _file, options, isReadNext, new RowSelection(whole, lines));
    }

    /// <summary>Returns a view in which a column has these <see cref="ColumnReading.Periods"/>.</summary>
    public Table WithPeriods(int place, TimeKind? unit)
    {
        var view = (Table)MemberwiseClone();
        view._readings = [.. _readings.Select((reading, at) => at == place ? reading with { Periods = unit } : reading)];
        return view;
    }

    /// <summary>Returns a view with computed columns. One that has the name of an existing column replaces it.</summary>
    /// <param name="textOf">Returns the cell of a computed column in a row.</param>
    public Table With(TableOptions options, string[] names, Func<int, int, string> textOf)
    {
        TakeKept()?.Dispose();
        ScannedTable whole = _selection?.Whole ?? new(Options, _layout, Profile, _readings, _signs);
        string[] all = [.. _layout.Names, .. names.Where(name => PlaceOf(name) is null)], keys = [.. names.Select(Wording.Key)];
        int[] computed = [.. all.Select(name => Array.IndexOf(keys, Wording.Key(name)))];
        whole = whole with
        {
            Layout = whole.Layout with { Names = all },
            Readings = [.. computed.Select((column, place) => column < 0 ? whole.Readings[place] : new ColumnReading())],
            Signs = [.. computed.Select((column, place) => column < 0 ? whole.Signs[place] : default)],
            Computed = [.. whole.Computed, .. all.Where((_, place) => computed[place] >= 0)],
        };
        TableFile file = _file.Extended(rows => new ExtendedRows(rows, Lines, computed, textOf) { Source = rows.Source });
        return new(Profile.Source, file, options, isReadNext: false, new RowSelection(whole, Lines));
    }

    /// <summary>
    /// Returns the table with the schema's missing-value markers applied. The rows are scanned again only if the markers
    /// change.
    /// </summary>
    public Table By(Schema schema, bool isReadNext) => Options.By(schema) is var options && ReferenceEquals(options, Options) ? this
        : _selection is null ? new(Profile.Source, _file, options, isReadNext, selection: null) : Select(options, Lines, isReadNext);

    /// <summary>Enumerates the rows. Each step yields the same reader, positioned at the next row.</summary>
    public IEnumerable<CellRows> EachRow() => RowsOf(_layout);

    /// <summary>
    /// Returns the table's profile after applying the schema's missing-value markers and treatment of percentages. The rows are
    /// scanned again only if the markers change.
    /// </summary>
    public TableProfile ProfileBy(Schema schema)
    {
        TableProfile profile = By(schema, isReadNext: false).Profile;
        HashSet<string> percent = [.. schema.Columns.Where(column => column.Unit == SchemaColumn.Percent).Select(column => Wording.Key(column.Name))];
        return percent.Count == 0 ? profile : profile with { Columns = [.. profile.Columns.Select(column => column.IsPercent && percent.Contains(Wording.Key(column.Name)) ? column.WithoutPercent() : column)] };
    }

    /// <summary>
    /// Reads the rows as examples. Columns are matched by name, regardless of order and differences in spelling. Columns that
    /// are not in the schema are skipped.
    /// </summary>
    /// <param name="needsLabel">
    /// Whether rows without a label are skipped. If false, they are included with class or target 0 and flagged in
    /// <see cref="TableRows.HasLabel"/>.
    /// </param>
    /// <exception cref="MalformedInputException">A column is missing, or a value is invalid for the schema.</exception>
    public TableRows Read(Schema schema, bool needsLabel = true) => new TableReader(this, schema, needsLabel, isRaw: false).Run();

    /// <summary>Reads the rows with unscaled numbers and NaN for missing values, for <see cref="TableScale"/>.</summary>
    public TableRows ReadRaw(Schema schema) => new TableReader(this, schema, needsLabel: true, isRaw: true).Run();

    /// <summary>Checks, without reading the rows, that the schema's columns exist and are unambiguous.</summary>
    /// <exception cref="MalformedInputException">A column is missing or ambiguous.</exception>
    public void RequireFits(Schema schema) => _ = new TableReader(this, schema, needsLabel: true, isRaw: true);

    /// <summary>
    /// Returns the file index of the column with the given name, ignoring differences in spelling, or null if there is none.
    /// </summary>
    internal int? PlaceOf(string name)
    {
        _places ??= _layout.Names.Index().DistinctBy(column => Wording.Key(column.Item)).ToDictionary(column => Wording.Key(column.Item), column => column.Index);
        return _places.TryGetValue(Wording.Key(name), out int place) ? place : null;
    }

    /// <summary>Returns null unless a program has supplied the column.</summary>
    internal SuppliedColumn? FindSupplied(string name) => Options.Supplied?.ElementAtOrDefault(PlaceOf(name) ?? -1);

    /// <summary>Returns the zone that a Parquet file states for a column, whose cells are in UTC; otherwise null.</summary>
    internal string? FindZoneName(int place) =>
        _selection?.Whole.Computed.Contains(_layout.Names[place]) == true ? null : _file.Parquet?.Zones.ElementAtOrDefault(place);

    internal CachedRows? TakeKept()
    {
        CachedRows? kept = Kept;
        Kept = null;
        return kept;
    }

    internal CellRows OpenRows() => _file.OpenRows(_layout.Delimiter);

    private (TableScan Scan, IReadOnlyList<ColumnProfile> Columns) Scan(TableLayout layout, bool isReadNext)
    {
        Kept?.Dispose();
        Kept = isReadNext ? new CachedRows(layout.Names.Count) : null;
        var scan = new TableScan(_file, layout, Options, Kept, _selection);
        try
        {
            return (scan, scan.Run());
        }
        catch (MalformedInputException) when (scan.HasMisshapenRows && !layout.OmitsLastFields)
        {
            if (!ShortRows.OmitLastField(_file, layout))
            {
                throw;
            }

            return Scan(layout with { OmitsLastFields = true }, isReadNext);
        }
    }

    private IEnumerable<CellRows> RowsOf(TableLayout layout)
    {
        using CellRows rows = _file.OpenRows(layout.Delimiter);
        for (long empty = 0; TableScan.ReadRow(rows, layout, ref empty);)
        {
            yield return rows;
        }
    }

    /// <summary>
    /// Whether an unnamed field is not a real column: the empty field after a trailing delimiter, or the row index of pandas
    /// and R.
    /// </summary>
    private bool IsNoColumn(ColumnProfile column, int place) =>
        _layout.Unnamed.Contains(place) && (column.Present == 0 || (place == 0 && column.PassedOver is not null));
}
