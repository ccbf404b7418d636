using System.Text.RegularExpressions;

namespace FedActors.Hocon.Syntax;

/// <summary>
/// Diagnoses common mistakes caused by using the syntax of other formats. Each check returns a message with the fix, or null if
/// the mistake is not present.
/// </summary>
internal static partial class LikelyCause
{
    private const string SingleQuotes = "'\u2018\u2019\u201a\u201b", DoubleQuotes = "\u201c\u201d\u201e\u201f\u00ab\u00bb";

    /// <summary>Detects a number such as 0,05, whose decimal comma was parsed as the end of the setting.</summary>
    /// <param name="at">The position where the number starts.</param>
    /// <param name="isInList">
    /// Whether the number is in a list. In a list, <c>[0,5]</c> is two numbers, and only a form such as <c>0,05</c> is clearly
    /// a mistake.
    /// </param>
    public static string? DecimalComma(string text, int at, bool isInList)
    {
        if (isInList && !SmallNumberWithComma().IsMatch(text, at))
            return null;
        var match = NumberWithComma().Match(text, at);
        if (!match.Success || (!isInList && match.Groups["name"].Success))
            return null;
        var (number, whole, fraction) = (match.Groups["number"].Value, match.Groups["whole"].Value, match.Groups["fraction"].Value);
        if (whole.Contains('.') || match.Groups["fraction"].Captures.Count > 1)
            return $"found {number}, which has thousands separators; write the digits without them, and use a point for "
                + "decimals.";
        var point = $"{whole}.{fraction}";
        return fraction.Length == 3 && whole.TrimStart('-') != "0"
            ? $"found {number}, which has a comma; write {whole}{fraction}, or {point} if you mean a decimal number."
            : $"found {number}, which has a decimal comma; write {point}.";
    }

    /// <summary>Detects single or typographic quotes, which HOCON would treat as part of the text.</summary>
    public static string? Quotes(string text)
    {
        var isSingle = SingleQuotes.Contains(text[0]);
        if (!isSingle && !DoubleQuotes.Contains(text[0]))
            return null;
        var others = text.Skip(1).Count((isSingle ? SingleQuotes : DoubleQuotes).Contains);
        var isClosed = others == 1 && (isSingle ? SingleQuotes : DoubleQuotes).Contains(text[^1]);
        // A string may legitimately start with an apostrophe that is never closed. An unclosed typographic quote, however,
        // indicates that a comma or comment ended the unquoted string early.
        if (!isClosed && (isSingle || others > 0))
            return null;
        var inner = isClosed ? text[1..^1].Trim() : "...";
        return $"found {Excerpt.Of(text, 60)} in {(text[0] == '\'' ? "single" : "typographic")} quotes, which would be part of "
            + $"the text; use straight double quotes: \"{Excerpt.Of(inner, 60)}\".";
    }

    /// <summary>Detects a Windows path whose backslashes were read as escapes.</summary>
    /// <param name="written">The text between the quotes.</param>
    /// <param name="read">The text after processing escapes.</param>
    public static string? WindowsPath(string written, string read) =>
        read is [_, ':', _, ..] && char.IsAsciiLetter(read[0]) && (read[2] is '\\' or '/' || char.IsControl(read[2])) && read.Any(char.IsControl)
            ? $"found a path whose backslashes are read as escape sequences: it would be {Excerpt.Of(read, 80)}, with control "
                + $"characters. {PathAdvice(written)}"
            : null;

    /// <summary>
    /// Explains how to write a path with backslashes, using the user's own text as the example if it is short enough.
    /// </summary>
    public static string PathAdvice(string written)
    {
        var path = written.Length is 0 or > 200 || written.Any(char.IsControl) ? @"C:\data\patients.csv" : written.Replace(@"\\", @"\", StringComparison.Ordinal);
        return $"Write a path as \"{path.Replace('\\', '/')}\" or \"{path.Replace(@"\", @"\\", StringComparison.Ordinal)}\".";
    }

    /// <summary>
    /// Whether an include statement starts at the given position, as opposed to text that merely starts with the word
    /// "include".
    /// </summary>
    public static bool IsInclude(string text, int at) => Include().IsMatch(text, at);

    // The "name" group matches if the digits after the comma are a setting's name, as in a=1,05=2.
    [GeneratedRegex(@"\G(?<number>(?<whole>-?\d[\d.]*)(,(?<fraction>\d+))+)(?<name>[^\n,#{}\[\]=:+]*[=:{+])?", RegexOptions.ExplicitCapture)]
    private static partial Regex NumberWithComma();

    [GeneratedRegex(@"\G-?0,0\d")]
    private static partial Regex SmallNumberWithComma();

    [GeneratedRegex(@"\Ginclude\s+(""|file\(|required\()", RegexOptions.ExplicitCapture)]
    private static partial Regex Include();
}

/// <summary>Uses indentation to guess where a closing brace is missing in text that ends inside an object.</summary>
internal static class Braces
{
    /// <summary>
    /// Finds the first closing brace that is indented less than the line of its opening brace, or returns null.
    /// </summary>
    public static (HoconOrigin Opening, HoconOrigin Closing)? FirstMisplaced(Source source)
    {
        var tokenizer = new Tokenizer(source);
        var open = new Stack<(HoconOrigin Origin, int Indent)>();
        int line = 0, indent = 0;
        for (var token = tokenizer.Next(); token.Kind != TokenKind.End; token = tokenizer.Next())
        {
            var isFirst = token.Origin.Line != line && token.Kind != TokenKind.Newline;
            if (isFirst)
                (line, indent) = (token.Origin.Line, token.Origin.Column);
            if (token.Kind == TokenKind.ObjectOpen)
                open.Push((token.Origin, indent));
            else if (token.Kind == TokenKind.ObjectClose && open.TryPop(out var opening) && isFirst && indent < opening.Indent)
                return (opening.Origin, token.Origin);
        }

        return null;
    }
}
