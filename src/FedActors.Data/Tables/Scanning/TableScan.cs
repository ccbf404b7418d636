namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Scans all rows of a file to determine the contents of its columns. One pass is usually enough; columns that turn out to be
/// text need another.
/// </summary>
internal sealed class TableScan
{
    private const int SampleRowsMax = 10_000, SampleRowsMin = 200, SampleCellsMax = 4_000_000, PassesMax = 4, EndRowsMax = 10;

    private readonly TableFile _file;
    private readonly TableOptions _options;
    private readonly CachedRows? _kept;
    private readonly RowSelection? _selection;
    private readonly Cells _cells;
    private readonly float[] _unkept;
    private TableLayout _layout;
    private ColumnScan?[] _columns;

    public TableScan(TableFile file, TableLayout layout, TableOptions options, CachedRows? kept, RowSelection? selection = null)
    {
        (_file, _options, _kept, _selection) = (file, options, kept, selection);
        _layout = layout with { IsSelected = selection is null ? null : selection.Contains };
        _cells = new Cells(options.MissingWords);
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

    /// <summary>The totals and remarks that were skipped at the end of the file; null if there are none.</summary>
    public TableEnd? End { get; private set; }

    /// <summary>The table's layout in the file, excluding the skipped rows at the end.</summary>
    public TableLayout Layout => _layout;

    /// <summary>The format of each column, in file order.</summary>
    public IReadOnlyList<ColumnReading> Readings => [.. _columns.Select(column => column?.Reading ?? new ColumnReading())];

    /// <summary>The column scans; null for ignored columns.</summary>
    public IReadOnlyList<ColumnScan?> Columns => _columns;

    /// <summary>Scans the file, repeating the scan until every column's format has been determined.</summary>
    public IReadOnlyList<ColumnProfile> Run()
    {
        bool isClear;
        ColumnClassifier judge;
        int passes = 0;
        do
        {
            long end = _layout.TotalsLine;
            Pass();
            passes = _layout.TotalsLine == end ? passes + 1 : 1;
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

                ColumnReading reading = (_selection?.JudgeOf(place, _options) ?? judge).Read(column);
                bool isOther = reading != column.Reading with { IsNumeric = reading.IsNumeric };
                column.IsDone = !column.WantsWords && !isOther;
                isClear &= column.IsDone;
                if (!column.IsDone)
                {
                    column.Restart(reading);
                }
                else
                {
                    column.Settle(reading);
                }
            }
        }
        while (!isClear && passes < PassesMax);
        return [.. _columns.Select((column, i) => column is null ? Unread(i) : new ColumnFindings(_options, _selection?.JudgeOf(i, _options) ?? judge, column).Profile())];
    }

