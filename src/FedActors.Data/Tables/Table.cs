namespace FedActors.Data.Tables;

/// <summary>
/// A file with a table, as people have them: text with any delimiter, decimal mark and encoding, an Excel workbook, or Parquet. What it is and what its columns hold is found from
/// all of its rows; the rows themselves are read by a schema.
/// </summary>
internal sealed class Table
{
    private readonly TableFile _file;
    private readonly TableLayout _layout;
    private readonly IReadOnlyList<ColumnReading> _readings;
    private readonly RowSelection? _selection;
    private readonly IReadOnlyList<(NumberSigns Numbers, DateSigns Dates)> _signs;
    private Dictionary<string, int>? _places;

    /// <param name="selection">The rows to read of a table that was scanned before; null for all rows.</param>
    private Table(string path, TableFile file, TableOptions options, bool isReadNext, RowSelection? selection, LayoutObserver? laidOut = null)
    {
        (Options, _file, _selection) = (options, file, selection);
        (TableScan scan, IReadOnlyList<ColumnProfile> columns) = _file.ReadWhole(() =>
        {
            Kept?.Dispose();
            TableLayout layout = selection?.Whole.Layout ?? LayoutFinder.Find(_file, path, options);
            laidOut?.Invoke(layout, RowsOf(layout));
            Kept = isReadNext ? new CachedRows(layout.Names.Count) : null;
            var scan = new TableScan(_file, layout, options, Kept, selection);
            return (scan, scan.Run());
        });
        _layout = scan.Layout;
        _readings = scan.Readings;
        _signs = scan.Signs;
        Lines = selection?.Lines ?? [.. scan.Lines];
        Scanned = isReadNext ? scan.Columns : [];
        IReadOnlyList<string> surprises = TableNotes.Surprises(scan);
        Profile = new TableProfile
        {
            Source = path,
            Rows = scan.Rows,
            Columns = [.. RowIndex.Mark(columns, scan, _file.Parquet?.Index, options).Where((_, i) => !IsNoColumn(columns[i], i))],
            Notes = [.. TableNotes.Of(_file, _layout, scan, columns, options), .. columns.Take(1).Where(first => first.Present > 0 && IsNoColumn(first, 0)).Select(TableNotes.OfIndex), .. surprises],
            Surprises = surprises,
            MissingWords = options.MissingWords ?? [],
        };
        Profile = selection?.Complete(Profile, options) ?? Profile;
    }

    /// <param name="rows">The table's rows. Rows of totals may follow them, because only the scan finds those.</param>
    public delegate void LayoutObserver(TableLayout layout, IEnumerable<CellRows> rows);

    /// <summary>What the file holds.</summary>
    public TableProfile Profile { get; }

    public TableOptions Options { get; }

    /// <summary>The line of each row, ascending.</summary>
    public long[] Lines { get; }

    /// <summary>The position of each column in the file.</summary>
    internal TableLayout Layout => _layout;

    internal IReadOnlyList<ColumnReading> Readings => _readings;

    /// <summary>The values of all rows; null where nobody has kept them, or they are used up.</summary>
    private CachedRows? Kept { get; set; }

    /// <summary>What was found out about each column, as far as kept rows need it.</summary>
    internal IReadOnlyList<ColumnScan?> Scanned { get; }

    /// <summary>Reads a file whole to see what it holds.</summary>
    /// <param name="isReadNext">Whether its rows are read at once: then their values are kept until then, and the file is parsed once.</param>
    /// <param name="laidOut">Called before the scan, for work that runs beside it.</param>
    /// <exception cref="MalformedInputException">It is not there, damaged, or no table.</exception>
    public static Table Open(string path, TableOptions options, bool isReadNext = false, LayoutObserver? laidOut = null) =>
        new(path, TableFile.Open(path, options), options, isReadNext, selection: null, laidOut);

