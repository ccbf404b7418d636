using System.Security;
using System.Xml;

namespace FedActors.Core;

/// <summary>Texts of others, such as names and reasons, as messages, tables and pages show them.</summary>
internal static class ShownText
{
    /// <summary>The text, or its beginning where it is longer: no letter, emoji or surrogate pair is cut in two.</summary>
    /// <param name="ending">What follows where something is left out.</param>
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

        // A single letter can be as long as its writer likes: marks pile up without end.
        end = end > 0 ? end : char.IsHighSurrogate(text[lengthMax - 1]) ? lengthMax - 1 : lengthMax;
        return text[..end] + ending;
    }

    /// <summary>One line that cannot steer a terminal: shortened, and with that sign in the place of each control character.</summary>
    public static string OneLine(string text, int lengthMax, char instead) =>
        string.Concat(Shorten(text, lengthMax, " ...").Select(c => char.IsControl(c) || c is '\u2028' or '\u2029' ? instead : c));

    /// <summary>
    /// A message about a file. Control characters in its name are shown as escapes: mostly they are what a configuration's quotes have made of
    /// a path such as data\new.csv.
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
        return $"{visible}: {message.Replace(source, visible, StringComparison.Ordinal)} The name has control characters; "
            + "if backslashes in a configuration have become them, write the path with / instead.";
    }

    /// <summary>The text for HTML and XML: their marks escaped, and a question mark for what they have no place for, such as control characters.</summary>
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
