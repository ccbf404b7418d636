using System.IO.Pipelines;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace FedActors.Network.Server;

/// <summary>The seed node's end of a tunnel: a connection whose bytes are the binary messages of a WebSocket.</summary>
internal sealed class TunnelConnection : DefaultConnectionContext, IDuplexPipe, IMemoryPoolFeature
{
    /// <summary>The first byte of a TLS handshake (RFC 8446, section 5.1).</summary>
    public const byte Handshake = 22;

    private const int FrameBytes = 1 << 16, ReadBytesMin = 1 << 12;

    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(1);

    // The reader of what arrives runs inline, as on the server's sockets. The sender does not, so that records share frames.
    private readonly Pipe _in = NewPipe(PipeScheduler.Inline), _out = NewPipe(PipeScheduler.ThreadPool);
    private readonly CancellationTokenSource _closed = new();
    private readonly WebSocket _socket;

    public TunnelConnection(WebSocket socket, MemoryPool<byte> memory)
    {
        (_socket, MemoryPool, Transport, ConnectionClosed) = (socket, memory, this, _closed.Token);
        Features.Set<IMemoryPoolFeature>(this);
    }

    public PipeReader Input => _in.Reader;

    public PipeWriter Output => _out.Writer;

    public MemoryPool<byte> MemoryPool { get; }

    /// <summary>Carries bytes until either side closes. Returns false if the caller sent something other than TLS.</summary>
    public async Task<bool> RunAsync()
    {
        Task<bool> receiving = ReceiveAsync();
        Task sending = SendAsync();
        await Task.WhenAny(receiving, sending);

        // Cancelling a read resets the connection, which could cut off the last answer. Let the ingress collect it first.
        await Task.WhenAny(receiving, Task.Delay(Linger, _closed.Token));
        await _closed.CancelAsync();
        await Task.WhenAll(receiving, sending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !receiving.IsCompletedSuccessfully || await receiving;
    }

    public override void Abort(ConnectionAbortedException abortReason) => _ = _closed.CancelAsync();

    public override async ValueTask DisposeAsync()
    {
        await Input.CompleteAsync();
        await Output.CompleteAsync();
        await base.DisposeAsync();
    }

    private static Pipe NewPipe(PipeScheduler reader) => new(new PipeOptions(readerScheduler: reader,
        pauseWriterThreshold: 4 * FrameBytes, resumeWriterThreshold: 2 * FrameBytes, minimumSegmentSize: FrameBytes,
        useSynchronizationContext: false));

    private async Task<bool> ReceiveAsync()
    {
        try
        {
            for (bool isFirst = true; ;)
            {
                // An empty read waits for a frame, so that an idle tunnel holds no buffer.
                ValueWebSocketReceiveResult next = await _socket.ReceiveAsync(Memory<byte>.Empty, _closed.Token);
                if (next.MessageType != WebSocketMessageType.Binary)
                {
                    return next.MessageType == WebSocketMessageType.Close;
                }

                Memory<byte> space = _in.Writer.GetMemory(ReadBytesMin);
                int count = next.EndOfMessage ? 0 : (await _socket.ReceiveAsync(space, _closed.Token)).Count;
                if (isFirst && (count == 0 || space.Span[0] != Handshake))
                {
                    return false;
                }

                isFirst = false;
                _in.Writer.Advance(count);
                await _in.Writer.FlushAsync(_closed.Token);
            }
        }
        finally
        {
            await _in.Writer.CompleteAsync();
        }
    }

    private async Task SendAsync()
    {
        try
        {
            for (ReadResult ready = default; !ready.IsCompleted; _out.Reader.AdvanceTo(ready.Buffer.End))
            {
                ready = await _out.Reader.ReadAsync(_closed.Token);
                foreach (ReadOnlyMemory<byte> part in ready.Buffer)
                {
                    await _socket.SendAsync(part, WebSocketMessageType.Binary, endOfMessage: true, _closed.Token);
                }
            }

            await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, _closed.Token);
        }
        finally
        {
            await _out.Reader.CompleteAsync();
        }
    }
}
