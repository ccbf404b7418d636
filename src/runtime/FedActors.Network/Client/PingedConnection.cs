namespace FedActors.Network.Client;

/// <summary>
/// The stream underlying a client WebSocket. It pings the peer and aborts the connection if the peer stops responding. It
/// replaces .NET's keep-alive, which checks the clock four times per ping and so wakes an idle node four times as often.
/// </summary>
/// <param name="inner">The underlying connection; disposed with this instance.</param>
/// <param name="interval">The interval between pings.</param>
/// <param name="timeout">How long the peer may take to respond to a ping.</param>
internal sealed class PingedConnection(Stream inner, TimeSpan interval, TimeSpan timeout) : FrameBatch(inner)
{
    // RFC 6455, section 5.2: a final ping frame, masked, with an empty payload, followed by the masking key.
    private static readonly byte[] s_ping = [0x89, 0x80, 0, 0, 0, 0];

    private readonly SemaphoreSlim _turn = new(1);
    private Timer? _timer;
    private Action _abort = () => { };
    private volatile int _reads;
    private volatile bool _isAwaited;
    private int _seen = -1;
    private TimeSpan _silent;

    /// <summary>
    /// Whether a receive is pending. Without a pending receive, pongs stay unread, so the timeout does not apply.
    /// </summary>
    public bool IsAwaited { get => _isAwaited; set => _isAwaited = value; }

    /// <summary>Whether the connection was aborted because the peer stopped responding.</summary>
    public bool IsSilent { get; private set; }

    /// <summary>Starts sending pings.</summary>
    /// <param name="abort">Aborts the WebSocket. It is called from a timer thread.</param>
    public void Begin(Action abort)
    {
        _abort = abort;
        _timer = new Timer(static connection => ((PingedConnection)connection!).Look(), this, interval, interval);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // The WebSocket starts a new read whenever data arrives, including a pong, so counting reads shows that the peer is
        // alive. Reads never overlap.
        _reads++;
        return base.ReadAsync(buffer, cancellationToken);
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            await base.WriteAsync(buffer, cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    protected override void Dispose(bool disposing)
    {
        _timer?.Dispose();
        base.Dispose(disposing);
    }

    internal void Look()
    {
        int reads = _reads;
        if (reads != _seen || !_isAwaited)
        {
            (_seen, _silent) = (reads, TimeSpan.Zero);
            _ = PingAsync();
            return;
        }

        _silent += interval;
        if (_silent >= timeout)
        {
            _timer?.Dispose();
            IsSilent = true;
            _abort();
        }
    }

    private async Task PingAsync()
    {
        try
        {
            await WriteAsync(s_ping);
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // Just stop pinging, because the reader also detects the broken connection.
            _timer?.Dispose();
        }
    }
}
