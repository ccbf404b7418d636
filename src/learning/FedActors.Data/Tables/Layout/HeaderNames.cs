namespace FedActors.Data.Tables.Layout;

/// <summary>
/// Derives the column names from the header line and the adjacent lines, which may hold column groups (above the header) or
/// units (below it).
/// </summary>
internal sealed class HeaderNames(string source, TableOptions options, char delimiter, IReadOnlyList<SampledRow> rows)
{
    private const int UnitsMin = 2, UnitRowsMin = 3, NumberedColumnsMax = 8;

    /// <inheritdoc cref="TableLayout.IsTyped"/>
    public bool IsTyped { get; init; }

    /// <param name="place">The index of the first header line among the sampled rows.</param>
    /// <param name="hasRowNames">Whether the rows start with a row name that has no header field.</param>
    public TableLayout Of(int place, bool hasRowNames)
    {
        // In a two-line header, such as "Vitals" above "pulse" and "temperature", the second line has the column names. An
        // empty name is taken from the first line.
        bool isBelow = !hasRowNames && place + 1 < rows.Count && FillsGaps(rows[place], rows[place + 1]) && HoldsUnits(rows[place + 1]);
        SampledRow header = rows[isBelow ? place + 1 : place];
        SampledRow? above = isBelow ? rows[place] : place > 0 && rows[place - 1].Filled > 1 ? rows[place - 1] : null;
        string[] cells = hasRowNames ? ["", .. header.Cells] : above is null ? header.Cells : [.. header.Cells.Select((cell, i) => Grouped(header, above, cell, i))];

        // Ignore a trailing delimiter in the header if the rows do not have one.
        cells = !hasRowNames && cells.Length == DelimiterFinder.WidthOf(rows) + 1 && cells[^1].Length == 0 ? cells[..^1] : cells;
        var names = new string[cells.Length];
        var unnamed = new HashSet<int>();
        var places = new Dictionary<string, int>(StringComparer.Ordinal);
        for (int i = 0; i < names.Length; i++)
        {
            names[i] = cells[i].Length > 0 ? options.SpelledColumn(Accents.Join(cells[i])) : $"c{i + 1}";
            if (cells[i].Length == 0)
            {
                unnamed.Add(i);
            }

            string name = names[i];
            for (int number = 2; !places.TryAdd(names[i], i); number++)
            {
                names[i] = AreSame(places[name], i, header) ? $"{name} ({number})" : throw new MalformedInputException(
                    source, $"line {header.Line}: columns {places[name] + 1} and {i + 1} are both named \"{Quote.Shorten(name)}\". Rename one.");
            }
        }

        TellApart(names);
        SampledRow? units = rows.SkipWhile(row => row.Line <= header.Line).FirstOrDefault() is { } next && HoldsUnits(next) ? next : null;

        // In a narrow table with pandas' default names 0, 1, 2, ..., a row that equals the header is more likely to be data.
        bool isNumbered = names.Length <= NumberedColumnsMax && names.Index().All(name => name.Item == $"{name.Index}");
        return new TableLayout
        {
            Delimiter = delimiter, HeaderLine = header.Line, LinesBefore = units?.Line ?? header.Line, HasUnits = units is not null,
            Names = names, Unnamed = unnamed, HasRowNames = hasRowNames, IsTyped = IsTyped,
            Header = header.Cells.Length == names.Length && names.Length > 1 && !isNumbered && !IsTyped ? header.Cells : null,
        };
    }

    private static bool FillsGaps(SampledRow groups, SampledRow names) =>
        groups.Cells.Zip(names.Cells).Skip(1).Any(pair => pair.First.Length == 0 && pair.Second.Length > 0);

    /// <summary>
    /// Prefixes a duplicate column name with the name of its column group. An empty name is replaced by the cell above it.
    /// </summary>
    private static string Grouped(SampledRow header, SampledRow above, string name, int place) =>
        name.Length == 0 ? above.Cells.ElementAtOrDefault(place) ?? ""
        : header.Cells.Count(name.Equals) > 1 && above.Cells.Take(place + 1).LastOrDefault(group => group.Length > 0) is { } group && group != name ? $"{group} {name}"
        : name;

    /// <summary>
    /// Whether two columns have identical values, as is common for the currency columns that SAP puts after each amount.
    /// </summary>
    private bool AreSame(int one, int other, SampledRow header) =>
        rows.Where(row => row.Line > header.Line && row.Cells.Length > other).All(row => row.Cells[one] == row.Cells[other]);

    /// <summary>
    /// Disambiguates column names that differ only in case, spaces or hyphens, which are normally ignored. Given "Max.x" and
    /// "max.x", the second in ordinal order becomes "max.x (2)", so that all files with both columns get the same names.
    /// </summary>
    private static void TellApart(string[] names)
    {
        foreach (IGrouping<string, int> alike in Enumerable.Range(0, names.Length).GroupBy(i => Wording.Key(names[i]), StringComparer.Ordinal).Where(alike => alike.Count() > 1).ToArray())
        {
            foreach ((int place, int column) in alike.OrderBy(i => names[i], StringComparer.Ordinal).Index().Skip(1).ToArray())
            {
                names[column] = $"{names[column]} ({place + 1})";
            }
        }
    }

    /// <summary>
    /// Whether a row holds units, which instrument software writes below the header. Such a row has text above at least two
    /// numeric columns, and none of its values occurs in a later row.
    /// </summary>
    private bool HoldsUnits(SampledRow row)
    {
        SampledRow[] below = [.. rows.SkipWhile(other => other.Line <= row.Line)];
        (int units, int dashes) = (0, 0);
        for (int i = 0; i < row.Cells.Length && below.Length >= UnitRowsMin; i++)
        {
            string cell = row.Cells[i].Trim('-');
            if (cell.Length == 0)
            {
                dashes += row.Cells[i].Length > 0 ? 1 : 0;
                continue;
            }

            string[] others = [.. below.Where(other => i < other.Cells.Length && other.Cells[i].Length > 0).Select(other => other.Cells[i])];
            if (LayoutFinder.Number(cell) is not null || Cells.Usual.IsMissingNumber(cell) || others.Contains(cell, StringComparer.OrdinalIgnoreCase))
            {
                return false;
            }

            units += others.Length > 0 && others.All(other => LayoutFinder.Number(other) is not null || Cells.Usual.IsMissingNumber(other)) ? 1 : 0;
        }

        return !IsTyped && units > 0 && units + dashes >= UnitsMin;
    }
}
