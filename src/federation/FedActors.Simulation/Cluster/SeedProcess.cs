namespace FedActors.Simulation.Cluster;

/// <summary>
/// One incarnation of a seed node: its leadership state machine and its state for each run. It crashes or pauses as a whole.
/// </summary>
internal sealed class SeedProcess
{
    private static readonly TimeSpan RefreshRetryDelay = TimeSpan.FromSeconds(1);

    private readonly SimulatedProcess<LeadershipInput> _process;
    private readonly LeadershipMachine _leadership;
    private readonly LeaseConnection _lease;
    private readonly List<LeadershipEffect> _effects = [];
    private readonly SeedLane[] _lanes;
    private TimeSpan _restartAfter;
    private Instant _pausedAt;

    public SeedProcess(SimulatedCluster cluster, SeedComputer host, int boot)
    {
        Cluster = cluster;
        Host = host;
        Self = new SeedIncarnation(host.Name, new Guid(host.Index, (short)boot, 0, new byte[8]));
        _lanes = [.. cluster.Runs.Select(run => new SeedLane(this, run))];
        _process = new SimulatedProcess<LeadershipInput>(host.Time, Step, cluster.Fail);
        _lease = new LeaseConnection(this);
        _leadership = new LeadershipMachine(Self, cluster.Options.Leadership with { JitterSeed = host.Random.NextUInt64() });
    }

    public SimulatedCluster Cluster { get; }

    public SeedComputer Host { get; }

    public SeedIncarnation Self { get; }

    public DriftingTime Time => Host.Time;

    public IReadOnlyList<SeedLane> Lanes => _lanes;

    /// <summary>The epoch in which this seed node leads all runs; null if it is not the leader.</summary>
    public Epoch? Epoch { get; private set; }

    /// <summary>The seed node to which connecting nodes are redirected; null if no other leader is known.</summary>
    public SeedComputer? Leader { get; private set; }

    public LeadershipState State => _leadership.State;

    /// <summary>
    /// The time, on this machine's clock, at which leadership expires; null if this seed node is not the leader.
    /// </summary>
    public Instant? LeadsUntil => _leadership.LeadsUntil;

    public bool IsAlive => _process.IsAlive;

    public bool IsPaused { get; private set; }

    /// <summary>The pauses that a real process would have noticed.</summary>
    public List<Standstill> Standstills { get; } = [];

    public bool ReachesStore => Cluster.Store.Outages == 0 && !Cluster.Links.IsCut(Host.Index, SeedLinks.Store);

    public bool HearsStore => Cluster.Store.Outages == 0 && !Cluster.Links.IsCut(SeedLinks.Store, Host.Index);

    public SeedLane LaneOf(SimulatedRun run) => _lanes[run.Index];

    /// <summary>
    /// Reloads the runs after a run has started, ended or changed its desired state. A leader that cannot read the store
    /// retries later.
    /// </summary>
    public void Refresh()
    {
        if (!IsAlive || Epoch is not { } epoch)
        {
            return;
        }

        if (IsPaused || !ReachesStore || !HearsStore)
        {
            Cluster.Loop.After(RefreshRetryDelay, Refresh);
            return;
        }

        Array.ForEach(_lanes, lane => lane.Refresh(epoch));
    }

    public void Start() => Post(new LeadershipInput.Start());

    /// <summary>Queues an input for the leadership state machine, to be handled when the process next runs.</summary>
    public void Post(LeadershipInput input) => _process.Tell(input);

    public void Kill()
    {
        if (!IsAlive)
        {
            return;
        }

        _process.Kill();
        Array.ForEach(_lanes, lane => lane.Kill());
        if (Epoch is { } epoch)
        {
            Cluster.Peers.OnGone(this, epoch);
        }
    }

    /// <summary>Stops the process gracefully, releasing the lease, and restarts it after the delay.</summary>
    public void Stop(TimeSpan restartAfter)
    {
        _restartAfter = restartAfter;
        Post(new LeadershipInput.Stop());
    }

    public void Pause()
    {
        (IsPaused, _pausedAt) = (true, Time.Now);
        _process.Pause();
        Array.ForEach(_lanes, lane => lane.Pause());
    }

    public void Resume()
    {
        if (IsPaused && Time.Now - _pausedAt >= Standstill.LengthMin)
        {
            Standstills.Add(new Standstill(_pausedAt.Microseconds, Time.Now.Microseconds));
        }

        IsPaused = false;
        _process.Resume();
        Array.ForEach(_lanes, lane => lane.Resume());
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
            // Requests sent before the process exits, such as the lease release, are still delivered.
            Kill();
            Host.BootLater(_restartAfter);
        }
    }

    private void Perform(LeadershipEffect effect, IExecutorHost<LeadershipInput> host)
    {
        switch (effect)
        {
            case LeadershipEffect.Claim claim:
                var request = new LeaseClaim(Self, $"https://{Host.Name}", Cluster.Options.Leadership.TimeToLive, claim.Over);
                _lease.Ask(lease => lease.Claim(request));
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
            default: throw new InvariantBrokenException($"A seed node cannot perform {effect.GetType().Name}.");
        }
    }

    private void Lead(Epoch epoch)
    {
        (Leader, Epoch) = (null, epoch);
        Cluster.OnLeads(this);
        Array.ForEach(_lanes, lane => lane.Refresh(epoch));
    }

    private void StepDown(LeadershipEffect.StepDown down)
    {
        Epoch = null;
        Array.ForEach(_lanes, lane => lane.StepDown(down.Reason));
        Cluster.Peers.OnResigned(this, down.Epoch);
    }
}
