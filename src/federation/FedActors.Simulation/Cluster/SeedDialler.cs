namespace FedActors.Simulation.Cluster;

/// <summary>Finds the leader for a site by connecting to each seed node in turn. Redirects are followed immediately.</summary>
internal sealed class SeedDialler
{
    private const int SentOnMax = 3;

    private readonly SimulatedCluster _cluster;
    private readonly SiteClient _centre;
    private readonly SeededRandom _random;
    private int _next;
    private int _retries;
    private int _sentOn;
    private int _call;

    public SeedDialler(SimulatedCluster cluster, SiteClient centre)
    {
        _cluster = cluster;
        _centre = centre;
        _random = new SeededRandom(centre.Run.Options.Seed, (int)centre.Incarnation.Value, centre.Client.Value, RandomPurpose.Jitter);
        _next = _random.NextInt(cluster.Seeds.Count);
    }

    public SiteSession? Session { get; private set; }

    public void Begin() => Call(_cluster.Seeds[_next]);

    public void Adopt(SiteSession session)
    {
        Session = session;
        (_retries, _sentOn) = (0, 0);
    }

    /// <summary>Reconnects after a random delay when the session has been lost.</summary>
    public void OnSessionLost()
    {
        Session = null;
        CallLater();
    }

    public void End(bool silently)
    {
        _call++;
        Session?.CloseAtCentre(silently);
        Session = null;
    }

    private int Client => _centre.Client.Value;

    private void CallLater()
    {
        _sentOn = 0;
        _next = (_next + 1) % _cluster.Seeds.Count;
        SessionOptions options = _cluster.Options.Sessions;
        TimeSpan wait = options.RetryDelay * ((1L << Math.Min(_retries++, 10)) * (1 + (2 * _random.NextDouble())));
        After(wait < options.RetryDelayMax ? wait : options.RetryDelayMax, () => Call(_cluster.Seeds[_next]));
    }

    private void Call(SeedComputer host)
    {
        if (_cluster.Network.IsCut(Client, LinkDirection.Both, host.Index))
        {
            After(_cluster.Options.Sessions.DialTimeout, CallLater);
            return;
        }

        After(_cluster.Network.Delay() * 2, () => Arrive(host));
    }

    /// <summary>Handles a connection attempt that has reached a machine, whose process may be down, paused or running.</summary>
    private void Arrive(SeedComputer host)
    {
        if (!host.IsUp)
        {
            After(_cluster.Network.Delay(), CallLater);
        }
        else if (host.Process!.IsPaused || _cluster.Network.IsCut(Client, LinkDirection.Down, host.Index))
        {
            After(_cluster.Options.Sessions.DialTimeout, CallLater);
        }
        else if (host.Process.Epoch is not null && _centre.Run.IsClosed)
        {
            After(_cluster.Network.Delay(), () => _centre.Process.Remove(_centre));
        }
        else if (host.Process.LaneOf(_centre.Run) is { Aggregator: not null } lane)
        {
            SiteSession session = lane.Hub.Open(_centre);
            After(_cluster.Network.Delay(), session.Greet, () => session.CloseAtCentre(silently: false));
            int call = _call;
            session.Welcome = () => Welcome(session, call);
        }
        else
        {
            SeedComputer? leader = host.Process.Leader;
            After(_cluster.Network.Delay(), () => OnNotLeader(leader));
        }
    }

    private void OnNotLeader(SeedComputer? leader)
    {
        if (leader is not null && _sentOn++ < SentOnMax)
        {
            Call(leader);
        }
        else
        {
            CallLater();
        }
    }

    private void Welcome(SiteSession session, int call)
    {
        if (call != _call)
        {
            return;
        }

        if (session.IsOpenAtCentre)
        {
            Adopt(session);
            _centre.OnConnected();
        }
        else
        {
            CallLater();
        }
    }

    /// <summary>
    /// Runs the action after the delay, unless the process has ended or a newer connection attempt has started by then.
    /// </summary>
    private void After(TimeSpan delay, Action action, Action? otherwise = null)
    {
        int call = ++_call;
        _cluster.Loop.After(delay, () =>
        {
            if (call == _call && _centre.IsAlive)
            {
                action();
            }
            else
            {
                otherwise?.Invoke();
            }
        });
    }
}

/// <summary>The timings of the sessions between sites and seed nodes.</summary>
internal sealed record SessionOptions
{
    /// <summary>Both sides close a session that carries no traffic for this long.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>How long a site waits for a seed node to answer a connection attempt.</summary>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The minimum delay before the site tries the next seed node. Random jitter makes the delay up to three times as long.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromMilliseconds(50);

    public TimeSpan RetryDelayMax { get; init; } = TimeSpan.FromSeconds(2);
}
