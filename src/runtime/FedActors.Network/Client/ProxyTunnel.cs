using System.Net;

namespace FedActors.Network.Client;

/// <summary>Opens a tunnel through a proxy. .NET's handler does the talking, with its authentication schemes and SOCKS.</summary>
internal static class ProxyTunnel
{
    /// <param name="connect">Connects to the proxy. It is called again if the proxy closes after asking for a password.</param>
    /// <exception cref="DialException">The proxy is unreachable, or has refused.</exception>
    public static async Task<Stream> OpenAsync(
        Uri proxy, ICredentials? credentials, Uri seed, Func<Task<Stream>> connect, CancellationToken cancellation)
    {
        var login = new ProxyLogin(credentials);
        while (true)
        {
            (Stream? tunnel, Exception? error) = await AskAsync(proxy, login, seed, connect, cancellation);
            if (tunnel is not null)
            {
                return tunnel;
            }

            if (DialFailure.Find<DialException>(error) is { } unreachable)
            {
                throw unreachable;
            }

            // A scheme that this machine cannot use fails without a status.
            HttpStatusCode? status = (error as HttpRequestException)?.StatusCode;
            if (status is null or HttpStatusCode.ProxyAuthenticationRequired && login.TryNextScheme())
            {
                continue;
            }

            string cause = DialFaults.Plain($"{error?.GetBaseException().Message}");
            throw new DialException(status is { } refusal
                ? DialFaults.ProxyRefused(proxy, seed, (int)refusal)
                : DialFaults.ProxyUnusable(proxy, $"opened no tunnel ({cause})"));
        }
    }

    private static async Task<(Stream? Tunnel, Exception? Error)> AskAsync(
        Uri proxy, ICredentials credentials, Uri seed, Func<Task<Stream>> connect, CancellationToken cancellation)
    {
        Stream? toProxy = null, tunnel = null;
        using var opened = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            Proxy = new WebProxy(proxy) { Credentials = credentials },
            SslOptions = { CertificateChainPolicy = proxy.Scheme == Uri.UriSchemeHttps ? WebRoots.Policy() : null },
            ConnectCallback = async (_, _) => toProxy = await connect(),
            ActivityHeadersPropagator = null,

            // The handler has no method that returns a tunnel, so take it before the request below would be written.
            PlaintextStreamFilter = async (made, _) =>
            {
                if (made.InitialRequestMessage.Method == HttpMethod.Connect)
                {
                    return made.PlaintextStream;
                }

                tunnel = made.PlaintextStream;
                await opened.CancelAsync();
                return Stream.Null;
            },
        });
        using var request = new HttpRequestMessage(HttpMethod.Get, $"ws://{DialFaults.Place(seed)}");
        async Task SendAsync() => await http.SendAsync(request, opened.Token);
        Task sending = SendAsync();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (tunnel is not null)
        {
            return (tunnel, null);
        }

        toProxy?.Dispose();
        cancellation.ThrowIfCancellationRequested();
        return (null, sending.Exception?.InnerException);
    }
}