    /// <summary>Advances to the next data row, skipping empty rows. Returns false at the end of the table.</summary>
    /// <param name="emptyRows">Incremented for each empty row.</param>
    /// <param name="totals">
    /// Receives rows that have the wrong number of fields; null if the end of the table is already known.
    /// </param>
    public static bool ReadRow(CellRows rows, TableLayout layout, ref long emptyRows, TotalsFinder? totals = null)
    {
        while (rows.Read() && rows.Line < layout.TotalsLine)
        {
            if (rows.Line <= layout.LinesBefore || layout.IsSelected?.Invoke(rows.Line) == false)
            {
                continue;
            }

            if (layout.Header is { } names && rows.Count == names.Count && rows[0].SequenceEqual(names[0]) && IsHeader(rows, names))
            {
                totals?.NamesAgain += 1;
                continue;
            }

            if (rows.Count == layout.Names.Count && rows[0] is { IsEmpty: false } first && !CellRows.BeginsWithStroke(first))
            {
                return true;
            }

            if (rows.IsEmpty())
            {
                emptyRows++;
                continue;
            }

            if (WidthFlaw(rows, layout) is not { } flaw)
            {
                return true;
            }

            if (totals?.Takes(rows, flaw) != true)
            {
                throw totals?.Refusal ?? flaw;
            }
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

    private ColumnProfile Unread(int column) => new(_layout.Names[column], ColumnKind.Category)
    {
        Present = Rows, Missing = 0, PassedOver = _options.Owners().Any(owner => Wording.Key(owner) == Wording.Key(_layout.Names[column])) ?
            "it identifies a person or other subject"
            : _options.Unused.Contains(_layout.Names[column]) ? "the run does not use it" : "data.csv.ignored names it",
    };

    private ColumnScan?[] NewColumns()
    {
        string? label = _options.Label is { } named && !_options.IsRegression ? Wording.Key(named) : null;
        HashSet<string> ignored = [.. _options.Ignored.Concat(_options.Owners()).Select(Wording.Key)], categories = [.. _options.Categorical.Concat(_options.Categories.Keys).Select(Wording.Key)];
        bool areNamed = ignored.Count + categories.Count > 0 || label is not null;
        return [.. _layout.Names.Select((name, place) =>
        {
            string spelled = areNamed ? Wording.Key(name) : "";
            if (areNamed && ignored.Contains(spelled))
            {
                return null;
            }

            bool isCategory = areNamed && (spelled == label || categories.Contains(spelled));
            return _selection?.NewColumn(place, isCategory, _cells, _options) ?? new ColumnScan(name, isCategory, _cells, _options);
        })];
    }

    private void Pass()
    {
        using CellRows rows = _file.OpenRows(_layout.Delimiter);
        var sample = new RowSample(Math.Clamp(SampleCellsMax / _columns.Length, SampleRowsMin, SampleRowsMax));
        var scan = new RowScan(_columns, _cells);
        Action<int[]> thin = scan.Thin;
        long count = 0, empty = 0, emptyBefore = 0;
        bool isCategory = _columns[0] is { IsCategory: true }, isApart = false;

        // Do not look for a footer when scanning a subset of the rows, because the end of the table is already known.
        TotalsFinder? totals = _selection is null ? new() : null;
        Lines.Clear();
        for (; ReadRow(rows, _layout, ref empty, totals); count++)
        {
            bool isSampled = sample.Takes(count, thin);
            Span<float> values = _kept is null ? _unkept : _kept[count];
            scan.Add(rows, isSampled, values);
            totals?.Look(rows, isCategory);
            Lines.Add(rows.Line);
            values[^1] = BitConverter.Int32BitsToSingle((int)rows.Line);
            (isApart, emptyBefore) = (empty != emptyBefore, empty);
        }

        (Rows, EmptyRows, NamesAgain) = (count, empty, totals?.NamesAgain ?? 0);
        if (totals is null)
        {
            if (count != _selection!.Lines.Length)
            {
                throw new MalformedInputException(rows.Source,
                    "the file changed while it was being read. Try again when the file is completely written.");
            }

            return;
        }

        if (count == 0)
        {
            throw totals.Refusal ?? new MalformedInputException(rows.Source, "the file has a header but no rows; at least one "
                + "row is required.");
        }

        Span<float> last = _kept is null ? _unkept : _kept[count - 1];
        bool areKnown = _columns.All(column => column is not { WantsWords: true });
        if ((totals.Find(count, areKnown ? new FooterDetector(_columns, _cells, count) : null) ?? TotalsFinder.FindSums(_columns, last) ?? (areKnown ? Remark(last, isApart) : null)) is { } found)
        {
            // The footer rows have distorted the statistics, so scan again without them.
            (_layout, End) = (_layout with { TotalsLine = found.Line }, End is null ? found : found with { Texts = [.. found.Texts, .. End.Texts], SumUp = found.SumUp && End.SumUp });
            _columns = NewColumns();
            Pass();
        }
    }

    /// <summary>
    /// Returns the last row if it is a footer that happens to have as many fields as the table; otherwise null.
    /// </summary>
    private TableEnd? Remark(ReadOnlySpan<float> last, bool isApart)
    {
        long line = BitConverter.SingleToInt32Bits(last[^1]);
        string[] texts = new string[_columns.Length];
        for (int i = 0; i < texts.Length; i++)
        {
            float value = last[i];
            texts[i] = _columns[i] is not { } column || float.IsNaN(value) ? ""
                : column.Words is { } words ? words.Values.FirstOrDefault(word => word.First.Line == line || (word.Code == value && value != CachedRows.Lost))?.First.Text ?? ""
                : value.ToString(NumberFormatInfo.InvariantInfo);
        }

        return texts.Length > 1 && !(End?.Texts.Count > EndRowsMax) && new FooterDetector(_columns, _cells, Rows - 1).IsRemark(texts, isApart, own: 1)
            ? new TableEnd(line, [string.Join(' ', texts).Trim()], SumUp: false) : null;
    }
}
