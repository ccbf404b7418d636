using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using FedActors.Network.Client;

namespace FedActors.Network.Tests.Client;

public sealed class PingedConnectionTests : IDisposable
{
    // Long enough that the timer never fires during a test.
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);

    private static readonly byte[] s_ping = [0x89, 0x80, 0, 0, 0, 0];

    private readonly NetworkStream _seed;
    private readonly PingedConnection _connection;
    private readonly WebSocket _socket;

    public PingedConnectionTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var node = new TcpClient();
        node.Connect((IPEndPoint)listener.LocalEndpoint);
        _seed = new NetworkStream(listener.AcceptSocket(), ownsSocket: true);
        _connection = new PingedConnection(node.GetStream(), Interval, 2 * Interval);
        _socket = WebSocket.CreateFromStream(_connection, new WebSocketCreationOptions { KeepAliveInterval = TimeSpan.Zero });
        _connection.Begin(_socket.Abort);
        _connection.IsAwaited = true;
    }

    [Fact]
    public async Task A_seed_that_answers_is_asked_again()
    {
        for (int i = 0; i < 3; i++)
        {
            Task<WebSocketReceiveResult> receiving = _socket.ReceiveAsync(new byte[10], TestContext.Current.CancellationToken);
            _connection.Look();
            Assert.Equal(s_ping, await ReadAsync(s_ping.Length));

            // A pong frame and a one-character message.
            await _seed.WriteAsync(new byte[] { 0x8a, 0, 0x81, 1, (byte)'x' }, TestContext.Current.CancellationToken);
            Assert.Equal(1, (await receiving).Count);
        }
    }

    [Fact]
    public void A_seed_whose_answers_nobody_reads_is_not_given_up()
    {
        _connection.IsAwaited = false;
        for (int i = 0; i < 5; i++)
        {
            _connection.Look();
        }

        Assert.Equal(WebSocketState.Open, _socket.State);
    }

    [Fact]
    public async Task A_seed_that_is_silent_for_as_long_as_it_may_take_is_given_up()
    {
        Task<WebSocketReceiveResult> receiving = _socket.ReceiveAsync(new byte[10], TestContext.Current.CancellationToken);
        _connection.Look();
        _connection.Look();
        Assert.Equal(WebSocketState.Open, _socket.State);
        Assert.Equal(s_ping, await ReadAsync(s_ping.Length));

        _connection.Look();

        Exception error = await Assert.ThrowsAnyAsync<Exception>(() => receiving);
        Assert.True(DialFailure.IsExpected(error), error.ToString());
        Assert.Equal(0, _seed.Read(new byte[10]));
    }

    /// <summary>Large downloads keep all pool threads busy, so the timer's ticks run late, and together.</summary>
    [Fact]
    public void Ticks_that_have_queued_up_in_a_busy_process_are_no_silence_of_the_seed()
    {
        var pool = new BusyPool();
        _connection.Begin(_socket.Abort, pool);
        pool.RunTicksDueWithin(5 * Interval);
        Assert.False(_connection.IsSilent);

        pool.RunTicksDueWithin(Interval);
        pool.RunTicksDueWithin(Interval);
        Assert.True(_connection.IsSilent);
    }

    public void Dispose()
    {
        _socket.Dispose();
        _seed.Dispose();
    }

    private async Task<byte[]> ReadAsync(int bytes)
    {
        byte[] read = new byte[bytes];
        await _seed.ReadExactlyAsync(read, TestContext.Current.CancellationToken);
        return read;
    }

    /// <summary>One timer, whose callbacks wait until a thread is free.</summary>
    private sealed class BusyPool : TimeProvider, ITimer
    {
        private Action _tick = () => { };
        private TimeSpan _due, _period;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            (_tick, _due, _period) = (() => callback(state), dueTime, period);
            return this;
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            (_due, _period) = (dueTime, period);
            return true;
        }

        public void RunTicksDueWithin(TimeSpan busy)
        {
            int ticks = _due < TimeSpan.Zero || _due > busy ? 0
                : _period > TimeSpan.Zero ? 1 + (int)((busy - _due) / _period) : 1;
            for (_due = _period; ticks > 0; ticks--)
            {
                _tick();
            }
        }

        public void Dispose() => _due = Timeout.InfiniteTimeSpan;

        public ValueTask DisposeAsync() => default;
    }
}
