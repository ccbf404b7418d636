namespace FedActors.Simulation.Cluster;

/// <summary>One life of a seed: its leadership, the aggregator it hosts while it leads, and its sessions. It dies or stands still as a whole.</summary>
internal sealed class SeedProcess
{
    /// <summary>Aggregators of earlier epochs have nothing left to do; the last ones may still have something under way.</summary>
    private const int AggregatorsMax = 3;

    private readonly SimulatedProcess<LeadershipInput> _process;
    private readonly LeadershipMachine _leadership;
    private readonly LeaseConnection _lease;
    private readonly List<LeadershipEffect> _effects = [];
    private readonly List<AggregatorProcess> _aggregators = [];
    private TimeSpan _restartAfter;

    public SeedProcess(SimulatedCluster cluster, SeedComputer host, int boot)
    {
        Cluster = cluster;
        Host = host;
        Self = new SeedIncarnation(host.Name, new Guid(host.Index, (short)boot, 0, new byte[8]));
        Hub = new SessionHub(cluster, this);
        _process = new SimulatedProcess<LeadershipInput>(host.Time, Step, cluster.Fail);
        _lease = new LeaseConnection(this);
        _leadership = new LeadershipMachine(Self, cluster.Options.Leadership with { JitterSeed = host.Random.NextUInt64() });
    }

    public SimulatedCluster Cluster { get; }

    public SeedComputer Host { get; }

    public SeedIncarnation Self { get; }

    public DriftingTime Time => Host.Time;

    public SessionHub Hub { get; }

    /// <summary>The aggregator of the epoch this seed leads in; null where it does not lead.</summary>
    public AggregatorProcess? Aggregator { get; private set; }

    /// <summary>Whom this seed would send nodes to; null where it knows of nobody else who leads.</summary>
    public SeedComputer? Leader { get; private set; }

    public LeadershipState State => _leadership.State;

    /// <summary>Until when it may lead, by its machine's clock; null where it does not.</summary>
    public Instant? LeadsUntil => _leadership.LeadsUntil;

    public bool IsAlive => _process.IsAlive;

    public bool IsPaused { get; private set; }

    public bool ReachesStore => Cluster.Store.Outages == 0 && !Cluster.Links.IsCut(Host.Index, SeedLinks.Store);

    public bool HearsStore => Cluster.Store.Outages == 0 && !Cluster.Links.IsCut(SeedLinks.Store, Host.Index);

    public void Start() => Post(new LeadershipInput.Start());

    /// <summary>Something happened to its leadership; it is taken note of when the process next runs.</summary>
    public void Post(LeadershipInput input) => _process.Tell(input);

    public void Kill()
    {
        if (!IsAlive)
        {
            return;
        }

        Epoch? led = Aggregator?.Epoch;
        _process.Kill();
        _aggregators.ForEach(aggregator => aggregator.Kill());
        Hub.Close();
        if (led is { } epoch)
        {
            Cluster.Peers.OnGone(this, epoch);
        }
    }

    /// <summary>The process ends as an operator asks it to, gives the lease up before, and is started again that much later.</summary>
    public void Stop(TimeSpan restartAfter)
    {
        _restartAfter = restartAfter;
        Post(new LeadershipInput.Stop());
    }

    public void Pause()
    {
        IsPaused = true;
        _process.Pause();
        _aggregators.ForEach(aggregator => aggregator.Pause());
    }

    public void Resume()
    {
        IsPaused = false;
        _process.Resume();
        _aggregators.ForEach(aggregator => aggregator.Resume());
    }

    /// <summary>Its aggregator of that epoch has ended by itself.</summary>
    public void OnAggregatorGone(AggregatorProcess aggregator, string reason)
    {
        _aggregators.Remove(aggregator);
        if (IsAlive)
        {
            Post(new LeadershipInput.Resigned(aggregator.Epoch, reason));
        }
    }

    private void Step(LeadershipInput input, IExecutorHost<LeadershipInput> host)
    {
        _effects.Clear();
        _leadership.Step(Time.Now, input, _effects);
        foreach (LeadershipEffect effect in _effects)
        {
            Perform(effect, host);
        }

        if (input is LeadershipInput.Stop)
        {
            // What it did before its end stays done: its release is on its way.
            Kill();
            Host.BootLater(_restartAfter);
        }
    }

    private void Perform(LeadershipEffect effect, IExecutorHost<LeadershipInput> host)
    {
        switch (effect)
        {
            case LeadershipEffect.Claim claim:
                var wish = new LeaseClaim(Self, $"https://{Host.Name}", Cluster.Options.Leadership.TimeToLive, claim.Over);
                _lease.Ask(lease => lease.Claim(wish));
                break;
            case LeadershipEffect.Look: _lease.Ask(lease => lease.Look()); break;
            case LeadershipEffect.Release release: _lease.Release(release.Epoch); break;
            case LeadershipEffect.Lead lead: Lead(lead.Epoch); break;
            case LeadershipEffect.StepDown down: StepDown(down); break;
            case LeadershipEffect.Follow follow:
                Leader = Cluster.HostOf(follow.Leader);
                Cluster.Peers.Watch(this, follow.Leader, follow.Epoch);
                break;
            case LeadershipEffect.NoLeader: Leader = null; break;
            case LeadershipEffect.SetTimer timer: host.StartTimer((int)timer.Timer, timer.Due, new LeadershipInput.TimerDue(timer.Timer)); break;
            case LeadershipEffect.CancelTimer timer: host.CancelTimer((int)timer.Timer); break;
            case LeadershipEffect.Report report: Cluster.SeedObserved?.Invoke(this, report.Event); break;
            default: throw new InvariantBrokenException($"A seed has no way to perform {effect.GetType().Name}.");
        }
    }

    private void Lead(Epoch epoch)
    {
        Leader = null;
        Aggregator = Cluster.StartAggregator(this, epoch);
        _aggregators.Add(Aggregator);
        if (_aggregators.Count > AggregatorsMax)
        {
            _aggregators.RemoveAt(0);
        }
    }

    private void StepDown(LeadershipEffect.StepDown down)
    {
        AggregatorProcess? stale = Aggregator;
        Aggregator = null;
        stale?.StepDown(down.Reason);
        Hub.Close();
        Cluster.Peers.OnResigned(this, down.Epoch);
    }
}
