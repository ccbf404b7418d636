using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace FedActors.Bench.Cluster;

/// <summary>
/// A loopback proxy that simulates a high-latency link. It delays every byte by a fixed time and does not limit the bytes in
/// flight.
/// </summary>
internal sealed class DelayLine : IAsyncDisposable
{
    private const int PieceBytes = 1 << 16;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly TimeSpan _delay;
    private readonly int _target;
    private readonly Task _accepting;
    private readonly double _bytesPerSecond;
    private long _delivered, _sent;

    /// <summary>Starts the proxy, which accepts any number of connections.</summary>
    /// <param name="delay">The one-way delay, applied in both directions.</param>
    /// <param name="bytesPerSecond">The rate of each connection in each direction.</param>
    public DelayLine(int target, TimeSpan delay, double bytesPerSecond = double.PositiveInfinity)
    {
        (_target, _delay, _bytesPerSecond) = (target, delay, bytesPerSecond);
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync();
    }

    public int Port { get; }

    /// <summary>The bytes that have arrived in either direction.</summary>
    public long Delivered => Interlocked.Read(ref _delivered);

    /// <summary>The bytes that the clients have sent.</summary>
    public long Sent => Interlocked.Read(ref _sent);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Stop();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        var open = new List<Task>();
        try
        {
            while (true)
            {
                open.Add(CarryAsync(await _listener.AcceptSocketAsync(_stopping.Token)));
            }
        }
        catch (Exception error) when (_stopping.IsCancellationRequested && error is OperationCanceledException or SocketException)
        {
            await Task.WhenAll(open);
        }
    }

    private async Task CarryAsync(Socket client)
    {
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        using (client)
        {
            try
            {
                await server.ConnectAsync(IPAddress.Loopback, _target, _stopping.Token);
                await Task.WhenAll(PumpAsync(client, server, isOfClient: true), PumpAsync(server, client, isOfClient: false));
            }
            catch (Exception error) when (error is OperationCanceledException or SocketException)
            {
                // One side disconnected or the proxy was disposed. The other side's socket is closed too.
                return;
            }
        }
    }

    private async Task PumpAsync(Socket from, Socket to, bool isOfClient)
    {
        var onTheWay = Channel.CreateUnbounded<(long Due, byte[] Bytes)>();
        Task arriving = ArriveAsync(onTheWay.Reader, to);
        var buffer = new byte[PieceBytes];
        int count;
        long sentAt = 0;
        while ((count = await from.ReceiveAsync(buffer, _stopping.Token)) > 0)
        {
            Interlocked.Add(ref _sent, isOfClient ? count : 0);
            sentAt = Math.Max(sentAt, Stopwatch.GetTimestamp()) + (long)(count / _bytesPerSecond * Stopwatch.Frequency);
            onTheWay.Writer.TryWrite((sentAt + (long)(_delay.TotalSeconds * Stopwatch.Frequency), buffer[..count]));
        }

        onTheWay.Writer.Complete();
        await arriving;
    }

    private async Task ArriveAsync(ChannelReader<(long Due, byte[] Bytes)> onTheWay, Socket to)
    {
        await foreach ((long due, byte[] bytes) in onTheWay.ReadAllAsync(_stopping.Token))
        {
            TimeSpan left = Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), due);
            if (left > TimeSpan.Zero)
            {
                await Task.Delay(left, _stopping.Token);
            }

            Interlocked.Add(ref _delivered, bytes.Length);
            for (int sent = 0; sent < bytes.Length;)
            {
                sent += await to.SendAsync(bytes.AsMemory(sent), _stopping.Token);
            }
        }

        to.Shutdown(SocketShutdown.Send);
    }
}
