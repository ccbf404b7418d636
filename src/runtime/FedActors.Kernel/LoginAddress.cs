using System.Text.RegularExpressions;

namespace FedActors.Core;

/// <summary>
/// Addresses of the form <c>SCHEME://USER:PASSWORD@HOST</c>. People write characters in a password that a URI must not have
/// there, and a URI parser would take the rest of such a password for a port, a path or a query.
/// </summary>
internal static partial class LoginAddress
{
    /// <summary>Takes out USER:PASSWORD, which reaches to the last @. The login is empty if there is none.</summary>
    public static (string Address, string Login) Split(string written)
    {
        int start = Scheme().Match(written).Length, at = written.LastIndexOf('@');
        return at < 0 ? (written, "") : (written[..start] + written[(at + 1)..], written[start..at]);
    }

    /// <summary>Like <see cref="Split"/>, for libpq's addresses, whose settings may have an @, as in ?user=anna@ward.</summary>
    public static (string Address, string Login) SplitDatabase(string written)
    {
        int end = DatabaseSetting().Match(written) is { Success: true } setting ? setting.Index : written.Length;
        (string address, string login) = Split(written[..end]);
        return (address + written[end..], login);
    }

    /// <summary>Returns an address as a message may quote it.</summary>
    public static string Quote(string written) =>
        Split(written) is (var address, [_, ..]) ? address.Insert(Scheme().Match(written).Length, "***@") : written;

    /// <summary>Removes the login from each address in a library's message.</summary>
    public static string HideIn(string message) => LoginInText().Replace(message, "");

    /// <summary>Parses an http or https address, whose path may have an @ too.</summary>
    /// <returns>Null if it is none, or if its path may be the rest of a password.</returns>
    public static Uri? ParseWeb(string written)
    {
        if (!Uri.TryCreate(written, UriKind.Absolute, out Uri? address) || address.Scheme is not ("http" or "https"))
        {
            return null;
        }

        string login = Split(written).Login;
        return login.Contains(':') && login.AsSpan().ContainsAny(@"/\?#") ? null : address;
    }

    [GeneratedRegex(@"^\s*[A-Za-z][A-Za-z0-9+.-]*://")]
    private static partial Regex Scheme();

    [GeneratedRegex(@"[?&](user|username|dbname|host|application_name|ssl[a-z]+|password)=", RegexOptions.IgnoreCase)]
    private static partial Regex DatabaseSetting();

    [GeneratedRegex(@"(?<=://)\S*@")]
    private static partial Regex LoginInText();
}
