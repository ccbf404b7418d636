namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Scans all rows of a file to determine the contents of its columns. One pass is usually enough; a column that turns out to be
/// text only after the first rows needs another.
/// </summary>
internal sealed class TableScan
{
    private const int SampleRowsMax = 10_000, SampleRowsMin = 200, SampleCellsMax = 4_000_000, PassesMax = 6;

    // If these first rows show a text column, the first pass starts again at once, instead of reading on without that column.
    private const int ProbeRows = 1000;

    private readonly TableFile _file;
    private readonly TableOptions _options;
    private readonly CachedRows? _kept;
    private readonly RowSelection? _selection;
    private readonly Cells _cells;
    private readonly float[] _unkept;
    private readonly List<(long Line, MalformedInputException Error)> _misshapen = [];
    private bool _mayHaveFooter;
    private TableLayout _layout;
    private ColumnScan?[] _columns;

    public TableScan(TableFile file, TableLayout layout, TableOptions options, CachedRows? kept, RowSelection? selection = null)
    {
        (_file, _options, _kept, _selection) = (file, options, kept, selection);
        _layout = layout with { IsSelected = selection is null ? null : selection.Contains };
        _cells = new Cells(options.MissingWords);
        Roles = ColumnRole.Of(layout.Names, options);
        (_columns, _unkept) = (NewColumns(), new float[layout.Names.Count + 1]);
    }

    public long Rows { get; private set; }

    /// <summary>The line number of each row.</summary>
    public List<long> Lines { get; } = [];

    /// <summary>The evidence about each column's number and date format.</summary>
    public IReadOnlyList<(NumberSigns Numbers, DateSigns Dates)> Signs =>
        [.. _columns.Select(column => (column?.NumberSigns ?? 0, column?.DateSigns ?? 0))];

    public long EmptyRows { get; private set; }

    /// <summary>The number of times that the header is repeated among the rows.</summary>
    public long NamesAgain { get; private set; }

    /// <summary>Whether the last pass has met a row with the wrong number of fields.</summary>
    public bool HasMisshapenRows => _misshapen.Count > 0;

    /// <summary>The decisions about the rows at the end of the file.</summary>
    public IReadOnlyList<ReaderDecision> FooterDecisions { get; private set; } = [];

    /// <summary>What is stated about each column, in file order.</summary>
    public IReadOnlyList<ColumnRole> Roles { get; }

    /// <summary>The table's layout in the file, excluding the skipped rows at the end.</summary>
    public TableLayout Layout => _layout;

    /// <summary>The format of each column, in file order.</summary>
    public IReadOnlyList<ColumnReading> Readings => [.. _columns.Select(column => column?.Reading ?? new ColumnReading())];

    /// <summary>The column scans; null for ignored columns.</summary>
    public IReadOnlyList<ColumnScan?> Columns => _columns;

    /// <summary>Scans the file and profiles its columns.</summary>
    public IReadOnlyList<ColumnProfile> Run()
    {
        ColumnClassifier judge = Settle();
        if (_selection is null && FooterLine() is { } line)
        {
            // The footer has distorted the statistics, so scan again without it.
            (_layout, _columns) = (_layout with { TotalsLine = line }, NewColumns());
            judge = Settle();
        }

        return _misshapen is [var first, ..] ? throw first.Error : [.. _columns.Select((column, i) => column is null ? Unread(i)
            : new ColumnFindings(_options, _selection?.JudgeOf(i, _options) ?? judge, column, _columns).Profile())];
    }

    /// <summary>Repeats the scan until every column's format has been determined.</summary>
    private ColumnClassifier Settle()
    {
        bool isClear;
        ColumnClassifier judge;
        int passes = 0;
        do
        {
            bool isComplete = TryPass(isFirst: passes == 0);
            passes++;
            judge = new ColumnClassifier(
                _options, _layout.Delimiter, _columns.Aggregate(NumberSigns.None, (all, column) => all | (column?.NumberSigns ?? 0)),
                _columns.Aggregate(DateSigns.None, (all, column) => all | (column?.DateSigns ?? 0)));
            isClear = true;
            foreach ((int place, ColumnScan? column) in _columns.Index())
            {
                if (column is null)
                {
                    continue;
                }

                // A few rows must not decide the format of a numeric column.
                ColumnReading reading = isComplete || column.WantsWords
                    ? (_selection?.JudgeOf(place, _options) ?? judge).Read(column) : column.Reading;
                column.IsDone = isComplete && !column.WantsWords && reading == column.Reading;
                isClear &= column.IsDone;
                if (!column.IsDone)
                {
                    column.Restart(reading);
                }
            }
        }
        while (!isClear && passes < PassesMax);
        return judge;
    }

    /// <summary>Advances to the next data row, skipping empty rows. Returns false at the end of the table.</summary>
    /// <param name="emptyRows">Incremented for each empty row.</param>
    /// <param name="shape">If given, a row with the wrong number of fields is returned too, and flagged here.</param>
    public static bool ReadRow(CellRows rows, TableLayout layout, ref long emptyRows, RowShape? shape = null)
    {
        shape?.WidthError = null;
        while (rows.Read() && rows.Line < layout.TotalsLine)
        {
            if (rows.Line <= layout.LinesBefore || layout.IsSelected?.Invoke(rows.Line) == false)
            {
                continue;
            }

            if (layout.Header is { } names && rows.Count == names.Count && rows[0].SequenceEqual(names[0]) && IsHeader(rows, names))
            {
                shape?.RepeatedHeaders += 1;
                continue;
            }

            if (rows.Count == layout.Names.Count
                && (layout.IsTyped || (rows[0] is { IsEmpty: false } first && !CellRows.BeginsWithStroke(first))))
            {
                return true;
            }

            if (rows.IsEmpty())
            {
                emptyRows++;
                continue;
            }

            if (layout.OmitsLastFields && rows.Count == layout.Names.Count - 1 && rows.TryAppendEmpty())
            {
                return true;
            }

            MalformedInputException? error = WidthFlaw(rows, layout);
            shape?.WidthError = error;
            return error is null || shape is not null ? true : throw error;
        }

        return false;
    }

