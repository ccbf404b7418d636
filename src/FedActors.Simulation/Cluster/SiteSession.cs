namespace FedActors.Simulation.Cluster;

/// <summary>
/// The connection of one run between a site's process and a seed's. Either side may have closed it without the other knowing:
/// a cut link reports nothing, and only the keep-alive finds out.
/// </summary>
internal sealed class SiteSession(SimulatedCluster cluster, SiteClient centre, SeedLane lane)
{
    private long _blockedSince = -1;

    public SiteClient Centre => centre;

    public SeedLane Lane => lane;

    public bool IsOpenAtSeed { get; private set; } = true;

    public bool IsOpenAtCentre { get; private set; } = true;

    /// <summary>Tells the centre's process that it has a session; null once it knows.</summary>
    public Action? Welcome { private get; set; }

    private int Host => lane.Seed.Host.Index;

    /// <summary>Whether bulk data can move between the two.</summary>
    public bool IsReachable(LinkDirection direction) =>
        IsOpenAtCentre && IsOpenAtSeed && lane.Seed is { IsAlive: true, IsPaused: false }
        && !cluster.Network.IsCut(centre.Client.Value, direction, Host);

    /// <summary>The welcome is the first thing that the centre hears over a session, whatever the network's delays.</summary>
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

    /// <summary>The seed closes it, or dies: its machine says so if the link lets it.</summary>
    public void CloseAtSeed()
    {
        IsOpenAtSeed = false;
        if (!cluster.Network.IsCut(centre.Client.Value, LinkDirection.Down, Host))
        {
            cluster.Network.SendEnd(centre.Client.Value, LinkDirection.Down, new LoopAction(LoseAtCentre));
        }
    }

    /// <summary>The centre's process closes it, or dies; a machine that is gone as a whole says nothing.</summary>
    public void CloseAtCentre(bool silently)
    {
        IsOpenAtCentre = false;
        if (silently || cluster.Network.IsCut(centre.Client.Value, LinkDirection.Up, Host))
        {
            cluster.Loop.After(cluster.Options.Sessions.KeepAliveTimeout, LoseAtSeed);
        }
        else
        {
            cluster.Network.SendEnd(centre.Client.Value, LinkDirection.Up, new LoopAction(LoseAtSeed));
        }
    }

    /// <summary>Something is about to be sent: the moment to notice that nothing has got through for too long.</summary>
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
            LoseAtSeed();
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

    private void LoseAtSeed()
    {
        if (IsOpenAtSeed)
        {
            IsOpenAtSeed = false;
            lane.Hub.OnLost(this);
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

            // What was still on the way when the centre gave the connection up is read by nobody: the next session must not hear another aggregator's answers.
            if (session.IsOpenAtCentre)
            {
                session.Centre.Receive(message);
            }
        }
    }
}
