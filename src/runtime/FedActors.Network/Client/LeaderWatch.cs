namespace FedActors.Network.Client;

/// <summary>
/// A standby's monitor of the leader: an idle WebSocket that breaks as soon as the leader's process dies. The leader counts as
/// dead only if an established connection breaks and its port then refuses connections. An unresponsive leader is detected by
/// the lease timeout instead. Thread-safe.
/// </summary>
/// <param name="transport">The transport that opens the connections; not disposed by this class.</param>
/// <param name="gone">Called with the epoch when the leader is dead, at most once per call of <see cref="Follow"/>.</param>
/// <param name="resigned">Called when the leader announces that it is stopping; may be null.</param>
/// <param name="trouble">Called with a description of an unexpected error, after which monitoring continues; may be null.</param>
internal sealed class LeaderWatch(PeerTransport transport, Action<Epoch> gone, Action<Epoch>? resigned = null, Action<string>? trouble = null) : IAsyncDisposable
{
    private const int ProbePauseMillisecondsMax = 32;

    private static readonly TimeSpan Redial = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RedialMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);
    private readonly LatestTask _watching = new();

    /// <summary>Called each time the monitoring connection to the leader is established.</summary>
    internal Action? Held { get; init; }

    /// <summary>Starts monitoring the given leader instead of the previous one.</summary>
    public void Follow(Uri leader, Epoch epoch) => _watching.Begin(cancellation => WatchAsync(leader, epoch, cancellation));

    /// <summary>Stops monitoring, because this seed node is the leader or there is no leader.</summary>
    public void Rest() => _watching.Rest();

    public ValueTask DisposeAsync() => _watching.DisposeAsync();

    private async Task WatchAsync(Uri leader, Epoch epoch, CancellationToken cancellation)
    {
        TimeSpan wait = Redial;
        bool hadSession = false;
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                bool wasHeld = await HoldAsync(leader, epoch, cancellation);
                if (wasHeld)
                {
                    (hadSession, wait) = (true, Redial);
                }

                if (hadSession && await (wasHeld ? IsSoonRefusedAsync(leader, cancellation) : IsRefusedAsync(leader, cancellation)))
                {
                    gone(epoch);
                    return;
                }
            }
            catch (Exception error) when (!cancellation.IsCancellationRequested)
            {
                // Report every exception. If monitoring ended silently, failover would wait for the lease timeout with no
                // explanation.
                trouble?.Invoke($"watching the leader at {leader.Authority} failed, which is a bug: {error.GetType().Name}: "
                    + $"{error.Message}. Retrying in {wait.TotalSeconds:0.0} s.");
            }
            catch (Exception error) when (error is OperationCanceledException || DialFailure.IsExpected(error))
            {
                // Monitoring was cancelled. An interrupted socket operation can report cancellation with various exception
                // types.
                return;
            }

            // Cancellation of the delay is not a failure.
            await Task.Delay(wait, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            wait = wait * 2 < RedialMax ? wait * 2 : RedialMax;
        }
    }

    /// <summary>Connects and waits until the connection breaks. Returns false if it was never established.</summary>
    private async Task<bool> HoldAsync(Uri leader, Epoch epoch, CancellationToken cancellation)
    {
        bool isHeld = false;
        try
        {
            using FrameSocket socket = await DialAsync(transport, leader, cancellation);
            socket.Watch(probe: null);
            isHeld = true;
            Held?.Invoke();

            // The leader sends nothing on this connection, so this loop only waits for the connection to close.
            while (await socket.ReceiveAsync(cancellation) is not null)
            {
                cancellation.ThrowIfCancellationRequested();
            }

            if (socket.IsFarewell)
            {
                resigned?.Invoke(epoch);
            }
        }
        catch (Exception error) when (DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
        {
            return isHeld;
        }

        return isHeld;
    }

    private static Task<FrameSocket> DialAsync(PeerTransport transport, Uri seed, CancellationToken cancellation) =>
        FrameSocket.DialAsync(transport, seed.At(WirePaths.Peer), cancellation);

    /// <summary>
    /// A dying process closes its sockets one by one, so its port can still accept connections briefly after the monitoring
    /// connection breaks.
    /// </summary>
    private async Task<bool> IsSoonRefusedAsync(Uri leader, CancellationToken cancellation)
    {
        for (int pause = 2; !await IsRefusedAsync(leader, cancellation); pause *= 2)
        {
            if (pause > ProbePauseMillisecondsMax)
            {
                return false;
            }

            await Task.Delay(pause, cancellation);
        }

        return true;
    }

    private async Task<bool> IsRefusedAsync(Uri leader, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(ProbeTimeout);
        using var trace = new DialTrace(patience.Token);
        try
        {
            await using Stream line = await transport.Dialer.OpenAsync(leader, trace);
            return false;
        }
        catch (Exception error) when (DialFailure.IsExpected(error) && !cancellation.IsCancellationRequested)
        {
            return error is DialException { IsSeedDown: true };
        }
    }
}
