using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace FedActors.Network.Client;

/// <summary>Turns failures of connections to a seed node into actionable messages.</summary>
internal static class DialFailure
{
    /// <summary>Whether the exception is a connection or peer failure, as opposed to a bug.</summary>
    public static bool IsExpected(Exception error) =>
        error is HttpRequestException or IOException or SocketException or AuthenticationException or OperationCanceledException
            or System.Net.WebSockets.WebSocketException or ProblemException or Wire.WireException or Core.MalformedInputException
            or ObjectDisposedException;

    /// <summary>Returns a human-readable explanation of a failure.</summary>
    public static string Explain(Exception error, Uri seed, Uri? proxy, X509Certificate2 own, DateTimeOffset now)
    {
        string at = $"{seed.Host}:{seed.Port}";
        return proxy is null ? Explain(error, at, own, now)
            : OfProxy(error, proxy.GetLeftPart(UriPartial.Authority), at)
                ?? $"{Explain(error, at, own, now)} The connection uses the proxy {proxy.GetLeftPart(UriPartial.Authority)}.";
    }

    private static string Explain(Exception error, string at, X509Certificate2 own, DateTimeOffset now)
    {
        if (Find<SocketException>(error) is { } socket && Find<AuthenticationException>(error) is null)
        {
            return socket.SocketErrorCode switch
            {
                SocketError.ConnectionRefused => $"nothing is listening at {at}: the seed node is not running there, or it uses "
                    + "another port.",
                SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain =>
                    $"the host name '{at[..at.LastIndexOf(':')]}' cannot be resolved; check the list of seed nodes and the DNS "
                    + "settings.",
                SocketError.OperationAborted => Late(at),
                SocketError.TimedOut => $"{at} is not responding; check that firewalls allow connections from this machine.",
                SocketError.NetworkUnreachable or SocketError.HostUnreachable => $"there is no route from this machine to {at}: "
                    + $"{socket.Message}.",
                _ => WasRefusedInTls(error) ? Distrusted(at, own, now) : $"the connection to {at} broke: {socket.Message}.",
            };
        }

        return error switch
        {
            ProblemException problem => $"{at} returned the error {problem.Problem.Reason}: {problem.Problem.Detail}",
            OperationCanceledException => Late(at),
            Core.MalformedInputException or Wire.WireException => $"{at} sent an invalid response: {error.Message}",
            _ when WasRefusedInTls(error) => Distrusted(at, own, now),
            _ when Find<AuthenticationException>(error) is { } tls => $"{at} is not trusted as a seed node: {tls.Message}",
            _ => $"the connection to {at} broke: {Innermost(error).Message.TrimEnd('.')}.",
        };
    }

    /// <summary>Explains a failure caused by the proxy itself. Returns null if the tunnel was established.</summary>
    private static string? OfProxy(Exception error, string proxy, string at)
    {
        if (error is HttpRequestException { HttpRequestError: HttpRequestError.ProxyTunnelError } refused)
        {
            return refused.StatusCode switch
            {
                // Some proxies answer a wrong password with 401.
                HttpStatusCode.ProxyAuthenticationRequired or HttpStatusCode.Unauthorized =>
                    $"the proxy {proxy} requires a valid user name and password ({(int)refused.StatusCode}): put them in its "
                    + "address, as in http://USER:PASSWORD@HOST:PORT.",
                HttpStatusCode.Forbidden => $"the proxy {proxy} denies access to {at} (403): its administrator must allow "
                    + "CONNECT to this host and port.",
                _ => $"the proxy {proxy} could not connect to {at}: it returned status {(int?)refused.StatusCode}.",
            };
        }

        // This machine connects only to the proxy, so these socket errors refer to the proxy and not to the seed node.
        return Find<SocketException>(error) is { SocketErrorCode: SocketError.ConnectionRefused or SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain
                or SocketError.TimedOut or SocketError.NetworkUnreachable or SocketError.HostUnreachable } socket
            ? $"the proxy {proxy} is unreachable: {socket.Message}. The proxy's address comes from the setting 'proxy' or, if "
                + "that is not set, from HTTPS_PROXY."
            : null;
    }

    /// <summary>
    /// In TLS 1.3 the client finishes the handshake before the server checks its certificate, so a refusal appears as a closed
    /// connection.
    /// </summary>
    private static bool WasRefusedInTls(Exception error) =>
        Find<HttpIOException>(error) is { HttpRequestError: HttpRequestError.ResponseEnded }
        || (error is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError or HttpRequestError.ResponseEnded }
            && Find<AuthenticationException>(error) is not { InnerException: null });

    private static string Late(string at) => $"{at} did not answer in time.";

    private static string Distrusted(string at, X509Certificate2 own, DateTimeOffset now) =>
        $"{at} closed the connection during the TLS handshake. Either it does not trust this certificate ({own.Subject}, issued "
        + $"by {own.Issuer}, valid {own.NotBefore.ToUniversalTime():u} to {own.NotAfter.ToUniversalTime():u}; this machine's "
        + $"clock says {now.UtcDateTime:u}), it is not a seed node, or it has just crashed. If this persists, check that this "
        + "kit and the seed node's kit come from the same certificate authority.";

    private static T? Find<T>(Exception? error)
        where T : Exception
    {
        for (; error is not null; error = error.InnerException)
        {
            if (error is T found)
            {
                return found;
            }
        }

        return null;
    }

    private static Exception Innermost(Exception error) => error.InnerException is { } inner ? Innermost(inner) : error;
}
