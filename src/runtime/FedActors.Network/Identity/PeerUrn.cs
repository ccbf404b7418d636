using System.Text.RegularExpressions;

namespace FedActors.Network.Identity;

/// <summary>The URI in a certificate that identifies its holder: <c>urn:fedactors:FEDERATION:ROLE:NAME[:NUMBER]</c>.</summary>
internal static partial class PeerUrn
{
    /// <summary>The naming rule for federations, projects, people and seed nodes, as worded in error messages.</summary>
    public const string NameRule = "1 to 63 characters from a-z, 0-9 and the hyphen, not starting or ending with a hyphen";

    /// <summary>The maximum name length, in bytes of UTF-8. A name must also be a valid common name.</summary>
    public const int NameLengthMax = 63;

    public static bool IsName(string text) => text.Length <= NameLengthMax && NamePattern().IsMatch(text);

    public static string Of(string federation, PeerRole role, string name, ClientId? client) =>
        $"urn:fedactors:{federation}:{Word(role)}:{Uri.EscapeDataString(name)}"
        + (client is { } number ? $":{number.Value}" : "");

    public static string OfAuthority(string federation) => $"urn:fedactors:{federation}:authority";

    /// <summary>The role as it is written in certificates and on command lines.</summary>
    public static string Word(PeerRole role) => role.ToString().ToLowerInvariant();

    public static bool IsPerson(PeerRole role) => role is not (PeerRole.Node or PeerRole.Seed);

    /// <summary>Strictly parses a certificate holder's URN. Returns null if it is invalid.</summary>
    public static (string Federation, PeerRole Role, string Name, ClientId? Client)? Parse(string uri)
    {
        Match match = HolderPattern().Match(uri);
        if (!match.Success || !Enum.TryParse(match.Groups["role"].Value, ignoreCase: true, out PeerRole role))
        {
            return null;
        }

        (string federation, string escaped) = (match.Groups["federation"].Value, match.Groups["name"].Value);
        (string name, string number) = (Uri.UnescapeDataString(escaped), match.Groups["number"].Value);
        bool isName = SiteNames.IsName(name, role) && Uri.EscapeDataString(name) == escaped;
        if (federation.Length > NameLengthMax || !isName || role == PeerRole.Node != number.Length > 0)
        {
            return null;
        }

        if (number.Length == 0)
        {
            return (federation, role, name, null);
        }

        return int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int value) ? (federation, role, name, new ClientId(value)) : null;
    }

    /// <summary>
    /// Strictly parses a certificate authority's URN and returns the federation's name, or null if the URN is invalid.
    /// </summary>
    public static string? Authority(string uri) =>
        AuthorityPattern().Match(uri) is { Success: true } match && match.Groups["federation"].Value is { Length: <= NameLengthMax } federation ? federation : null;

    // Use \z instead of $, which would also match before a trailing line feed.
    [GeneratedRegex(@"\A[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\z")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"\Aurn:fedactors:(?<federation>[a-z0-9](?:[a-z0-9-]*[a-z0-9])?):(?<role>node|seed|operator|researcher|auditor):(?<name>[a-z0-9%A-F-]+)(?::(?<number>0|[1-9][0-9]{0,9}))?\z")]
    private static partial Regex HolderPattern();

    [GeneratedRegex(@"\Aurn:fedactors:(?<federation>[a-z0-9](?:[a-z0-9-]*[a-z0-9])?):authority\z")]
    private static partial Regex AuthorityPattern();
}
