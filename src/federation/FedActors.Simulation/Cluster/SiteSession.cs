namespace FedActors.Simulation.Cluster;

/// <summary>
/// One run's connection between a site's process and a seed node's process. Either side may close the connection without the
/// other side noticing: a cut link produces no notification, so only the keep-alive timeout detects the closure.
/// </summary>
internal sealed class SiteSession(SimulatedCluster cluster, SiteClient centre, SeedLane lane)
{
    private long _blockedSince = -1;

    public SiteClient Centre => centre;

    public SeedLane Lane => lane;

    public bool IsOpenAtSeed { get; private set; } = true;

    public bool IsOpenAtCentre { get; private set; } = true;

    /// <summary>The callback that notifies the site's process of the new session; null once it has been called.</summary>
    public Action? Welcome { private get; set; }

    private int Host => lane.Seed.Host.Index;

    /// <summary>Whether bulk data can be transferred over this session.</summary>
    public bool IsReachable(LinkDirection direction) =>
        IsOpenAtCentre && IsOpenAtSeed && lane.Seed is { IsAlive: true, IsPaused: false }
        && !cluster.Network.IsCut(centre.Client.Value, direction, Host);

    /// <summary>
    /// Notifies the site's process that the session is open. This notification always precedes other messages on the session,
    /// regardless of network delays.
    /// </summary>
    public void Greet()
    {
        Action? welcome = Welcome;
        Welcome = null;
        welcome?.Invoke();
    }

    public void SendUp(AggregatorMessage message)
    {
        KeepAlive();
        if (IsOpenAtCentre)
        {
            var input = new RunInput.FromClient(centre.Client, centre.Incarnation, message);
            cluster.Network.Send(centre.Client.Value, LinkDirection.Up, new ArrivalUp(lane, input), Host);
        }
    }

    public void SendDown(ClientMessage message) =>
        cluster.Network.Send(centre.Client.Value, LinkDirection.Down, new ArrivalDown(this, message), Host);

    /// <summary>Closes the seed node's end of the session. The site is notified unless the link is cut.</summary>
    public void CloseAtSeed()
    {
        IsOpenAtSeed = false;
        if (!cluster.Network.IsCut(centre.Client.Value, LinkDirection.Down, Host))
        {
            cluster.Network.SendEnd(centre.Client.Value, LinkDirection.Down, new LoopAction(LoseAtCentre));
        }
    }

    /// <summary>
    /// Closes the site's end of the session. If the machine has failed or the link is cut, the seed node notices only through
    /// the keep-alive timeout.
    /// </summary>
    public void CloseAtCentre(bool silently)
    {
        IsOpenAtCentre = false;
        if (silently || cluster.Network.IsCut(centre.Client.Value, LinkDirection.Up, Host))
        {
            cluster.Loop.After(cluster.Options.Sessions.KeepAliveTimeout, () => LoseAtSeed(SessionEnd.TimedOut));
        }
        else
        {
            cluster.Network.SendEnd(centre.Client.Value, LinkDirection.Up, new LoopAction(() => LoseAtSeed(SessionEnd.Closed)));
        }
    }

    /// <summary>
    /// Called before each send. Closes the session if it has been blocked for longer than the keep-alive timeout by a cut link
    /// or a paused seed node.
    /// </summary>
    private void KeepAlive()
    {
        bool isWayOpen = !cluster.Network.IsCut(centre.Client.Value, LinkDirection.Both, Host);
        if (isWayOpen && !lane.Seed.IsPaused)
        {
            _blockedSince = -1;
            if (!IsOpenAtSeed)
            {
                cluster.Loop.After(cluster.Network.Delay() * 2, LoseAtCentre);
            }

            return;
        }

        long now = cluster.Loop.Microseconds;
        _blockedSince = _blockedSince < 0 ? now : _blockedSince;
        if (now - _blockedSince >= cluster.Options.Sessions.KeepAliveTimeout.Ticks / TimeSpan.TicksPerMicrosecond)
        {
            LoseAtCentre();
            LoseAtSeed(SessionEnd.TimedOut);
        }
    }

    private void LoseAtCentre()
    {
        if (IsOpenAtCentre)
        {
            IsOpenAtCentre = false;
            centre.OnSessionLost(this);
        }
    }

    private void LoseAtSeed(SessionEnd end)
    {
        if (IsOpenAtSeed)
        {
            IsOpenAtSeed = false;
            lane.Hub.OnLost(this, end);
        }
    }

    private sealed class ArrivalUp(SeedLane lane, RunInput input) : LoopEvent
    {
        public override void Occur()
        {
            if (lane.Seed.IsAlive)
            {
                lane.Aggregator?.Inbox.Tell(input);
            }
        }
    }

    private sealed class ArrivalDown(SiteSession session, ClientMessage message) : LoopEvent
    {
        public override void Occur()
        {
            if (!session.Centre.IsAlive)
            {
                return;
            }

            session.Greet();

            // Drop messages that were in flight when the site closed the session, so that the site's next session never
            // receives responses from a different aggregator.
            if (session.IsOpenAtCentre)
            {
                session.Centre.Receive(message);
            }
        }
    }
}
