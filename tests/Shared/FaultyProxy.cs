using System.Net;
using System.Net.Sockets;

namespace Shared;

/// <summary>
/// A loopback TCP proxy that injects network faults: it cuts, delays, throttles, blackholes or refuses connections. Settings
/// apply only to later connections, except <see cref="IsSilent"/>, <see cref="IsSilentDown"/>, <see cref="Delay"/>,
/// <see cref="BytesPerSecond"/>, <see cref="PieceMax"/> and <see cref="CutAll"/>.
/// </summary>
internal sealed class FaultyProxy : IAsyncDisposable
{
    private const int BufferBytes = 1 << 14;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly List<Socket> _sockets = [];
    private readonly IPEndPoint _target;
    private readonly Task _accepting;
    private int _cutsLeft;
    private int _accepted;
    private long _bytesUp;
    private bool _isSilent;
    private bool _isSilentDown;
    private bool _isRefusing;

    /// <summary>Starts a proxy for the given loopback port.</summary>
    public FaultyProxy(int targetPort)
    {
        _target = new IPEndPoint(IPAddress.Loopback, targetPort);
        _listener.Start();
        Port = ((IPEndPoint)_listener.LocalEndpoint).Port;
        _accepting = AcceptAsync();
    }

    /// <summary>The port that the proxy listens on.</summary>
    public int Port { get; }

    /// <summary>The number of accepted connections.</summary>
    public int Accepted => Volatile.Read(ref _accepted);

    /// <summary>The number of client bytes after which a connection is reset, or null for no limit.</summary>
    public long? CutUpAfter { get; set; }

    /// <summary>The number of server bytes after which a connection is reset, or null for no limit.</summary>
    public long? CutDownAfter { get; set; }

    /// <summary>
    /// Whether a cut connection is closed normally, even in the middle of a TLS record, instead of being reset.
    /// </summary>
    public bool CutsQuietly { get; set; }

    /// <summary>The delay of each chunk in each direction.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>Whether all bytes are discarded, also on open connections. This simulates a half-open connection.</summary>
    public bool IsSilent
    {
        get => Volatile.Read(ref _isSilent);
        set => Volatile.Write(ref _isSilent, value);
    }

    /// <summary>Whether only the server's bytes are discarded, so that requests take effect but their replies are lost.</summary>
    public bool IsSilentDown
    {
        get => Volatile.Read(ref _isSilentDown);
        set => Volatile.Write(ref _isSilentDown, value);
    }

    /// <summary>Whether new connections are reset immediately.</summary>
    public bool IsRefusing
    {
        get => Volatile.Read(ref _isRefusing);
        set => Volatile.Write(ref _isRefusing, value);
    }

    /// <summary>The bandwidth of a connection in each direction, or null for no limit.</summary>
    public int? BytesPerSecond { get; set; }

    /// <summary>
    /// The largest chunk that is delivered, or null for no limit. A larger chunk and all later bytes in its direction are
    /// discarded, like a router that silently drops large packets.
    /// </summary>
    public int? PieceMax { get; set; }

    /// <summary>The total number of bytes forwarded from clients.</summary>
    public long BytesUp => Volatile.Read(ref _bytesUp);

    /// <summary>Delay, throttling and discarding apply to one in this many connections.</summary>
    public int HurtsOneOf { get; set; } = 1;

    /// <summary>The number of connections that remain to be cut, or -1 for no limit.</summary>
    public int CutsLeft
    {
        get => Volatile.Read(ref _cutsLeft);
        set => Volatile.Write(ref _cutsLeft, value);
    }

    /// <summary>Resets every open connection.</summary>
    public void CutAll()
    {
        Socket[] open;
        lock (_sockets)
        {
            open = [.. _sockets];
            _sockets.Clear();
        }

        foreach (Socket socket in open)
        {
            Reset(socket);
        }
    }

    /// <summary>Closes the port, so that new connections are refused.</summary>
    public void Close()
    {
        _listener.Stop();
        CutAll();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        Close();
        await _accepting;
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                Socket client = await _listener.AcceptSocketAsync(_stopping.Token);
                Interlocked.Increment(ref _accepted);
                if (IsRefusing)
                {
                    Reset(client);
                    continue;
                }

                _ = CarryAsync(client, Accepted % HurtsOneOf == 0);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or SocketException or InvalidOperationException)
        {
            // The listener was closed on purpose, during an accept or between two.
            CutAll();
        }
    }

    private async Task CarryAsync(Socket client, bool suffers)
    {
        var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        Track(client, server);
        bool isCut = (CutUpAfter ?? CutDownAfter) is not null && TakeCut();
        try
        {
            await server.ConnectAsync(_target, _stopping.Token);
            Task up = PumpAsync(client, server, isCut ? CutUpAfter : null, suffers, isUp: true);
            Task down = PumpAsync(server, client, isCut ? CutDownAfter : null, suffers, isUp: false);
            await Task.WhenAny(up, down);
            if (up.IsFaulted || down.IsFaulted)
            {
                Reset(client);
                Reset(server);
            }

            await Task.WhenAll(up, down);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException or ObjectDisposedException or IOException)
        {
            // If one side fails, reset both.
            Reset(client);
            Reset(server);
        }
    }

    private bool TakeCut()
    {
        int left = Volatile.Read(ref _cutsLeft);
        while (left > 0 && Interlocked.CompareExchange(ref _cutsLeft, left - 1, left) is var found && found != left)
        {
            left = found;
        }

        return left != 0;
    }

    private async Task PumpAsync(Socket from, Socket to, long? cutAfter, bool suffers, bool isUp)
    {
        var buffer = new byte[BufferBytes];
        long carried = 0;
        bool isSwallowed = false;
        int count;
        while ((count = await from.ReceiveAsync(buffer, _stopping.Token)) > 0)
        {
            if (suffers && Delay > TimeSpan.Zero)
            {
                await Task.Delay(Delay, _stopping.Token);
            }

            if (suffers && BytesPerSecond is { } rate)
            {
                await Task.Delay(TimeSpan.FromSeconds((double)count / rate), _stopping.Token);
            }

            isSwallowed |= suffers && count > PieceMax;
            if (isSwallowed || (suffers && (IsSilent || (IsSilentDown && !isUp))))
            {
                continue;
            }

            int allowed = (int)Math.Min(count, (cutAfter ?? long.MaxValue) - carried);
            for (int sent = 0; sent < allowed;)
            {
                sent += await to.SendAsync(buffer.AsMemory(sent, allowed - sent), _stopping.Token);
            }

            carried += allowed;
            Interlocked.Add(ref _bytesUp, isUp ? allowed : 0);
            if (carried >= cutAfter && CutsQuietly)
            {
                break;
            }

            if (carried >= cutAfter)
            {
                throw new IOException("cut");
            }
        }

        to.Shutdown(SocketShutdown.Send);
    }

    private void Track(params ReadOnlySpan<Socket> sockets)
    {
        lock (_sockets)
        {
            _sockets.AddRange(sockets);
        }
    }

    private static void Reset(Socket socket)
    {
        // A zero linger time sends a reset, like a killed process.
        try
        {
            socket.LingerState = new LingerOption(true, 0);
        }
        catch (Exception error) when (error is ObjectDisposedException or SocketException)
        {
            // The forwarding task has already closed this socket.
        }

        socket.Dispose();
    }
}
