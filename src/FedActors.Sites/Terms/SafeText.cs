namespace FedActors.Sites.Terms;

/// <summary>Makes text that operators wrote safe to show in a terminal or on a page.</summary>
internal static class SafeText
{
    /// <summary>
    /// The text on one line. Control characters, and invisible ones that hide or reorder text, appear as escapes.
    /// </summary>
    public static string Visible(string text) =>
        !text.Any(IsHidden) ? text : string.Concat(text.Select(c => IsHidden(c) ? $"\\u{(int)c:x4}" : $"{c}"));

    /// <summary>Also without runs of spaces, which could wrap a terminal's line and pose as the next heading.</summary>
    public static string Line(string text) =>
        string.Join(' ', Visible(text.ReplaceLineEndings(" ")).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private static bool IsHidden(char c) => char.GetUnicodeCategory(c)
        is UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}
