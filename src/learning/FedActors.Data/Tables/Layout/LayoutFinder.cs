namespace FedActors.Data.Tables.Layout;

/// <summary>Locates the table in a file: its delimiter, any title lines, and its column names.</summary>
internal sealed class LayoutFinder(string source, TableOptions options, char delimiter, IReadOnlyList<SampledRow> rows)
{
    private const int RowNamesMin = 10;

    private readonly int _width = DelimiterFinder.WidthOf(rows);

    // Spreadsheet exports contain empty columns for cells that are formatted but have no value.
    private readonly int[] _filled = [.. rows.SelectMany(row => Enumerable.Range(0, row.Length).Where(cell => row.Cells[cell].Length > 0)).Distinct()];

    public static TableLayout Find(TableFile file, string source, TableOptions options)
    {
        (char delimiter, IReadOnlyList<SampledRow> rows) = (',', []);
        if (file.Kind == TableFileKind.Text)
        {
            (delimiter, rows) = DelimiterFinder.Find(file, source, options.Delimiter);
        }
        else
        {
            using CellRows cells = file.OpenRows(delimiter);
            rows = DelimiterFinder.Take(cells);
        }

        return rows.Count == 0
            ? throw new MalformedInputException(source, "the file is empty; expected a header line followed by rows.")
            : file.Kind == TableFileKind.Parquet || options.StoredTypes is not null
                ? new HeaderNames(source, options, delimiter, rows) { IsTyped = true }.Of(0, hasRowNames: false)
            : new LayoutFinder(source, options, delimiter, rows).Run();
    }

    private TableLayout Run()
    {
        int first = 0;
        while (first < rows.Count - 1 && IsTitle(rows[first]))
        {
            first++;
        }

        SampledRow header = rows[first];
        bool hasRowNames = first == 0 && header.Cells.Length == _width - 1 && HaveRowNames();
        bool isHeader = options.HasHeader ?? (hasRowNames || NamesColumns(header, [.. rows.Skip(first + 1)]));
        if (!isHeader && first > 0 && options.HasHeader is null)
        {
            throw new MalformedInputException(source,
                $"line {rows[0].Line} has {rows[0].Length} fields, but the rows below it have {_width}. Quote fields that "
                + "contain the delimiter, such as numbers with a decimal comma, or remove the lines above the header.");
        }

        return isHeader ? new HeaderNames(source, options, delimiter, rows).Of(first, hasRowNames) : new TableLayout
        {
            Delimiter = delimiter, HeaderLine = 0, LinesBefore = header.Line - 1, Unnamed = new HashSet<int>(),
            Names = [.. Enumerable.Range(1, _width).Select(column => $"c{column}")],
        };
    }

    /// <summary>
    /// Whether a row is a title line, which has text in its first field and leaves most other fields empty. In a
    /// space-delimited file, any line with the wrong number of fields is a title line.
    /// </summary>
    private bool IsTitle(SampledRow row) =>
        row.Cells[0].Length > 0 && !(row.Cells.Length == _width - 1 && HaveRowNames())
        && (delimiter == ' ' ? row.Cells.Length != _width : (row.Length < _width || _width == 1) && row.Filled <= FilledWidth / 2);

    private int FilledWidth => _filled.Count(cell => cell < _width);

