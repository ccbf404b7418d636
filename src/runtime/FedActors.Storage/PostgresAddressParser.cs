using System.Net;

namespace FedActors.Storage;

/// <summary>Reads the subset of libpq's connection URIs that a store needs, including their lists of hosts.</summary>
/// <param name="source">The origin of the text, as shown in error messages.</param>
internal sealed class PostgresAddressParser(string text, string source)
{
    private const string Form = "Write postgres://user@host:port/database?schema=name, with commas between several hosts.";
    private const string SchemaDefault = "fedactors";
    private const int PortDefault = 5432;

    // By default, connections to other machines are encrypted and verify the server's identity.
    private const string TlsAway = "verify-full", TlsHere = "prefer";

    public StoreAddress.Postgres Parse()
    {
        (string address, string written) = LoginAddress.SplitDatabase(text);
        string[] login = [.. written.Split(':', 2).Select(Uri.UnescapeDataString)];
        (string location, string query) = Split(Split(address, "://").After, "?");
        (string servers, string path) = Split(location, "/");
        Dictionary<string, string> settings = ParseSettings(query, mayQuote: login is [[_, ..]]);
        string user = settings.GetValueOrDefault("user", login[0]);
        string database = settings.GetValueOrDefault("dbname", Uri.UnescapeDataString(path.Trim('/')));
        if (database.Length == 0 || database.Contains('/') || user.Length == 0)
        {
            throw Refuse($"must specify a user and one database. {Form}");
        }

        return new StoreAddress.Postgres(
            ParseServers(servers, settings), database, user, login.ElementAtOrDefault(1),
            settings.GetValueOrDefault("schema", SchemaDefault))
        {
            NeedsPrimary = settings.GetValueOrDefault("target_session_attrs", "any") != "any",
        };
    }

    /// <summary>As in libpq, settings replace the hosts or ports before them, and a single port applies to all hosts.</summary>
    private StoreAddress.Server[] ParseServers(string written, Dictionary<string, string> settings)
    {
        (string Host, string Port)[] entries = [.. written.Split(',').Select(SplitPort)];
        string[] hosts = settings.GetValueOrDefault("host")?.Split(',') ?? [.. entries.Select(entry => entry.Host)];
        string[] ports = settings.GetValueOrDefault("port")?.Split(',') ?? [.. entries.Select(entry => entry.Port)];
        if (ports.Length != 1 && ports.Length != hosts.Length)
        {
            throw Refuse($"has {ports.Length} ports; expected one port, or one for each host.");
        }

        string? tls = settings.GetValueOrDefault("sslmode");
        return [.. hosts.Select(ParseHost).Select((host, index) => new StoreAddress.Server(
            host, ParsePort(ports[index % ports.Length]), tls ?? (IsHere(host) ? TlsHere : TlsAway)))];
    }

    private static (string Host, string Port) SplitPort(string entry)
    {
        // The colons within brackets belong to an IPv6 address.
        int colon = entry.IndexOf(':', entry.IndexOf(']') + 1);
        return colon < 0 ? (Uri.UnescapeDataString(entry), "") : (Uri.UnescapeDataString(entry[..colon]), entry[(colon + 1)..]);
    }

    private string ParseHost(string host)
    {
        // The host of a Unix socket is a directory.
        if (host.StartsWith('/'))
        {
            return host;
        }

        host = host.Trim('[', ']');
        return Uri.CheckHostName(host) switch
        {
            UriHostNameType.Unknown => throw Refuse($"cannot be read. {Form}"),
            UriHostNameType.IPv6 => host,
            _ => new UriBuilder(Uri.UriSchemeHttps, host).Uri.IdnHost,
        };
    }

    private int ParsePort(string port)
    {
        if (port.Length == 0)
        {
            return PortDefault;
        }

        return ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) && number > 0
            ? number : throw Refuse($"cannot be read. {Form}");
    }

    /// <param name="mayQuote">False if the query could be the rest of a password.</param>
    private Dictionary<string, string> ParseSettings(string query, bool mayQuote)
    {
        var settings = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (string setting in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] pair = [.. setting.Split('=', 2).Select(Uri.UnescapeDataString)];
            settings[pair[0]] = pair switch
            {
                ["schema", var name] when IsSchemaName(name) => name,
                ["schema", _] => throw Refuse("has a schema that is not a valid schema name. Use 1 to 63 characters of a-z, 0-9 "
                    + "and _, not starting with a digit or pg_."),
                ["sslmode", "disable" or "allow" or "prefer" or "require" or "verify-ca" or "verify-full"] => pair[1],
                ["target_session_attrs", "any" or "read-write" or "primary"] => pair[1],
                ["host" or "port" or "user" or "dbname", var value] => value,
                _ => throw Refuse((mayQuote ? $"has the setting \"{pair[0]}\"" : "has an unsupported setting")
                    + "; the supported settings are schema=NAME and "
                    + "sslmode=disable|allow|prefer|require|verify-ca|verify-full, and libpq's host, port, user, dbname and "
                    + "target_session_attrs=any|read-write|primary."),
            };
        }

        return settings;
    }

    /// <summary>Does not quote the address, because a malformed one can have its password anywhere.</summary>
    private MalformedInputException Refuse(string why) => new(source, $"the address {why}");

    private static (string Before, string After) Split(string whole, string separator) =>
        whole.Split(separator, 2) is [var before, var after] ? (before, after) : (whole, "");

    private static bool IsHere(string host) =>
        host.StartsWith('/') || host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address));

    private static bool IsSchemaName(string name) =>
        name.Length is >= 1 and <= 63
        && !char.IsAsciiDigit(name[0])
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter == '_')
        && !name.StartsWith("pg_", StringComparison.Ordinal);
}
