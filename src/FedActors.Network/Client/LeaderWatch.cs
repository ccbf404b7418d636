using System.Net.Sockets;

namespace FedActors.Network.Client;

/// <summary>
/// A following seed's eye on the leader: an idle WebSocket that breaks in the moment the leader's process dies. Only where that connection
/// has existed, has broken, and its port then refuses, is the process known to be dead; of silence nothing is concluded, for that the
/// lease's time is there. One leader is watched at a time. Safe for many threads.
/// </summary>
/// <param name="transport">The seed's own connections; not disposed.</param>
/// <param name="gone">Told at most once for each call of <see cref="Follow"/>, with its epoch.</param>
/// <param name="resigned">Told where the leader says itself that it stops, so that nobody need find out; null where nobody wants to know.</param>
/// <param name="trouble">Told in a sentence of what nobody had expected; the watch goes on. Null where nobody wants to know.</param>
internal sealed class LeaderWatch(PeerTransport transport, Action<Epoch> gone, Action<Epoch>? resigned = null, Action<string>? trouble = null) : IAsyncDisposable
{
    private const int ProbePauseMillisecondsMax = 32;

    private static readonly TimeSpan Redial = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RedialMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);
    private readonly LatestTask _watching = new();

    /// <summary>Told each time that the connection to the leader stands.</summary>
    internal Action? Held { get; init; }

    /// <summary>Watches that leader, and no longer another.</summary>
    public void Follow(Uri leader, Epoch epoch) => _watching.Begin(cancellation => WatchAsync(leader, epoch, cancellation));

    /// <summary>Dials a seed as a watch does, and hangs up.</summary>
    /// <exception cref="Exception">Where <see cref="DialFailure.IsExpected"/> holds, it was not reached.</exception>
    public static async Task GreetAsync(PeerTransport transport, Uri seed)
    {
        using FrameSocket socket = await DialAsync(transport, seed, CancellationToken.None);
    }

    /// <summary>Watches nobody: this seed leads itself, or nobody does.</summary>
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
                // Whatever it is: a watch that ended silently would leave this seed to the lease's time without anybody knowing why.
                trouble?.Invoke($"watching the leader at {leader.Authority} failed, which is a bug: {error.GetType().Name}: {error.Message}. It is tried again in {wait.TotalSeconds:0.0} s.");
            }
            catch (Exception error) when (error is OperationCanceledException || DialFailure.IsExpected(error))
            {
                // Another leader is watched now, or none; a socket in the middle of something reports that in its own way.
                return;
            }

            // Delays end with the watch; that is no failure.
            await Task.Delay(wait, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            wait = wait * 2 < RedialMax ? wait * 2 : RedialMax;
        }
    }

    /// <summary>Dials and stays until the connection breaks; false where it never came about.</summary>
    private async Task<bool> HoldAsync(Uri leader, Epoch epoch, CancellationToken cancellation)
    {
        bool isHeld = false;
        try
        {
            using FrameSocket socket = await DialAsync(transport, leader, cancellation);
            isHeld = true;
            Held?.Invoke();

            // A seed says nothing on this connection; whatever it says, the end of it is what counts.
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
        FrameSocket.DialAsync(transport, new Uri(seed, WirePaths.Peer), cancellation);

    /// <summary>A dying process closes its sockets one after the other, so its port may accept a little longer than a connection lasts.</summary>
    private static async Task<bool> IsSoonRefusedAsync(Uri leader, CancellationToken cancellation)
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

    private static async Task<bool> IsRefusedAsync(Uri leader, CancellationToken cancellation)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        patience.CancelAfter(ProbeTimeout);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(leader.IdnHost, leader.Port, patience.Token);
            return false;
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode == SocketError.ConnectionRefused;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return false;
        }
    }
}
