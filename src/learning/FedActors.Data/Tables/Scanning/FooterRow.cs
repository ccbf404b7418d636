namespace FedActors.Data.Tables.Scanning;

/// <summary>A row near the end of a file, with the tests that can prove that it is not data.</summary>
/// <param name="IsApart">Whether an empty line, a separator line or a footer precedes the row.</param>
/// <param name="WidthError">The error to report if the row is data; null if it has the right number of fields.</param>
internal sealed record FooterRow(long Line, string[] Texts, bool IsApart, MalformedInputException? WidthError)
{
    private const int AddendsMin = 8, OthersPerSumMax = 7, SentenceSpacesMin = 3;

    // Chinese and Japanese have no spaces, so their punctuation shows a sentence.
    private const string WideMarks = "：。", WordBreaks = $" ，{WideMarks}";

    public string Text => TotalWords.Contains(First) ? First : string.Join(' ', Texts.Where(text => text.Length > 0));

    private int FirstPlace => Array.FindIndex(Texts, text => text.Length > 0);

    private string First => Texts[FirstPlace];

    /// <summary>Whether the row begins with a word such as "Total" that is not a level of its column.</summary>
    public bool HasLabel(ColumnAbove[] above) => TotalWords.Contains(First) && BeginsWithNewText(above);

    /// <summary>Whether the row has only one cell, with several words that are not a level of its column.</summary>
    public bool IsPhrase(ColumnAbove[] above) => above.Length > 1 && Texts.Count(text => text.Length > 0) == 1
        && First.AsSpan().ContainsAny(WordBreaks) && BeginsWithNewText(above) && !above[FirstPlace].IsNumeric(First);

    public bool HasSizeOfTotal(ColumnAbove[] above) =>
        Numbers(above).Any(cell => cell.Column.Addends >= AddendsMin && cell.Column.HasSizeOfSum(cell.Value));

    /// <summary>Returns the evidence that the row summarises the rows above, or null if there is none.</summary>
    public string? ProveTotal(ColumnAbove[] above)
    {
        (ColumnAbove Column, double Value)[] numbers = [.. Numbers(above)];
        bool hasLabel = HasLabel(above), hasGap = above.Zip(Texts).Any(cell => cell.First.HoldsNumbers && cell.Second is "");
        var sums = Array.FindAll(numbers, cell => cell.Column.IsSum(cell.Value, hasLabel));
        int others = numbers.Count(cell => !cell.Column.IsSum(cell.Value, hasLabel) && !cell.Column.IsMean(cell.Value));

        // A column with few addends often matches by chance, so it counts only in a labelled row that nothing contradicts.
        var telling = Array.FindAll(sums, cell =>
            (hasLabel && others == 0) || (cell.Column.Addends >= AddendsMin && !cell.Column.Doubles(cell.Value)));
        if ((hasLabel || hasGap || telling.Length > 1) && others <= telling.Length * OthersPerSumMax
            && Array.Find(telling, cell => cell.Column.StandsOut(cell.Value) || (hasLabel && cell.Column.Addends >= AddendsMin
                && others == 0)) is ({ } summed, _))
        {
            return $"its {summed.Name} is the sum of the rows above";
        }

        // An ordinary row can have the mean age, so a whole number is weak evidence.
        int means = numbers.Where(cell => cell.Column.IsMean(cell.Value))
            .Sum(cell => !double.IsInteger(cell.Value) ? 2 : cell.Column.Repeats ? 0 : 1);
        bool hasLevel = above.Zip(Texts).Any(cell => !cell.First.HoldsNumbers && cell.First.HasLevel(cell.Second));
        return !hasLabel ? null
            : others == 0 && means > 1 && !hasLevel ? "its numbers are the means of the rows above"
            : WidthError is not null ? "it does not have the table's fields"
            : above[FirstPlace] is { HoldsNumbers: true } column && (!column.Repeats || numbers.Length == 0)
                ? $"its label is not a value of {column.Name}" : null;
    }

    /// <summary>
    /// Whether the row is a remark such as "60 rows selected." or "© Acme Bank, Inc.". A remark may split into any number of
    /// fields, but none of them is a plausible value for its column.
    /// </summary>
    public bool IsRemark(ColumnAbove[] above, long rowsAbove, Cells cells)
    {
        bool isMarked = IsApart || "(©*[#".Contains(First[0]), hasCount = false, hasSpace = false;
        if (IsPhrase(above) && (WidthError is not null || isMarked || First.Contains(": ", StringComparison.Ordinal)
            || First.AsSpan().ContainsAny(WideMarks) || (Texts.Length > 2 && First.AsSpan().Count(' ') >= SentenceSpacesMin)))
        {
            return true;
        }

        (int strange, int wrong, int open) = (0, 0, 0);
        foreach ((int place, string text) in Texts.Index().Where(cell => !cells.IsMissingNumber(cell.Item)))
        {
            ColumnAbove? column = above.ElementAtOrDefault(place);
            if (LayoutFinder.Number(text) == rowsAbove)
            {
                hasCount = true;
            }
            else if (column is not null && (column.HasLevel(text) || (column.HoldsNumbers && column.IsNumeric(text))))
            {
                return false;
            }
            else if (column is { HoldsNumbers: true })
            {
                (wrong, hasSpace) = (wrong + 1, hasSpace || text.Contains(' '));
            }
            else
            {
                (strange, open) = column is { Repeats: false } ? (strange, open + 1) : (strange + 1, open);
            }
        }

        // Any text is valid in a free-text column. A row index equals the count of the rows above, so a count needs support.
        return above.Length > 1 && (isMarked ? strange + wrong > 0
            : hasCount ? wrong > 0 || strange > (WidthError is null ? 1 : 0)
            : open == 0 && (wrong > 1 || hasSpace));
    }

    private bool BeginsWithNewText(ColumnAbove[] above) => FirstPlace < above.Length && !above[FirstPlace].HasLevel(First);

    private IEnumerable<(ColumnAbove Column, double Value)> Numbers(ColumnAbove[] above) => above
        .Zip(Texts, (column, text) => (Column: column, Value: column.NumberOf(text) ?? double.NaN))
        .Where(cell => cell.Column.HoldsNumbers && !double.IsNaN(cell.Value));
}
