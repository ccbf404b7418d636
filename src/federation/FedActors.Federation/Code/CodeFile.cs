using System.Text.RegularExpressions;
using System.Text.Unicode;

namespace FedActors.Federation.Code;

/// <summary>One file of a <see cref="CodeArchive"/>.</summary>
/// <param name="Name">The path inside the archive, with forward slashes.</param>
internal sealed partial record CodeFile(string Name, ReadOnlyMemory<byte> Content)
{
    public Sha256Digest Digest => Sha256Digest.Of(Content.Span);

    /// <summary>
    /// The unescaped text; null for a binary file, and for source that Python would decode differently from a reader.
    /// </summary>
    public string? Text => Utf8.IsValid(Content.Span) && !Content.Span.Contains((byte)0)
        && Encoding.UTF8.GetString(Content.Span) is var text && !OtherEncoding().IsMatch(text) ? text : null;

    /// <summary>Returns why a path is unsafe or means different things on different systems, or null.</summary>
    public static string? FlawOfName(string name) => name.Split('/') switch
    {
        var parts when parts.Any(part => part is "" or "." or "..") => "is not a plain path inside the code's folder",
        // Python would run a cached module instead of the source that was reviewed.
        var parts when parts.Contains("__pycache__", StringComparer.OrdinalIgnoreCase) => "is in Python's cache",
        var parts when parts.Any(Unportable().IsMatch) => "has a name that not every system can store or show",
        _ => null,
    };

    [GeneratedRegex("""[\p{C}\p{Zl}\p{Zp}\uFFFD\\:]|[. ]$|^(con|prn|nul|com\d|lpt\d)(\.|$)""", RegexOptions.IgnoreCase)]
    private static partial Regex Unportable();

    // See PEP 263.
    [GeneratedRegex(@"\A\uFEFF?([^\r\n]*(\r\n?|\n))?[ \t\f]*#[^\r\n]*?coding[:=][ \t]*(?!(?i:utf[-_]?8|ascii|latin-?1)\b)[-\w.]")]
    private static partial Regex OtherEncoding();
}