    /// <summary>The table with only some of its rows, and perhaps another label and fewer columns. Cells are spelled as in all rows.</summary>
    /// <param name="lines">One or more of <see cref="Lines"/>, ascending.</param>
    public Table Select(TableOptions options, long[] lines, bool isReadNext)
    {
        TakeKept()?.Dispose();
        ScannedTable whole = _selection?.Whole ?? new(Options, _layout, Profile, _readings, _signs);
        return new(Profile.Source, _file, options, isReadNext, new RowSelection(whole, lines));
    }

    /// <summary>The same rows where a schema says what is missing; they are scanned again only if that is news.</summary>
    public Table By(Schema schema, bool isReadNext) => Options.By(schema) is var options && ReferenceEquals(options, Options) ? this
        : _selection is null ? new(Profile.Source, _file, options, isReadNext, selection: null) : Select(options, Lines, isReadNext);

    /// <summary>Goes through the rows. Each step yields the same reader, at the next row.</summary>
    public IEnumerable<CellRows> EachRow() => RowsOf(_layout);

    /// <summary>What the file holds where a schema says what is missing, and how percentages count; read once more only where the first is news.</summary>
    public TableProfile ProfileBy(Schema schema)
    {
        TableProfile profile = By(schema, isReadNext: false).Profile;
        HashSet<string> percent = [.. schema.Columns.Where(column => column.Unit == SchemaColumn.Percent).Select(column => Wording.Key(column.Name))];
        return percent.Count == 0 ? profile : profile with { Columns = [.. profile.Columns.Select(column => column.IsPercent && percent.Contains(Wording.Key(column.Name)) ? column.WithoutPercent() : column)] };
    }

    /// <summary>Reads the rows as examples. Columns are found by name, in any order and spelling; those that the schema does not know are passed over.</summary>
    /// <param name="needsLabel">
    /// Whether each example needs its label: rows without one are left out then. Otherwise they are there, with class or number 0, and <see cref="TableRows.HasLabel"/> tells them.
    /// </param>
    /// <exception cref="MalformedInputException">A column is missing, or a value is none of the schema.</exception>
    public TableRows Read(Schema schema, bool needsLabel = true) => new TableReader(this, schema, needsLabel, isRaw: false).Run();

    /// <summary>The same with numbers as written and NaN for missing ones, for <see cref="TableScale"/>.</summary>
    public TableRows ReadRaw(Schema schema) => new TableReader(this, schema, needsLabel: true, isRaw: true).Run();

    /// <summary>Checks what can be known without reading the rows: that the schema's columns are there, and free of doubt.</summary>
    /// <exception cref="MalformedInputException">They are not.</exception>
    public void RequireFits(Schema schema) => _ = new TableReader(this, schema, needsLabel: true, isRaw: true);

    /// <summary>The position of a column in the file, by its name in any spelling; null if there is none.</summary>
    internal int? PlaceOf(string name)
    {
        _places ??= _layout.Names.Index().DistinctBy(column => Wording.Key(column.Item)).ToDictionary(column => Wording.Key(column.Item), column => column.Index);
        return _places.TryGetValue(Wording.Key(name), out int place) ? place : null;
    }

    internal CachedRows? TakeKept()
    {
        CachedRows? kept = Kept;
        Kept = null;
        return kept;
    }

    internal CellRows OpenRows() => _file.OpenRows(_layout.Delimiter);

    private IEnumerable<CellRows> RowsOf(TableLayout layout)
    {
        using CellRows rows = _file.OpenRows(layout.Delimiter);
        for (long empty = 0; TableScan.ReadRow(rows, layout, ref empty);)
        {
            yield return rows;
        }
    }

    /// <summary>What stands behind the last delimiter, and the numbers of rows that pandas and R write, are no columns.</summary>
    private bool IsNoColumn(ColumnProfile column, int place) =>
        _layout.Unnamed.Contains(place) && (column.Present == 0 || (place == 0 && column.PassedOver is not null));
}
