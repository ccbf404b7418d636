using System.Net.WebSockets;

namespace FedActors.Network.Channels;

/// <summary>
/// Receives a session's frames at either end: decodes text and binary messages, and passes cluster frames to their channel. An
/// idle session holds no buffer. Calls must not overlap.
/// </summary>
/// <param name="from">The side that sends the frames.</param>
/// <param name="emptyMax">The maximum number of empty fragments in a message.</param>
internal sealed class FrameReceiver(WebSocket socket, WireSide from, int emptyMax, TimeProvider time)
{
    private const int UsualBytes = 1 << 14, LargeBytes = 1 << 17;

    private readonly RoundFrames _rounds = new();
    private readonly byte[] _first = new byte[1];
    private byte[] _buffer = [];

    /// <summary>When the last frame began to arrive.</summary>
    public DateTimeOffset HeardAt { get; private set; } = time.GetUtcNow();

    /// <summary>Returns the next message, or null if the peer has closed. Its body is valid until the next call.</summary>
    /// <param name="isWelcomed">Whether this is a session after its handshake. Only that has <see cref="RoundFrames"/>.</param>
    /// <param name="answerBytesMax">See <see cref="WelcomeTerms.AnswerBytesMax"/>.</param>
    /// <exception cref="WireException">The frame is not a valid message.</exception>
    public async ValueTask<WireMessage?> NextAsync(
        ConnectionChannel? channel, bool isWelcomed, int answerBytesMax, CancellationToken cancellation)
    {
        Replace([]);
        for (int count = 0, empty = 0; ;)
        {
            ValueWebSocketReceiveResult part =
                await socket.ReceiveAsync(count == 0 ? _first : _buffer.AsMemory(count), cancellation);
            if (part.MessageType == WebSocketMessageType.Close)
            {
                return null;
            }

            HeardAt = count == 0 ? time.GetUtcNow() : HeardAt;
            (count, empty) = (count + part.Count, part.Count == 0 ? empty + 1 : empty);
            bool isBinary = part.MessageType == WebSocketMessageType.Binary;
            if (isBinary && (count == 0 ? part.EndOfMessage : !isWelcomed || !RoundFrames.Begins(_first)))
            {
                await (channel ?? throw new WireException(Reasons.UnknownType, "received a binary frame; messages must be JSON "
                    + "in text frames.")).ReceiveAsync(socket, cancellation, part.EndOfMessage, _first.AsMemory(0, count));
                (count, empty) = (0, 0);
                continue;
            }

            if ((count == 0 && part.EndOfMessage) || empty > emptyMax)
            {
                throw new WireException(Reasons.Malformed, "the message is empty or has too many empty fragments.");
            }

            MakeRoom(count, WireLimits.MessageBytesMax + (isBinary ? Math.Max(answerBytesMax, 2 * EnclosedBody.BytesMax) : 0));
            if (part.EndOfMessage)
            {
                return isBinary ? _rounds.Read(_buffer.AsMemory(0, count), from) : WireCodec.Read(_buffer.AsSpan(0, count), from);
            }
        }
    }

    private void MakeRoom(int count, int bytesMax)
    {
        if (count > bytesMax)
        {
            throw new WireException(Reasons.TooLarge, $"the message is longer than {bytesMax} bytes.");
        }

        if (count > 0 && count >= _buffer.Length)
        {
            byte[] longer = ArrayPool<byte>.Shared.Rent(_buffer is [] ? UsualBytes : Math.Max(LargeBytes, 2 * count));
            (_buffer is [] ? _first : _buffer).CopyTo(longer, 0);
            Replace(longer);
        }
    }

    private void Replace(byte[] buffer)
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = buffer;
    }
}
