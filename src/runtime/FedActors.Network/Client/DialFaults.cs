using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>The words for each way in which a connection can fail. Nodes, commands and <c>check</c> share them.</summary>
internal static class DialFaults
{
    public const string MtuAdvice = "Ask the network's administrator whether the path drops large packets (MTU). Allowing ICMP "
        + "\"fragmentation needed\" or clamping the TCP MSS fixes that.";

    public const string ClockAdvice = "Set the clock that is wrong, for example with NTP.";

    public static string Place(Uri seed) => $"{seed.Host}:{seed.Port}";

    public static string IssuerOf(X509Certificate2 certificate) => $"'{Plain(certificate.Issuer)}'";

    public static DialFault NameLate(Uri host) =>
        new(DialStage.Name, $"the look-up of the host name '{host.Host}' has no answer yet",
        "Ask the network's administrator whether this machine's name servers (DNS) work.");

    public static DialFault NameUnknown(Uri host) => new(DialStage.Name, $"the host name '{host.Host}' cannot be resolved",
        "Check its spelling. Ask the network's administrator whether DNS knows it, or whether you need a proxy (HTTPS_PROXY).");

    public static DialFault PortLate(Uri host) => new(DialStage.Port,
        $"no TCP connection to {Place(host)} was made: a firewall drops the packets, or the host is down",
        $"Ask the administrators of both networks to allow TCP from this machine to port {host.Port} of {host.Host}, or for a "
        + "proxy's address (HTTPS_PROXY).");

    public static DialFault Port(Uri host, SocketException error, IPAddress[] addresses)
    {
        bool hasIPv4 = addresses.Any(each => each.AddressFamily == AddressFamily.InterNetwork);
        bool hasIPv6 = addresses.Any(each => each.AddressFamily == AddressFamily.InterNetworkV6);
        string only = hasIPv4 ? "IPv4" : "IPv6";
        return error.SocketErrorCode switch
        {
            SocketError.TimedOut => PortLate(host),
            SocketError.ConnectionRefused =>
                new(DialStage.Port, $"nothing is listening at {Place(host)}, or a firewall rejects it",
                $"Check that the {(host.IsIngress() ? "ingress" : "seed node")} is running and uses this port."
                + (hasIPv6 && !host.IsIngress() && !(hasIPv4 && host.IsLoopback)
                    ? $" For IPv6, it needs --listen [::]:{host.Port}." : "")),
            SocketError.HostUnreachable or SocketError.AccessDenied => PortLate(host) with
            {
                Cause = $"{Place(host)} is unreachable ({error.Message}): the host is down, or a firewall rejects it",
            },
            _ => new(DialStage.Port, $"there is no route from this machine to {Place(host)} ({error.Message})"
                + (hasIPv4 == hasIPv6 ? "" : $", which has only an {only} address"),
                $"Ask the network's administrator for {(hasIPv4 == hasIPv6 ? "a" : $"an {only}")} route, "
                + "or for a proxy's address (HTTPS_PROXY)."
                + (hasIPv6 ? "" : " A site with IPv6 only needs NAT64, or an IPv6 address for the seed node.")),
        };
    }

    /// <remarks>The variable's value is not quoted, because it may hold a password.</remarks>
    public static DialFault ProxyInvalid { get; } = new(DialStage.Proxy,
        "the proxy in HTTPS_PROXY or ALL_PROXY is not a valid address",
        "Write it as http://HOST:PORT or http://USER:PASSWORD@HOST:PORT. To connect without a proxy, remove the variable.");

    public static DialFault ProxyUnusable(Uri proxy, string cause) => new(DialStage.Proxy, $"the proxy {proxy.Text()} {cause}",
        "Ask the network's administrator for the right address. It comes from the setting 'proxy' or from HTTPS_PROXY.");

    public static DialFault ProxyLate(Uri proxy, Uri seed) => new(DialStage.Proxy,
        $"the proxy {proxy.Text()} has not yet connected to {Place(seed)}",
        "Ask its administrator whether it is overloaded, or whether a firewall behind it drops this port.");

    public static DialFault ProxyRefused(Uri proxy, Uri seed, int status) => status switch
    {
        // Some proxies answer a wrong password with 401.
        407 or 401 => new(DialStage.Proxy, $"the proxy {proxy.Text()} requires a valid user name and password ({status})",
            "Put them in its address, as in http://USER:PASSWORD@HOST:PORT."),
        < 500 => new(DialStage.Proxy, $"the proxy {proxy.Text()} denies access to {Place(seed)} ({status})",
            "Ask its administrator to allow CONNECT to this host and port."),
        _ => new(DialStage.Port, $"the proxy {proxy.Text()} could not connect to {Place(seed)} ({status})",
            "Check the address and that the seed node is running. Then ask the proxy's administrator whether it can reach it."),
    };

