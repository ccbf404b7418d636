using System.Net.WebSockets;

namespace FedActors.Network.Channels;

/// <summary>
/// A connection's cluster channel: binary frames that carry cluster messages alongside the session's text frames.
/// </summary>
internal sealed record ConnectionChannel(ChannelQueue Outgoing, IChannelEnd End)
{
    /// <summary>
    /// The channel's name in the session handshake. A peer that does not recognise the name continues without the channel.
    /// </summary>
    public const string Name = "akka-1";

    /// <summary>The maximum frame size in bytes: an Akka.Remote message plus the header.</summary>
    private const int FrameBytesMax = 1 << 17;
    private const int QueueBytesMax = 1 << 22, UsualBytes = 1024, EmptyPartsMax = 16, DroppedBytesMax = 1 << 24;

    public static ConnectionChannel Of(Func<ChannelQueue, IChannelEnd> attach)
    {
        var outgoing = new ChannelQueue(QueueBytesMax);
        return new ConnectionChannel(outgoing, attach(outgoing));
    }

    /// <summary>
    /// Receives a frame, or the rest of one, and delivers it. An oversized frame is discarded without closing the connection.
    /// </summary>
    /// <param name="isWhole">Whether the frame has already been received completely.</param>
    /// <param name="begun">The bytes of the frame that were already received.</param>
    /// <exception cref="WireException">The frame is truncated or does not terminate.</exception>
    public async ValueTask ReceiveAsync(WebSocket socket, CancellationToken cancellation, bool isWhole = false, ReadOnlyMemory<byte> begun = default)
    {
        int count = begun.Length;
        long dropped = 0;
        var frame = new byte[isWhole ? count : Math.Max(UsualBytes, 2 * count)];
        begun.CopyTo(frame);
        for (int empty = 0; !isWhole;)
        {
            if (count == frame.Length && count <= FrameBytesMax)
            {
                Array.Resize(ref frame, 2 * count);
            }
            else if (count == frame.Length)
            {
                (count, dropped) = (0, dropped + count);
            }

            ValueWebSocketReceiveResult part = await socket.ReceiveAsync(frame.AsMemory(count), cancellation);
            (count, isWhole, empty) = (count + part.Count, part.EndOfMessage, part.Count == 0 ? empty + 1 : empty);
            if (dropped > DroppedBytesMax)
            {
                throw new WireException(Reasons.TooLarge, $"a cluster channel frame is still incomplete after {DroppedBytesMax} "
                    + $"bytes; the limit is {FrameBytesMax}.");
            }

            if (part.MessageType != WebSocketMessageType.Binary || empty > EmptyPartsMax)
            {
                throw new WireException(Reasons.Malformed, "a cluster channel frame is truncated or has too many empty "
                    + "fragments.");
            }
        }

        if (dropped + count > FrameBytesMax)
        {
            End.ReceiveTooLong(dropped + count);
        }
        else
        {
            End.Receive(frame.AsMemory(0, count));
        }
    }
}
