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

    private readonly Uri _address;
    private readonly IReadOnlyList<string>? _except;

    private SeedProxy(Uri address, IReadOnlyList<string>? except)
    {
        (_address, _except) = (new UriBuilder(address) { UserName = "", Password = "" }.Uri, except);
        string[] names = address.UserInfo.Split(':', 2);
        Credentials = names[0].Length > 0 ? new NetworkCredential(Uri.UnescapeDataString(names[0]), Uri.UnescapeDataString(names.Length > 1 ? names[1] : "")) : null;
    }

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
        if (setting != Environment)
        {
            return setting == None ? null : new SeedProxy(new Uri(setting), null);
        }

        string? written = Either("https_proxy") ?? Either("all_proxy");
        return Parse(written) is { } address ? new SeedProxy(address, (Either("no_proxy") ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)) : null;

        string? Either(string name) => variable(name) is { Length: > 0 } small ? small : variable(name.ToUpperInvariant()) is { Length: > 0 } large ? large : null;
    }

    /// <summary>
    /// Parses a proxy address from the environment, or returns null if it is invalid. The scheme is optional, and the port
    /// defaults to 1080.
    /// </summary>
    public static Uri? Parse(string? written)
    {
        if (!Uri.TryCreate(written?.Contains("://", StringComparison.Ordinal) == false ? $"http://{written}" : written, UriKind.Absolute, out Uri? address)
            || address.Host.Length == 0 || address.PathAndQuery != "/")
        {
            return null;
        }

        bool hasPort = !address.IsDefaultPort || written!.TrimEnd('/').EndsWith($":{address.Port}", StringComparison.Ordinal);
        return hasPort || address.Scheme != Uri.UriSchemeHttp ? address : new UriBuilder(address) { Port = PortDefault }.Uri;
    }

    /// <summary>
    /// Returns the proxy's address without credentials, or null if the connection to the seed node bypasses the proxy.
    /// </summary>
    public Uri? GetProxy(Uri destination) => IsBypassed(destination) ? null : _address;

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
