using System.Text.RegularExpressions;

namespace FedActors.Hocon.Syntax;

/// <summary>Keeps passwords out of the messages that quote settings and arguments.</summary>
internal static partial class Passwords
{
    /// <summary>Whether the text has something like USER:PASSWORD@HOST, or Password=... of a connection string.</summary>
    public static bool MayBeIn(string text) => Beginning().IsMatch(text);

    /// <summary>Cuts the text off where a password may begin. Only the user knows where a malformed one ends.</summary>
    public static string Hide(string text) =>
        Beginning().Match(text) is { Success: true } found ? $"{text[..(found.Index + found.Groups["before"].Length)]}***" : text;

    /// <summary>Like <see cref="Hide"/>, for <c>path=value</c>.</summary>
    public static string HideInAssignment(string assignment)
    {
        // These values can have their password anywhere, if they are refused.
        string path = assignment.Split('=')[0].TrimEnd();
        bool isSecret = path.Contains("proxy", StringComparison.Ordinal) || path.EndsWith("connection", StringComparison.Ordinal);
        return isSecret ? $"{Hide(path)}=***" : Hide(assignment);
    }

    [GeneratedRegex(@"(?<before>://[^:/\s]*:).*@|(?<before>\w:)[^\s""/].*@|(?<before>(password|passwd|pwd|psw)\s*=)",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex Beginning();
}
