using System.Security;
using System.Xml;

namespace FedActors.Core;

/// <summary>Prepares untrusted text, such as names and reasons, for display in messages, tables and pages.</summary>
internal static class ShownText
{
    /// <summary>Describes a number of consecutive failures, as in "failed once" or "failed 3 times in a row".</summary>
    public static string Failed(int times) => times == 1 ? "failed once" : $"failed {times} times in a row";

    /// <summary>Truncates the text to the maximum length without splitting a character, emoji or surrogate pair.</summary>
    /// <param name="ending">The suffix that is appended if the text was truncated.</param>
    public static string Shorten(string text, int lengthMax, string ending = "...")
    {
        if (text.Length <= lengthMax)
        {
            return text;
        }

        int end = 0;
        for (int next; (next = end + StringInfo.GetNextTextElementLength(text, end)) <= lengthMax;)
        {
            end = next;
        }

        // The first text element may exceed the limit on its own, because it can have any number of combining marks. In that
        // case, cut between code points.
        end = end > 0 ? end : char.IsHighSurrogate(text[lengthMax - 1]) ? lengthMax - 1 : lengthMax;
        return text[..end] + ending;
    }

    /// <summary>
    /// Returns one line that is safe for a terminal: truncated, with each control character replaced by
    /// <paramref name="instead"/>.
    /// </summary>
    public static string OneLine(string text, int lengthMax, char instead) =>
        string.Concat(Shorten(text, lengthMax, " ...").Select(c => char.IsControl(c) || c is '\u2028' or '\u2029' ? instead : c));

    /// <summary>
    /// Prefixes a message with a file name. Control characters in the name are escaped; they usually come from a backslash in a
    /// quoted configuration value, such as data\new.csv.
    /// </summary>
    internal static string WithSource(string source, string message)
    {
        if (!source.Any(char.IsControl))
        {
            return $"{source}: {message}";
        }

        string visible = string.Concat(source.Select(c => c switch
        {
            '\n' => "\\n",
            '\r' => "\\r",
            '\t' => "\\t",
            _ when char.IsControl(c) => $"\\u{(int)c:x4}",
            _ => $"{c}",
        }));
        return $"{visible}: {message.Replace(source, visible, StringComparison.Ordinal)} The name has control characters; if "
            + "they come from backslashes in a configuration file, write the path with / instead.";
    }

    /// <summary>
    /// Escapes text for HTML and XML. Characters that XML does not allow, such as control characters, become question marks.
    /// </summary>
    public static string Escape(string text)
    {
        var plain = new StringBuilder(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            if (i + 1 < text.Length && char.IsSurrogatePair(text[i], text[i + 1]))
            {
                plain.Append(text[i]).Append(text[++i]);
            }
            else
            {
                plain.Append(XmlConvert.IsXmlChar(text[i]) ? text[i] : '?');
            }
        }

        return SecurityElement.Escape(plain.ToString());
    }
}
