using System.Net;

namespace FedActors.Network.Client;

/// <summary>
/// The HTTP proxy for connections to seed nodes. It tunnels them with CONNECT, so it sees the destination but only ciphertext.
/// Mutual TLS remains end to end.
/// </summary>
internal sealed class SeedProxy
{
    /// <summary>The value of the proxy setting that selects the proxy from environment variables.</summary>
    public const string Environment = "environment";

    /// <summary>The value of the proxy setting that disables the proxy, regardless of environment variables.</summary>
    public const string None = "none";
    private const int PortDefault = 1080;

    // Null if the environment variable is not an address.
    private readonly Uri? _address;
    private readonly IReadOnlyList<string>? _except;

    private SeedProxy(Uri? address, string login, IReadOnlyList<string>? except) =>
        (_address, Credentials, _except) = (address, ParseLogin(login), except);

    public ICredentials? Credentials { get; }

    /// <summary>Returns the proxy that the setting specifies, or null for direct connections.</summary>
    /// <param name="setting">
    /// <see cref="Environment"/>, <see cref="None"/>, or the address of a proxy to use for all seed nodes, including local
    /// ones.
    /// </param>
    /// <param name="variable">Reads an environment variable.</param>
    /// <remarks>
    /// The environment variables are interpreted as in curl: https_proxy takes precedence over all_proxy, hosts in no_proxy are
    /// excluded, and each name may be in lower or upper case. Connections to local seed nodes bypass the proxy.
    /// </remarks>
    public static SeedProxy? Of(string setting, Func<string, string?> variable)
    {
        if (setting == None)
        {
            return null;
        }

        if (setting != Environment)
        {
            (string stated, string user) = LoginAddress.Split(setting);
            return new SeedProxy(new Uri(stated), user, except: null);
        }

        if ((Either("https_proxy") ?? Either("all_proxy")) is not { } written)
        {
            return null;
        }

        (string address, string login) = LoginAddress.Split(written.Trim());
        string[] except = (Either("no_proxy") ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries);
        return new SeedProxy(ParseAddress(address), login, except);

        string? Either(string name) => variable(name) is { Length: > 0 } small ? small : variable(name.ToUpperInvariant()) is { Length: > 0 } large ? large : null;
    }

    /// <summary>
    /// Returns the proxy's address without credentials, or null if the connection to the seed node bypasses the proxy or the
    /// address is invalid.
    /// </summary>
    public Uri? GetProxy(Uri destination) => IsBypassed(destination) ? null : _address;

    /// <summary>Whether the connection is meant to use the proxy, but the environment gives no valid address for it.</summary>
    public bool IsInvalidFor(Uri destination) => _address is null && !IsBypassed(destination);

    private static NetworkCredential? ParseLogin(string login)
    {
        string[] parts = [.. login.Split(':', 2).Select(part => Uri.UnescapeDataString(part))];
        string password = parts.ElementAtOrDefault(1) ?? "";
        return parts[0].Split('\\', 2) switch
        {
            [""] => null,
            [[_, ..] domain, var user] => new NetworkCredential(user, password, domain),
            _ => new NetworkCredential(parts[0], password),
        };
    }

    /// <summary>Returns null if the address is invalid. The scheme is optional, and the port defaults to 1080.</summary>
    private static Uri? ParseAddress(string written)
    {
        string whole = written.Contains("://", StringComparison.Ordinal) ? written : $"http://{written}";
        if (!Uri.TryCreate(whole, UriKind.Absolute, out Uri? address) || address.Host.Length == 0 || address.PathAndQuery != "/")
        {
            return null;
        }

        if (address.Scheme is not ("http" or "https" or "socks4" or "socks4a" or "socks5" or "socks5h"))
        {
            return null;
        }

        bool hasPort = !address.IsDefaultPort || written.TrimEnd('/').EndsWith($":{address.Port}", StringComparison.Ordinal);
        return new UriBuilder(address)
        {
            // .NET's SOCKS client always lets the proxy look up the name, which is what the letter h asks for.
            Scheme = address.Scheme == "socks5h" ? "socks5" : address.Scheme,
            Port = hasPort || address.Scheme == Uri.UriSchemeHttps ? address.Port : PortDefault,
        }.Uri;
    }

    private bool IsBypassed(Uri host) => _except is not null && (host.IsLoopback || _except.Any(entry => Covers(entry, host)));

    /// <summary>
    /// Whether a no_proxy entry matches the seed node. An entry is *, a domain with its subdomains, an IP address or a range,
    /// with an optional port.
    /// </summary>
    private static bool Covers(string entry, Uri seed)
    {
        string host = seed.IdnHost;
        if (entry == "*" || (IPNetwork.TryParse(entry, out IPNetwork range) && IPAddress.TryParse(host, out IPAddress? address) && range.Contains(address)))
        {
            return true;
        }

        string port = $":{seed.Port}";
        string name = (entry.EndsWith(port, StringComparison.Ordinal) && entry != host ? entry[..^port.Length] : entry).TrimStart('*').TrimStart('.').Trim('[', ']');
        return name.Length > 0 && (host.Equals(name, StringComparison.OrdinalIgnoreCase) || host.EndsWith($".{name}", StringComparison.OrdinalIgnoreCase));
    }
}
