using System.Net;

namespace FedActors.Cli.Local;

/// <summary>The seed node's addresses, as <c>init --host</c> and <c>--port</c> describe them.</summary>
/// <param name="Name">The host in the seed node's certificate.</param>
/// <param name="Address">The address that members connect to.</param>
internal sealed record InitHost(string Name, string Address, IPEndPoint Listen)
{
    /// <summary>What the network's administrators must allow.</summary>
    public string Firewall => $"All other machines connect to TCP port {new Uri(Address).Port} of {Name}, and need no open port."
        + (new Uri(Address).IsIngress() ? $" The ingress must pass WebSockets on to port {Listen.Port} of the seed node."
            : new Uri(Address).Port != Listen.Port ? $" Forward it to port {Listen.Port} of the seed node." : "");

    /// <param name="port">The port to listen on; null for the address's port or, behind an ingress, the default one.</param>
    /// <exception cref="UsageException">The text is not an address that other machines can connect to.</exception>
    public static InitHost Parse(string text, int? port)
    {
        string[] parts = text.Split("://", 2);
        bool isBareV6 = !text.Contains('[') && text.Count(':') > 1 && parts.Length == 1;
        string rest = isBareV6 ? $"[{text}]" : parts[^1], authority = rest.Split('/')[0];
        int colon = authority.LastIndexOf(':');
        bool hasPort = colon > authority.LastIndexOf(']');
        string url = parts.Length == 2 ? text : $"https://{rest}{(hasPort ? "" : $":{port ?? LocalFederation.DefaultPort}")}";
        try
        {
            string name = HostName.Require((hasPort ? authority[..colon] : authority).Trim('[', ']'));
            string address = KitSettings.RequireSeed(url);
            var uri = new Uri(address);
            return uri.Port == 0 || name is "0.0.0.0" or "::" || authority.EndsWith(':') ? throw Mistake(text)
                : new InitHost(name, address, new IPEndPoint(
                    InterfaceFor(uri), port ?? (uri.IsIngress() ? LocalFederation.DefaultPort : uri.Port)));
        }
        catch (ArgumentException)
        {
            throw Mistake(text);
        }
    }

    private static IPAddress InterfaceFor(Uri address) =>
        address.IsLoopback ? IPAddress.TryParse(address.Host, out IPAddress? own) ? own : IPAddress.Loopback
        : address.HostNameType == UriHostNameType.IPv6 ? IPAddress.IPv6Any : IPAddress.Any;

    private static UsageException Mistake(string text) => new($"--host is '{text}'; expected the name or address at which "
        + "other machines reach the seed node, such as seed.example.org, seed.example.org:443, 10.0.0.5, [2001:db8::5]:7443, "
        + "or wss://seed.example.org for an HTTPS ingress.");
}
