using System.Net.WebSockets;

namespace FedActors.Network.Client;

/// <summary>
/// The client's end of the tunnel through an ingress. It fails as a TCP connection would, which HTTP relies on.
/// </summary>
internal sealed class TunnelStream(WebSocket socket)
    : ForwardingStream(WebSocketStream.Create(socket, WebSocketMessageType.Binary, closeTimeout: TimeSpan.Zero))
{
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            return await base.ReadAsync(buffer, cancellationToken);
        }
        catch (Exception error) when (IsClosed(error, cancellationToken))
        {
            return 0;
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await base.WriteAsync(buffer, cancellationToken);
        }
        catch (Exception error) when (IsClosed(error, cancellationToken))
        {
            throw new IOException("the ingress closed the tunnel");
        }
    }

    // A closed WebSocketStream reports that it does not support reading or writing.
    private static bool IsClosed(Exception error, CancellationToken cancellation) =>
        error is WebSocketException or OperationCanceledException or ObjectDisposedException or NotSupportedException
        && !cancellation.IsCancellationRequested;
}
