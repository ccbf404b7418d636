namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Reads columns in which a cross, a tick mark or the word "yes" means "yes" and an empty cell means "no", as in forms and SAP
/// exports.
/// </summary>
internal static class Ticks
{
    private static readonly SearchValues<char> Marks = SearchValues.Create("xX✓✔☑☒");

    public static bool Is(ReadOnlySpan<char> cell) => cell.Length == 1 && Marks.Contains(cell[0]);

    /// <summary>
    /// Whether every cell of a column either means "yes" or is empty, and there is at least one cell of each kind.
    /// </summary>
    /// <param name="words">The column's distinct strings.</param>
    /// <param name="needsMarks">
    /// Whether to accept only tick marks and not the word "yes". In a column of "yes" values, an empty cell may mean that the
    /// outcome is not known yet.
    /// </param>
    public static bool AreAll(IReadOnlyCollection<SpellingCount> words, bool needsMarks) => words.Count > 1 && words.Any(word => word.First.Text.Length == 0)
        && words.All(word => word.First.Text.Length == 0 || (word.Kind != WordKind.Missing && (needsMarks ? Is(word.First.Text) : Wording.YesOrNo(word.First.Text) == true)));

    /// <summary>Converts a cell of a tick-mark column to "yes" or "no".</summary>
    public static ReadOnlySpan<char> Word(ReadOnlySpan<char> cell) => cell.IsEmpty ? "no" : Is(cell) ? "yes" : cell;
}
