namespace FedActors.Data.Tables.Scanning;

/// <summary>
/// Distinguishes a footer line from a data row. A footer such as "60 rows selected." or "© Acme Bank, Inc." may split into any
/// number of fields, but none of those fields is a plausible value for its column.
/// </summary>
/// <param name="columns">The scanned columns, with their distinct strings already counted.</param>
/// <param name="rowsAbove">The number of data rows, which database clients often print in the footer.</param>
internal sealed class FooterDetector(IReadOnlyList<ColumnScan?> columns, Cells cells, long rowsAbove)
{
    private static readonly SearchValues<char> Marks = SearchValues.Create("(©*[#");

    /// <param name="texts">The fields of the line.</param>
    /// <param name="isApart">Whether an empty line or separator line precedes the line.</param>
    /// <param name="own">
    /// The number of times that this line is included in the column statistics: 1 if it was scanned as a row, otherwise 0.
    /// </param>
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

        // Any text is valid in a free-text column, so a line with a value in such a column is still a data row, even if another
        // field is invalid.
        return isMarked ? strange + wrong > 0 : open == 0 && (wrong > 1 || (wrong == 1 && hasSpace));
    }

    private static bool HoldsNumbers(ColumnScan column) => column.Words is not { } words
        || 2 * words.Values.Where(word => word.Kind is WordKind.Number or WordKind.Date).Sum(word => word.Count) > words.Values.Where(word => word.Kind != WordKind.Missing).Sum(word => word.Count);

    /// <summary>Whether most of the column's strings repeat, so that a string not seen before is evidence of a footer.</summary>
    private static bool Repeats(ColumnScan column) => 2 * column.Words!.Count <= column.Words.Values.Sum(word => word.Count);
}