    public static DialFault HandshakeLate(DialStage stage, Uri seed) => new(stage,
        $"{Place(seed)} accepted the connection, but did not answer in time during the TLS handshake",
        $"Check that the seed node is not overloaded, and that no firewall blocks TLS. {MtuAdvice}");

    public static DialFault HandshakeBroken(DialStage stage, Uri seed, Exception error) => new(stage,
        $"the TLS handshake with {Place(seed)} failed ({Plain(error.GetBaseException().Message)})",
        "Check that this is the seed node's port and not a plain HTTP server's, and that any load balancer reaches the seed "
        + $"node. Then ask the network's administrator whether a firewall or proxy blocks TLS to {seed.Host}.");

    public static DialFault Inspected(Uri seed, X509Certificate2 shown) => new(DialStage.Tls,
        $"{Place(seed)} is not trusted as a seed node: its certificate was issued by {IssuerOf(shown)}, so a device inspects "
        + "TLS, or another server answers",
        $"{Exempt(seed)} If the issuer is that of the federation's HTTPS ingress, ask the operator for its wss:// address.");

    public static DialFault NotTheSeed(Uri seed, X509Certificate2 shown, string flaw) => new(DialStage.Tls,
        $"{Place(seed)} is not trusted as a seed node (issuer {IssuerOf(shown)}): {flaw.TrimEnd('.')}",
        "Ask the operator whether the address and the kit belong together. If the issuer is not the federation, ask the "
        + "network's administrator about TLS inspection.");

    public static DialFault OtherName(DialStage stage, Uri seed, X509Certificate2 shown) => new(stage,
        $"the certificate of the {(stage == DialStage.Tls ? "seed node" : "ingress")} at {Place(seed)} does not name the host "
        + $"'{seed.IdnHost}'; it names {Plain(SeedNames.Of(shown))}",
        $"Use one of these names, or ask the operator to reissue the certificate with '{seed.IdnHost}' among its hosts.");

    /// <summary>Returns null if the certificate is within its validity period.</summary>
    public static DialFault? OutOfDate(Uri seed, X509Certificate2 shown, DateTimeOffset now) =>
        now >= shown.NotBefore && now <= shown.NotAfter ? null : new(DialStage.Clock,
            $"the certificate of {Place(seed)} " + (now > shown.NotAfter ? $"expired at {shown.NotAfter.ToUniversalTime():u}"
                : $"is only valid from {shown.NotBefore.ToUniversalTime():u}")
            + $", and this machine's clock says {now.UtcDateTime:yyyy-MM-dd HH:mm}Z",
            "If this clock is wrong, set it. Otherwise ask the operator to renew that certificate.");

    public static DialFault IngressUntrusted(Uri seed, X509Certificate2 shown) => PeerIdentity.Read(shown) is not null
        ? new(DialStage.Ingress, $"{Place(seed)} shows a seed node's certificate instead of an ingress's",
            $"Without an ingress, use https://{seed.Authority}. An ingress needs a web certificate, never the seed node's key.")
        : new(DialStage.Ingress, $"the certificate of {Place(seed)} was issued by {IssuerOf(shown)}, which this machine does not "
            + "trust: a device inspects TLS, or the ingress has a private authority or an incomplete chain",
            $"{Exempt(seed)} If they accept this issuer instead, add it to the machine's roots or name it in SSL_CERT_FILE.");

    public static DialFault IngressLate(Uri seed) =>
        new(DialStage.Ingress, $"the ingress at {seed.Text()} has not opened the tunnel",
        "Ask the operator whether the ingress reaches the seed node and passes WebSockets on.");

    public static DialFault IngressRefused(Uri seed, X509Certificate2 shown, Problem problem) => new(DialStage.Ingress,
        $"the ingress at {seed.Text()} (issuer {IssuerOf(shown)}) answered {problem.Status} instead of opening the tunnel"
        + (problem.Reason is Reasons.InternalError or Reasons.WrongRole ? "" : $": {Plain(problem.Detail)}"),
        problem.Status == 429 ? "Try again later."
        : problem.Status >= 500 || problem.Reason == Reasons.WrongRole
            ? $"Ask the operator whether the seed node is running behind it, with seed-node.advertise = \"{seed.Text()}\"."
            : "Ask the operator whether it passes WebSocket upgrades on this path to the seed node, without a login. If the "
                + "issuer is a device that inspects TLS, ask the network's administrator instead.");

    private static string Exempt(Uri seed) => $"Ask the network's administrator to exempt {Place(seed)} from TLS inspection.";

    // Text from an unauthenticated peer must not forge log lines or control a terminal.
    public static string Plain(string text) => ShownText.OneLine(text, 300, '?').TrimEnd('.');
}
