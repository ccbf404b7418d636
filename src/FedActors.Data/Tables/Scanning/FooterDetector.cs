namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Tells a line of text below a table from a row. Delimiters split "60 rows selected." or "© Acme Bank, Inc." into as many fields as they like, but none of these goes with what its column holds.
/// </summary>
/// <param name="columns">What the rows hold; all have been read for their words.</param>
/// <param name="rowsAbove">Databases say how many rows there were.</param>
internal sealed class FooterDetector(IReadOnlyList<ColumnScan?> columns, Cells cells, long rowsAbove)
{
    private static readonly SearchValues<char> Marks = SearchValues.Create("(©*[#");

    /// <param name="texts">The fields of the line.</param>
    /// <param name="isApart">Whether an empty line, or one of strokes, stands before it.</param>
    /// <param name="own">How often it counts in what is known of the columns: 1 where it was taken for a row.</param>
    public bool IsRemark(IReadOnlyList<string> texts, bool isApart, int own)
    {
        bool isMarked = isApart || (texts.FirstOrDefault(text => text.Length > 0) is { } first && Marks.Contains(first[0])), hasSpace = false;
        (int strange, int wrong, int open) = (0, 0, 0);
        for (int i = 0; i < texts.Count; i++)
        {
            string text = texts[i];
            if (cells.IsMissingNumber(text))
            {
                continue;
            }

            double? number = LayoutFinder.Number(text);
            if (number == rowsAbove)
            {
                isMarked = true;
                continue;
            }

            bool isBehind = i >= columns.Count, isOfNumbers = !isBehind && columns[i] is { } column && HoldsNumbers(column);
            if (!isBehind && (columns[i]?.Words?.GetValueOrDefault(text)?.Count > own || (isOfNumbers && number is not null)))
            {
                return false;
            }

            bool isStrange = isBehind || (!isOfNumbers && columns[i] is { } words && Repeats(words));
            (wrong, strange, open) = (wrong + (isOfNumbers ? 1 : 0), strange + (isStrange ? 1 : 0), open + (isOfNumbers || isStrange ? 0 : 1));
            hasSpace |= isOfNumbers && text.Contains(' ', StringComparison.Ordinal);
        }

        // Any text goes with a column of names: a row with a mistake in another one is a row.
        return isMarked ? strange + wrong > 0 : open == 0 && (wrong > 1 || (wrong == 1 && hasSpace));
    }

    private static bool HoldsNumbers(ColumnScan column) => column.Words is not { } words
        || 2 * words.Values.Where(word => word.Kind is WordKind.Number or WordKind.Date).Sum(word => word.Count) > words.Values.Where(word => word.Kind != WordKind.Missing).Sum(word => word.Count);

    /// <summary>Whether words stand there again and again, so that a new one says something.</summary>
    private static bool Repeats(ColumnScan column) => 2 * column.Words!.Count <= column.Words.Values.Sum(word => word.Count);
}
