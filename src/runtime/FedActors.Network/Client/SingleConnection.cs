using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.WebSockets;

namespace FedActors.Network.Client;

/// <summary>
/// Sends one request over an established TLS connection, and keeps what <see cref="ClientWebSocket"/> discards.
/// </summary>
internal sealed class SingleConnection : DelegatingHandler
{
    private SslStream? _unused;

    public SingleConnection(SslStream connection)
    {
        _unused = connection;
        InnerHandler = new SocketsHttpHandler
        {
            ConnectCallback = (_, _) => new(Interlocked.Exchange(ref _unused, null)
                ?? throw new HttpIOException(HttpRequestError.ResponseEnded, "it was closed without an answer")),
            UseProxy = false, UseCookies = false, AllowAutoRedirect = false, ActivityHeadersPropagator = null,
        };
    }

    public HttpResponseHeaders? Headers { get; private set; }

    /// <exception cref="ProblemException">The answer was not an upgrade.</exception>
    public async Task<WebSocket> UpgradeAsync(Uri address, string subProtocol, CancellationToken cancellation)
    {
        var socket = new ClientWebSocket { Options = { KeepAliveInterval = TimeSpan.Zero } };
        socket.Options.AddSubProtocol(subProtocol);

        // Web application firewalls commonly refuse requests without this header.
        socket.Options.SetRequestHeader("User-Agent", "fedactors");
        try
        {
            await socket.ConnectAsync(new Uri($"wss://{address.Authority}{address.PathAndQuery}"),
                new HttpMessageInvoker(this, disposeHandler: false), cancellation);
            return socket;
        }
        catch (WebSocketException error) when (error.InnerException is ProblemException or HttpRequestException)
        {
            throw error.InnerException;
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
        Headers = response.Headers;
        if (response.StatusCode == (request.Headers.Upgrade.Count > 0 ? HttpStatusCode.SwitchingProtocols : HttpStatusCode.OK))
        {
            return response;
        }

        using (response)
        {
            throw await ProblemException.ReadAsync(response, cancellationToken);
        }
    }
}
