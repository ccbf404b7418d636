namespace FedActors.Simulation.Network;

/// <summary>
/// Delivers control messages between sites and seed nodes with delay, loss, duplication and reordering, and tracks cut links.
/// </summary>
internal sealed class SimulatedNetwork
{
    /// <summary>
    /// The maximum delay in seconds. A delay of a day is equivalent to losing the message, and the cap keeps samples from any
    /// distribution within the range of a TimeSpan.
    /// </summary>
    private const double DelaySecondsMax = 86_400;

    private readonly EventLoop _loop;
    private readonly SeededRandom _random;
    // The number of active link cuts, indexed by direction, seed node and site. An extra first row counts the cuts that
    // disconnect a site from all seed nodes.
    private readonly int[] _cuts;
    private readonly long[] _lastDown, _lastUp;
    private readonly int _centres, _ways;
    private int _cutWays;
    private NetworkOptions _options;

    public SimulatedNetwork(EventLoop loop, NetworkOptions options, int centres, ulong seed, int seeds = 1)
    {
        // With a single seed node, no extra row is needed for cuts that affect all seed nodes.
        (_centres, _ways) = (centres, seeds == 1 ? 1 : seeds + 1);
        _cuts = new int[2 * _ways * centres];
        _loop = loop;
        _options = options;
        _random = new SeededRandom(seed, 0, 0, RandomPurpose.Network);
        _lastDown = new long[centres];
        _lastUp = new long[centres];
        Queues = new LinkQueues(loop);
    }

    public LinkQueues Queues { get; }

    /// <summary>The number of messages lost at random or on a cut link.</summary>
    public long Lost { get; private set; }

    public long Duplicated { get; private set; }

    /// <summary>The number of messages that were allowed to overtake earlier messages.</summary>
    public long Reordered { get; private set; }

    /// <summary>Replaces the network's delay and fault options for all subsequent messages.</summary>
    public void Become(NetworkOptions options) => _options = options;

    /// <summary>
    /// Cuts the link between a site and one seed node, or between a site and all seed nodes. Cuts are counted, so the link is
    /// restored only when every cut has been removed.
    /// </summary>
    public void Cut(int centre, LinkDirection direction, int? seed = null) => Count(centre, direction, seed, 1);

    public void Mend(int centre, LinkDirection direction, int? seed = null) => Count(centre, direction, seed, -1);

    /// <summary>Restores all cut links. Any later call that removes one of these cuts has no effect.</summary>
    public void MendAll()
    {
        Array.Clear(_cuts);
        Queues.Clear();
        _cutWays = 0;
    }

    public bool IsCut(int centre, LinkDirection direction, int? seed = null) => _cutWays > 0
        && ((direction.HasFlag(LinkDirection.Down) && IsCut(centre, isUp: false, seed)) || (direction.HasFlag(LinkDirection.Up) && IsCut(centre, isUp: true, seed)));

    public TimeSpan Delay()
    {
        if (_options.LatencySigma == 0)
        {
            return _options.Latency;
        }

        double seconds = _options.Latency.TotalSeconds * Math.Exp(_options.LatencySigma * _random.NextGaussian());
        return TimeSpan.FromSeconds(Math.Min(seconds, DelaySecondsMax));
    }

    /// <summary>Sends a control message; it arrives once, twice or never.</summary>
    public void Send(int centre, LinkDirection direction, LoopEvent arrival, int seed = 0)
    {
        if (IsCut(centre, direction, seed) || _random.NextBool(_options.Loss))
        {
            Lost++;
            return;
        }

        Deliver(centre, direction, arrival);
        if (_random.NextBool(_options.Duplication))
        {
            Duplicated++;
            Deliver(centre, direction, arrival);
        }
    }

    /// <summary>
    /// Delivers the notification that a connection has closed, exactly once and after all earlier in-order messages.
    /// </summary>
    public void SendEnd(int centre, LinkDirection direction, LoopEvent arrival) =>
        InOrder(centre, direction, ArrivalOf(centre, direction), arrival);

    private long ArrivalOf(int centre, LinkDirection direction) =>
        _loop.Microseconds + ((Queues.Wait(centre, direction, _options.Queue) + Delay()).Ticks / TimeSpan.TicksPerMicrosecond);

    private void InOrder(int centre, LinkDirection direction, long at, LoopEvent arrival)
    {
        // A stream preserves order: no message arrives before one that was sent earlier.
        ref long last = ref (direction == LinkDirection.Down ? ref _lastDown[centre] : ref _lastUp[centre]);
        last = Math.Max(at, last + 1);
        _loop.At(last, arrival);
    }

    private bool IsCut(int centre, bool isUp, int? seed) => _cuts[PlaceOf(centre, isUp, null)] > 0 || _cuts[PlaceOf(centre, isUp, seed)] > 0;

    private void Count(int centre, LinkDirection direction, int? seed, int change)
    {
        foreach (bool isUp in (ReadOnlySpan<bool>)[false, true])
        {
            if (direction.HasFlag(isUp ? LinkDirection.Up : LinkDirection.Down))
            {
                ref int cuts = ref _cuts[PlaceOf(centre, isUp, seed)];
                int before = cuts;
                cuts = Math.Max(0, cuts + change);
                _cutWays += cuts - before;
            }
        }
    }

    private int PlaceOf(int centre, bool isUp, int? seed) => ((((isUp ? 1 : 0) * _ways) + (_ways == 1 || seed is null ? 0 : seed.Value + 1)) * _centres) + centre;

    private void Deliver(int centre, LinkDirection direction, LoopEvent arrival)
    {
        long at = ArrivalOf(centre, direction);
        if (_random.NextBool(_options.Reorder))
        {
            Reordered++;
            _loop.At(at, arrival);
        }
        else
        {
            InOrder(centre, direction, at, arrival);
        }
    }
}

/// <summary>The options of the virtual network between the aggregator and the sites.</summary>
internal sealed record NetworkOptions
{
    /// <summary>A network without faults, used once a chaos test has cleared all faults.</summary>
    public static NetworkOptions Perfect { get; } = new() { Latency = TimeSpan.FromMilliseconds(5), LatencySigma = 0.1 };

    public TimeSpan Latency { get; init; } = TimeSpan.FromMilliseconds(20);

    public double LatencySigma { get; init; } = 0.3;

    public double Loss { get; init; }

    public double Duplication { get; init; }

    public double Reorder { get; init; }

    public TimeSpan Queue { get; init; }
}

/// <summary>The direction of a message between the aggregator and a site.</summary>
[Flags]
internal enum LinkDirection
{
    None = 0,
    Down = 1,
    Up = 2,
    Both = Down | Up,
}
