namespace FedActors.Daemon.Logging;

/// <summary>Sanitises operator input for display in a terminal or on a web page.</summary>
internal static class SafeText
{
    /// <summary>Escapes control characters, line breaks, and invisible characters that can hide or reorder text.</summary>
    public static string Visible(string text) => !text.EnumerateRunes().Any(IsHidden) ? text : string.Concat(
        text.EnumerateRunes().Select(c => !IsHidden(c) ? $"{c}" : c.IsBmp ? $"\\u{c.Value:x4}" : $"\\U{c.Value:x8}"));

    /// <summary>
    /// Returns the escaped text on one line with whitespace collapsed. Long runs of spaces could wrap a terminal line and
    /// imitate a heading.
    /// </summary>
    public static string Line(string text) =>
        string.Join(' ', Visible(text.ReplaceLineEndings(" ")).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    // Hangul fillers and variation selectors are letters and marks, but show nothing.
    private static bool IsHidden(Rune c) =>
        c.Value is 0x115F or 0x1160 or 0x3164 or 0xFFA0 or (>= 0xFE00 and <= 0xFE0F) or (>= 0xE0000 and <= 0xE0FFF)
        || Rune.GetUnicodeCategory(c)
        is UnicodeCategory.Control or UnicodeCategory.Format
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
}