    private static bool IsHeader(CellRows rows, IReadOnlyList<string> names)
    {
        int same = 1;
        while (same < names.Count && rows[same].SequenceEqual(names[same]))
        {
            same++;
        }

        return same == names.Count;
    }

    private static MalformedInputException? WidthFlaw(CellRows rows, TableLayout layout)
    {
        int filled = rows.Count;
        while (filled > layout.Names.Count && rows[filled - 1].IsEmpty)
        {
            filled--;
        }

        return filled == layout.Names.Count ? null : rows.Refuse($"the row has {rows.Count} fields; {(layout.HeaderLine > 0 ? "the header" : "the first row")} has {layout.Names.Count}. "
            + "Quote fields that contain the delimiter, such as numbers with a decimal comma.");
    }

    private HashSet<string> Unused => field ??= [.. _options.Unused];

    private ColumnProfile Unread(int column) => new(_layout.Names[column], ColumnKind.Category)
    {
        Present = Rows, Missing = 0, PassedOver = _options.Owners().Any(owner => Wording.Key(owner) == Wording.Key(_layout.Names[column])) ?
            "it identifies a person or other subject"
            : Unused.Contains(_layout.Names[column]) ? "the run does not use it" : "data.csv.ignored names it",
    };

    private ColumnScan?[] NewColumns()
    {
        HashSet<string> ignored = [.. _options.Ignored.Concat(_options.Owners()).Select(Wording.Key)];
        return [.. _layout.Names.Select((name, place) => ignored.Count > 0 && ignored.Contains(Wording.Key(name)) ? null
            : _selection?.NewColumn(place, Roles[place], _cells, _options) ?? new(name, Roles[place], _cells, _options))];
    }

    /// <returns>False if the first pass was abandoned, because its first rows show a text column.</returns>
    private bool TryPass(bool isFirst)
    {
        using CellRows rows = _file.OpenRows(_layout.Delimiter);
        var sample = new RowSample(Math.Clamp(SampleCellsMax / _columns.Length, SampleRowsMin, SampleRowsMax));
        var scan = new RowScan(_columns, _cells);
        Action<int[]> thin = scan.Thin;
        var shape = new RowShape();
        long count = 0, empty = 0, sinceMisshapen = 0;
        Lines.Clear();
        _misshapen.Clear();
        while (ReadRow(rows, _layout, ref empty, shape))
        {
            if (_misshapen.Count > 0 && ++sinceMisshapen >= (_options.FooterRows ?? FooterFinder.RowsMax))
            {
                throw _misshapen[0].Error;
            }

            if (shape.WidthError is { } error)
            {
                _misshapen.Add((rows.Line, error));
                continue;
            }

            bool isSampled = sample.Takes(count, thin);
            Span<float> values = _kept is null ? _unkept : _kept[count];
            scan.Add(rows, isSampled, values);
            _mayHaveFooter = FooterFinder.MayBeginFooter(rows);
            Lines.Add(rows.Line);
            values[^1] = BitConverter.Int32BitsToSingle((int)rows.Line);
            count++;
            if (isFirst && count == ProbeRows && Array.Exists(_columns, column => column is { WantsWords: true }))
            {
                return false;
            }
        }

        (Rows, EmptyRows, NamesAgain) = (count, empty, shape.RepeatedHeaders);
        if (_selection is not null && count != _selection.Lines.Length)
        {
            throw new MalformedInputException(rows.Source,
                "the file changed while it was being read. Try again when the file is completely written.");
        }

        if (count == 0)
        {
            throw _misshapen is [var first, ..] ? first.Error : new MalformedInputException(rows.Source, "the file has a header "
                + $"but no rows{(_options.FooterRows > 0 ? " above data.csv.footer-rows" : "")}; at least one row is required.");
        }

        return true;
    }

    /// <summary>Returns the line on which the stated or proven footer begins, or null if every row is data.</summary>
    private long? FooterLine()
    {
        long FromEnd(int count) =>
            Lines.TakeLast(count).Concat(_misshapen.Select(row => row.Line)).Order().TakeLast(count).First();
        if (_options.FooterRows is { } stated)
        {
            return stated == 0 ? null : FromEnd(stated);
        }

        float[] last = _kept is null ? _unkept : _kept[Rows - 1].ToArray();
        if (_layout.IsTyped || !(_mayHaveFooter || _misshapen.Count > 0 || _columns.Zip(last)
            .Any(each => each.First is { } column && FooterFinder.MayEndInFooter(column, each.Second, Lines[^1], Rows))))
        {
            return null;
        }

        using CellRows rows = _file.OpenRows(_layout.Delimiter);
        ColumnAbove[] above = [.. Readings.Select((own, i) => new ColumnAbove(_layout.Names[i], own, Roles[i].Levels, _cells))];
        (long? line, FooterDecisions) = new FooterFinder(above, _cells).Run(rows, _layout, FromEnd(FooterFinder.RowsMax));
        return line;
    }
}
