namespace FedActors.Sites.Terms;

/// <summary>Sanitises operator input for display in a terminal or on a web page.</summary>
internal static class SafeText
{
    /// <summary>Escapes control characters, line breaks, and invisible characters that can hide or reorder text.</summary>
    public static string Visible(string text) =>
        !text.Any(IsHidden) ? text : string.Concat(text.Select(c => IsHidden(c) ? $"\\u{(int)c:x4}" : $"{c}"));

    /// <summary>
    /// Returns the escaped text on one line with whitespace collapsed. Long runs of spaces could wrap a terminal line and
    /// imitate a heading.
    /// </summary>
    public static string Line(string text) =>
        string.Join(' ', Visible(text.ReplaceLineEndings(" ")).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static bool IsHidden(char c) => char.GetUnicodeCategory(c)
        is UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}
