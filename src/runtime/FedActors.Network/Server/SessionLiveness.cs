namespace FedActors.Network.Server;

/// <summary>Watches one session for signs of life: any byte on its connection, or a transfer of the same node.</summary>
/// <param name="frames">The connection; null with HTTP/2, where the server's own pings find a dead one.</param>
internal sealed class SessionLiveness(FrameBatch? frames, PeerLink link, ServerLimits limits, TimeProvider time)
{
    // A node closes its session one round trip after its probe has arrived.
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(10);

    private static readonly ServerLimits Usual = new();

    private readonly long _began = time.GetTimestamp();
    private long _heardAt = time.GetTimestamp();
    private int _reads, _transfers = link.Transfers.Count;

    public bool HasTimedOut { get; private set; }

    /// <summary>Whether the seed node has closed the session.</summary>
    public bool IsDropped { get; set; }

    /// <summary>How the session has ended. A timeout that an operator has set is final.</summary>
    public SessionEnd End => IsDropped || (HasTimedOut && limits.PingTimeout != Usual.PingTimeout) ? SessionEnd.Dropped
        : HasTimedOut ? SessionEnd.TimedOut
        : link.ProbedAt > _began && time.GetElapsedTime(link.ProbedAt) < RoundTripMax ? SessionEnd.Abandoned
        : SessionEnd.Closed;

    /// <summary>Looks for signs of life since the last call.</summary>
    /// <returns>Whether a transfer has advanced.</returns>
    public bool Check()
    {
        (int reads, int transfers) = (frames?.Reads ?? _reads + 1, link.Transfers.Count);
        bool isTransferring = transfers != _transfers;
        _heardAt = isTransferring || reads != _reads ? time.GetTimestamp() : _heardAt;
        (_reads, _transfers) = (reads, transfers);
        HasTimedOut |= time.GetElapsedTime(_heardAt) >= limits.PingInterval + limits.PingTimeout;
        return isTransferring;
    }
}