    /// <summary>
    /// Whether the rows have one more field than the header because they start with a row name. The extra field could also come
    /// from a trailing delimiter or an unquoted decimal comma.
    /// </summary>
    private bool HaveRowNames()
    {
        SampledRow[] below = [.. rows.Skip(1).Where(row => row.Cells.Length == _width)];
        string[] names = [.. below.Select(row => row.Cells[0])];
        if (names.Length == 0 || names.Distinct(StringComparer.Ordinal).Count() < names.Length || below.All(row => row.Length < _width))
        {
            return false;
        }

        bool areNumbers = names.All(name => name.All(char.IsAsciiDigit));
        bool hasNamesOnly = rows[0].Filled == _width - 1 && rows[0].Cells.All(cell => Number(cell) is null) && below.Length == rows.Count - 1
            && (_width > 2 || rows[0].BeginsQuoted) && !NamesColumnsBelow(below);
        bool hasDecimalPoints = below.Any(row => row.Cells.Any(cell => cell.Contains('.') && double.TryParse(cell, NumberStyles.Float, NumberFormatInfo.InvariantInfo, out _)));
        return (hasNamesOnly && (delimiter != ',' || below.All(row => row.BeginsQuoted) || (hasDecimalPoints && areNumbers && names.Length >= RowNamesMin)))
            || (names.Length > 1 && (areNumbers ? AreConsecutive() : AreWords()));

        bool AreConsecutive() => names.Zip(names.Skip(1)).All(pair => Number(pair.Second) == Number(pair.First) + 1);

        // A title has one field fewer than a table of two columns, such as "Dec 2022" and its sales.
        bool AreWords() => names.All(name => Number(name) is null) && !(_width == 2 && NamesColumnsBelow(below));
    }

    /// <summary>
    /// Whether the second line has text in columns that are numeric further down. If so, the second line is the header and the
    /// first line is a title.
    /// </summary>
    private bool NamesColumnsBelow(SampledRow[] below) => below.Length > 1 && Enumerable.Range(0, _width).Any(cell =>
        Number(below[0].Cells[cell]) is null && !Cells.Usual.IsMissingNumber(below[0].Cells[cell]) && below.Skip(1).All(row => Number(row.Cells[cell]) is not null));

    /// <summary>
    /// Whether a row is a header. This is decided by a vote across the columns, comparing each of the row's cells with the
    /// cells below it.
    /// </summary>
    private bool NamesColumns(SampledRow row, IReadOnlyList<SampledRow> below)
    {
        string[] wanted = [.. new[] { options.Label, options.Key, options.Group }.OfType<string>().Concat(options.Ignored).Concat(options.Categorical).Concat(options.Categories.Keys)
            .Concat(options.Analysed).Select(Wording.Key)];
        if (below.Count == 0 || CountsUp(row) || row.Cells.Any(cell => cell.Length > 0 && wanted.Contains(Wording.Key(options.SpelledColumn(cell)))))
        {
            return true;
        }

        int names = 0, values = 0;
        for (int i = 0; i < Math.Min(_width, row.Cells.Length); i++)
        {
            string cell = row.Cells[i];
            string[] others = [.. below.Where(other => i < other.Cells.Length && !Cells.Usual.IsMissing(other.Cells[i])).Select(other => other.Cells[i])];
            if (others.Length == 0 || cell.Length == 0)
            {
                continue;
            }

            bool isMissing = Cells.Usual.IsMissing(cell), areNumbers = others.Count(other => Number(other) is not null) * 2 > others.Length;
            bool isValue = areNumbers ? isMissing || Number(cell) is not null : isMissing || Number(cell) is not null || others.Contains(cell, StringComparer.Ordinal);
            values += isValue ? 1 : 0;
            names += !isValue && (areNumbers || others.Distinct(StringComparer.Ordinal).Count() * 2 <= others.Length) ? 1 : 0;
        }

        return names >= values;
    }

    /// <summary>Whether the columns are named 0, 1, 2 and so on, which are the default column names in pandas.</summary>
    private static bool CountsUp(SampledRow row) =>
        row.Cells.Length > 2 && Number(row.Cells[0]) is 0 or 1 && row.Cells.Index().All(cell => Number(cell.Item) == Number(row.Cells[0]) + cell.Index);

    /// <summary>Parses a cell as a number or date in any format. Returns null if it is neither.</summary>
    internal static double? Number(string cell)
    {
        NumberSigns signs = NumberSigns.None;
        return NumberText.TryRead(cell, '.', out double number, ref signs) || TryReadDate(cell, out number) ? number : null;
    }

    private static bool TryReadDate(string cell, out double days)
    {
        DateSigns signs = DateSigns.None;
        return DateText.TryRead(cell, DateOrder.DayFirst, out days, ref signs);
    }
}
