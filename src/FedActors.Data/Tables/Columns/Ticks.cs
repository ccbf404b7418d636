namespace FedActors.Data.Tables.Columns;

/// <summary>Reads columns in which a cross, a tick or the word means yes and an empty cell no, as forms and SAP have them.</summary>
internal static class Ticks
{
    private static readonly SearchValues<char> Marks = SearchValues.Create("xX✓✔☑☒");

    public static bool Is(ReadOnlySpan<char> cell) => cell.Length == 1 && Marks.Contains(cell[0]);

    /// <summary>Whether the cells of a column say yes or are empty, and some of them either.</summary>
    /// <param name="words">What the column holds.</param>
    /// <param name="needsMarks">Whether the word yes does not do, because an empty cell may be an answer that nobody knows yet.</param>
    public static bool AreAll(IReadOnlyCollection<SpellingCount> words, bool needsMarks) => words.Count > 1 && words.Any(word => word.First.Text.Length == 0)
        && words.All(word => word.First.Text.Length == 0 || (word.Kind != WordKind.Missing && (needsMarks ? Is(word.First.Text) : Wording.YesOrNo(word.First.Text) == true)));

    /// <summary>What a cell of such a column says.</summary>
    public static ReadOnlySpan<char> Word(ReadOnlySpan<char> cell) => cell.IsEmpty ? "no" : Is(cell) ? "yes" : cell;
}
