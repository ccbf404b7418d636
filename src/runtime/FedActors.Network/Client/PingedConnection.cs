namespace FedActors.Network.Client;

/// <summary>
/// The stream underlying a client WebSocket. It pings the peer and aborts the connection if the peer stops responding. It
/// replaces .NET's keep-alive, which checks the clock four times per ping and so wakes an idle node four times as often.
/// </summary>
/// <param name="inner">The underlying connection; disposed with this instance.</param>
/// <param name="interval">The interval between pings.</param>
/// <param name="timeout">How long the peer may always take to respond to a ping.</param>
internal sealed class PingedConnection(Stream inner, TimeSpan interval, TimeSpan timeout) : FrameBatch(inner)
{
    // In multiples of the timeout: when a silence is reported, and when it ends the connection even if no probe is answered.
    private const int ReportedAfter = 2, DeadAfter = 15;

    // RFC 6455, section 5.2: a final ping frame, masked, with an empty payload, followed by the masking key.
    private static readonly byte[] s_ping = [0x89, 0x80, 0, 0, 0, 0];

    private readonly SemaphoreSlim _turn = new(1);
    private readonly Lock _gate = new();
    private ITimer? _timer;
    private Action _abort = () => { };
    private volatile bool _isAwaited;
    private bool _isOver, _isReported, _isOvertaken;
    private int _seen = -1;

    // The checks since the last sign of life, and the probes that they have started.
    private int _silent;
    private CancellationTokenSource? _probing;

    /// <summary>Decides whether a silent connection is dead. Without a probe, the timeout alone decides.</summary>
    public SilenceProbe? Probe { get; set; }

    /// <summary>
    /// Whether a receive is pending. Without a pending receive, pongs stay unread, so the timeout does not apply.
    /// </summary>
    public bool IsAwaited { get => _isAwaited; set => _isAwaited = value; }

    /// <summary>Whether the connection was aborted because the peer stopped responding.</summary>
    public bool IsSilent { get; private set; }

    private int SignsOfLife => Reads + (Probe?.Progress ?? 0);

    /// <summary>Starts sending pings.</summary>
    /// <param name="abort">Aborts the WebSocket. It is called from a timer thread.</param>
    public void Begin(Action abort, TimeProvider? time = null)
    {
        _abort = abort;
        _timer = (time ?? TimeProvider.System).CreateTimer(_ => Look(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(interval, Timeout.InfiniteTimeSpan);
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
        lock (_gate)
        {
            _isOver = true;
            _timer?.Dispose();
            StopProbing();
        }

        base.Dispose(disposing);
    }

    internal void Look()
    {
        bool isHeard;
        lock (_gate)
        {
            if (_isOver)
            {
                return;
            }

            int signs = SignsOfLife;
            isHeard = signs != _seen || !_isAwaited;
            (_seen, _silent) = (signs, isHeard ? 0 : _silent + 1);
            FollowSilence();

            // The timer is not periodic. In a busy process, periodic ticks queue up and then run back to back, so that they would
            // count seconds of silence before the first of them had even sent its ping.
            _timer?.Change(interval, Timeout.InfiniteTimeSpan);
        }

        if (!isHeard)
        {
            AbortIfDead();
        }
        else
        {
            _ = PingAsync();
        }
    }

    private void FollowSilence()
    {
        if (_isReported != (interval * _silent >= timeout * ReportedAfter))
        {
            _isReported = !_isReported;
            Probe?.Report?.Invoke(_isReported);
        }

        if (_silent == 0)
        {
            StopProbing();
            return;
        }

        // The other seed nodes come first, so that a failover does not wait for their answer. Earlier probes stay open.
        CancellationToken probing = (_probing ??= new CancellationTokenSource()).Token;
        Probe?.Ask(others: _silent % 2 == 1, () => OnOvertaken(probing), probing);
    }

    private void OnOvertaken(CancellationToken probing)
    {
        lock (_gate)
        {
            _isOvertaken |= !probing.IsCancellationRequested;
        }

        AbortIfDead();
    }

    private void AbortIfDead()
    {
        lock (_gate)
        {
            if (_isOver || SignsOfLife != _seen || interval * _silent < timeout * (Probe is null || _isOvertaken ? 1 : DeadAfter))
            {
                return;
            }

            (_isOver, IsSilent) = (true, true);
        }

        Probe?.GiveUp();
        _abort();
    }

    private void StopProbing()
    {
        _ = _probing?.CancelAsync();
        (_probing, _isOvertaken) = (null, false);
    }

    private async Task PingAsync()
    {
        try
        {
            await WriteAsync(s_ping);
        }
        catch (Exception error) when (DialFailure.IsExpected(error))
        {
            // The reader also detects the broken connection.
        }
    }
}
