using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;

namespace FedActors.Network.Server;

/// <summary>
/// Hands tunnels to Kestrel as the connections of one more endpoint, so that they get the same TLS, limits and routes as TCP
/// connections. A tunnel has no socket behind it, and therefore cannot lead anywhere else.
/// </summary>
internal sealed class TunnelListener : IConnectionListenerFactory, IConnectionListenerFactorySelector, IConnectionListener
{
    private readonly Channel<ConnectionContext> _opened = Channel.CreateUnbounded<ConnectionContext>();

    public EndPoint EndPoint { get; } = new UriEndPoint(new Uri("tunnel:ingress"));

    /// <summary>Returns false if the server is stopping.</summary>
    public bool Offer(ConnectionContext tunnel) => _opened.Writer.TryWrite(tunnel);

    public bool CanBind(EndPoint endpoint) => ReferenceEquals(endpoint, EndPoint);

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(this);

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default) =>
        await _opened.Reader.WaitToReadAsync(cancellationToken) ? await _opened.Reader.ReadAsync(cancellationToken) : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

    public ValueTask DisposeAsync()
    {
        _opened.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }
}
