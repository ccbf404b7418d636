namespace FedActors.Simulation.Cluster;

/// <summary>
/// A whole federation in one process and in virtual time: seed nodes, sites, runs, network, store, clocks and faults.
/// </summary>
internal sealed class SimulatedCluster : IDisposable
{
    private static readonly TimeSpan RegionsEndMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<int, List<SiteProcess>> _processes = [];
    private readonly Dictionary<int, long> _incarnations = [];
    private readonly HashSet<int> _vanished = [];
    private readonly SortedDictionary<FaultKind, long> _faultCounts = [];
    private SeedProcess? _newestLeader;
    private long _endedAt;

    /// <param name="task">The task of the first run, which is active from the start.</param>
    /// <param name="concurrent">The additional runs, ordered by start time.</param>
    public SimulatedCluster(ClusterTask task, ClusterOptions options, params IReadOnlyList<RunSetup> concurrent)
        : this(RegionSplit.TaskAbove(task, options), RegionSplit.Above(options), concurrent, null)
    {
        Invariant.Require(concurrent.Count == 0 || options is { Regions: 0, OnDemand: false });
        Regions = [.. Enumerable.Range(0, options.Regions).Select(number =>
        {
            var place = new RegionPlace(this, number, RegionSplit.End(task.Centres, number - 1, options.Regions), RegionSplit.End(task.Centres, number, options.Regions));
            return new SimulatedCluster(RegionSplit.TaskBelow(task), RegionSplit.Below(options, place), [], place);
        })];
    }

    private SimulatedCluster(ClusterTask task, ClusterOptions options, IReadOnlyList<RunSetup> concurrent, RegionPlace? place)
    {
        (Place, Options, Centres, HasConcurrentRuns) = (place, options, task.Centres, concurrent.Count > 0);
        ulong seed = options.Run.Seed;
        Loop = place?.Above.Loop ?? new EventLoop(seed, options.ShuffleTies);
        Network = new SimulatedNetwork(Loop, options.Network, task.Centres, seed, options.Seeds);
        Links = new SeedLinks(options.Seeds);
        Store = new SimulatedStore(Loop, seed, options.Store);
        RunSetup[] runs = [new(task, options.Run, options.Client, options.ModelsKept), .. concurrent];
        Runs = [.. runs.Select((setup, index) => new SimulatedRun(this, index, setup))];
        FirstRun = Runs[0];
        Peers = new PeerWatch(this);
        Seeds = [.. Enumerable.Range(0, options.Seeds).Select(index => new SeedComputer(this, index, options.Clocks))];
        Jobs = place?.Above.Jobs ?? new ParallelJobs(options.Threads);
        Attendance = new Attendance(this);
        Cues = new CueScript(this);
    }

    public int Centres { get; }

    /// <summary>All runs, ordered by start time.</summary>
    public IReadOnlyList<SimulatedRun> Runs { get; }

    /// <summary>
    /// The run that is defined in the seed nodes' configuration. A cluster with regions or on-demand sites has no other runs.
    /// </summary>
    public SimulatedRun FirstRun { get; }

    public IEnumerable<SimulatedRun> RunsUnderWay => Runs.Where(run => run is { IsSubmitted: true, End: null });

    public bool HasConcurrentRuns { get; }

    /// <summary>Whether every run has ended.</summary>
    public bool HasEnded { get; private set; }

    public ClusterOptions Options { get; }

    /// <summary>
    /// The simulated worlds of the regions, whose leaders act as the sites of this world; empty if there are no regions.
    /// </summary>
    public IReadOnlyList<SimulatedCluster> Regions { get; } = [];

    public RegionPlace? Place { get; }

    public LocalSites Sites => field ??= new(Options.SkipsPairMasks);

    public KnownAgreements Agreements => field ??= Options.Agreements ?? new KnownAgreements();

    public EventLoop Loop { get; }

    public SimulatedNetwork Network { get; }

    public SeedLinks Links { get; }

    public SimulatedStore Store { get; }

    public IReadOnlyList<SeedComputer> Seeds { get; }

    public PeerWatch Peers { get; }

    public Attendance Attendance { get; }

    public CueScript Cues { get; }

    public ParallelJobs Jobs { get; }

    /// <summary>The seed node that most recently became the leader; null if it is dead or has stepped down.</summary>
    public SeedProcess? LeadingSeed => _newestLeader is { IsAlive: true, Epoch: not null } ? _newestLeader : null;

    /// <summary>Called when a training task at any site enters a new phase.</summary>
    public Action<SiteTraining>? TrainingChanged { get; set; }

    public Action<SeedProcess, LeadershipEvent>? SeedObserved { get; set; }

    public Action<Fault>? FaultStruck { get; set; }

    /// <summary>Called for each aggregator request that the store has executed, before the answer is sent.</summary>
    public Action<SeedProcess, string>? StoreAnswers { get; set; }

    /// <summary>The first unhandled exception in a process, which indicates a bug.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The site processes that currently exist.</summary>
    public IEnumerable<SiteProcess> Living => _processes.OrderBy(pair => pair.Key).SelectMany(pair => pair.Value);

    /// <summary>Starts the seed nodes and the sites, and schedules the runs and faults.</summary>
    public void Start()
    {
        if (Options.OnDemand)
        {
            // The first aggregator asks at once which devices are up.
            Attendance.ScheduleAvailability();
        }

        foreach (SeedComputer seed in Seeds)
        {
            seed.BootIfNone();
        }

        if (Options.Store.Latency == TimeSpan.Zero)
        {
            // Elect the first leader before anything else happens.
            Loop.Run(0, () => _newestLeader is not null);
        }

        foreach (SimulatedCluster region in Regions)
        {
            region.Start();
        }

        if (!Options.OnDemand && Regions.Count == 0)
        {
            Cues.Begin();
            Attendance.Begin();
            for (int centre = 0; centre < Centres; centre++)
            {
                Greet(new ClientId(centre));
            }
        }

        foreach (SimulatedRun run in Runs.Skip(1))
        {
            Loop.After(run.StartsAt, run.Submit);
        }

        foreach ((TimeSpan at, Steering change) in Options.Steering)
        {
            Loop.After(at, () => FirstRun.Steer(change));
        }

        foreach (Fault fault in Options.Faults)
        {
            (SimulatedCluster struck, Fault each) = (fault.Kind.StrikesCentre(), fault.Region) switch
            {
                (true, { } region) => (this, fault with { Target = region }),
                (true, null) => (WorldOf(new ClientId(fault.Target)), fault),
                (false, { } region) => (Regions[region], fault),
                _ => (this, fault),
            };
            Loop.After(fault.At, () => FaultScript.Strike(struck, each));
        }
    }

    public SimulatedCluster WorldOf(ClientId centre) => Regions.FirstOrDefault(region => region.Place!.Has(centre)) ?? this;

    /// <summary>
    /// Whether the given site belongs to this cluster and may be present now. A site that represents a region is present only
    /// while the region has a leader.
    /// </summary>
    public bool MayHave(ClientId client) => Regions.Count == 0 ? Place?.Has(client) != false : Regions[client.Value].LeadingSeed is not null;

    /// <summary>Starts a site's process, which needs no time to reach the leader if there is one.</summary>
    public void ConnectAtOnce(ClientId client)
    {
        if (LeadingSeed is not null && FirstRun.Leader is { IsAlive: true } && YoungestOf(client) is null)
        {
            Greet(client);
        }

        BootIfNone(client);
    }

    /// <summary>
    /// Before the run begins, registers a site that is present from the start. The site's first message is then treated as an
    /// ordinary heartbeat.
    /// </summary>
    private void Greet(ClientId client)
    {
        if (!Attendance.Allows(client))
        {
            return;
        }

        SiteClient first = Create(client).Add(FirstRun);
        first.Connect(LeadingSeed?.LaneOf(FirstRun).Hub.Open(first));
        var hello = new AggregatorMessage.Hello(FirstRun.Task.ExamplesOf(client), null);
        FirstRun.Leader?.Inbox.Tell(new RunInput.FromClient(client, first.Incarnation, hello));
    }

    /// <summary>Whether the chaos test has cleared all faults. After that, no further faults are injected.</summary>
    public bool FaultsAreOver { get; private set; }

    /// <summary>
    /// The number of active network storms (faults that degrade message delivery). The network recovers when the last one ends.
    /// </summary>
    public int Storms { get; set; }

    /// <summary>The number of active faults that make the outcome of journal appends uncertain.</summary>
    public int Doubts { get; set; }

    public IReadOnlyDictionary<FaultKind, long> FaultCounts => _faultCounts;

    public void CountFault(Fault fault)
    {
        _faultCounts[fault.Kind] = _faultCounts.GetValueOrDefault(fault.Kind) + 1;
        FaultStruck?.Invoke(fault);
    }

    /// <summary>
    /// Clears all faults: restores all links, makes the network and the journal reliable, and restarts every process.
    /// </summary>
    public void Heal()
    {
        FaultsAreOver = true;
        Network.Become(NetworkOptions.Perfect);
        Network.MendAll();
        Links.MendAll();
        Store.Heal();
        for (int centre = 0; centre < Centres; centre++)
        {
            BootIfNone(new ClientId(centre));
        }

        foreach (SeedComputer seed in Seeds)
        {
            seed.Heal();
        }
    }

    /// <summary>
    /// Runs the simulation until all runs have ended, a process has failed, no events are pending, or the time limit is
    /// reached.
    /// </summary>
    public void Run(TimeSpan limit, Func<bool>? until = null) =>
        Loop.Run(limit.Ticks / TimeSpan.TicksPerMicrosecond, () => (HasEnded && HaveRegionsEnded) || Failure is not null || (until?.Invoke() ?? false));

    /// <summary>
    /// Whether all regions have ended, which happens shortly after the parent run ends. Unreachable regions are ignored.
    /// </summary>
    private bool HaveRegionsEnded => Regions.All(region => region.HasEnded || region.LeadingSeed is null) || Loop.Microseconds - _endedAt > RegionsEndMax.TotalMicroseconds;

    /// <summary>Returns each site's participation history, read from the regions' journals.</summary>
    public ParticipationBook ParticipationInRegions()
    {
        var book = new ParticipationBook();
        foreach (RoundRecord record in Regions.SelectMany(region => region.FirstRun.Journal.ReadDisk()))
        {
            book.Enter(record);
        }

        return book;
    }

    public void OnLeads(SeedProcess seed) => _newestLeader = seed;

    /// <summary>Makes every seed node that considers itself the leader reload the runs and their desired states.</summary>
    public void NotifySeeds() => Loop.After(TimeSpan.Zero, () =>
    {
        foreach (SeedComputer seed in Seeds)
        {
            seed.Process?.Refresh();
        }
    });

    public SeedComputer HostOf(SeedIncarnation seed) => Seeds.First(host => host.Name == seed.Name);

    /// <summary>Crashes a seed node. If it is the only seed node, the store is on the same machine and crashes too.</summary>
    public void CrashSeed(SeedComputer host, TimeSpan restartAfter)
    {
        if (host.Process is { IsAlive: true } process)
        {
            process.Kill();
            if (Seeds.Count == 1)
            {
                Store.Crash();
            }

            host.BootLater(restartAfter);
        }
    }

    /// <summary>Starts a process for the given site. The process then looks for the leader.</summary>
    public void Boot(ClientId client)
    {
        SiteProcess process = Create(client);
        foreach (SimulatedRun run in Runs)
        {
            process.Join(run);
        }
    }

    private SiteProcess Create(ClientId client)
    {
        long incarnation = _incarnations.GetValueOrDefault(client.Value) + 1;
        _incarnations[client.Value] = incarnation;
        if (!_processes.TryGetValue(client.Value, out List<SiteProcess>? processes))
        {
            _processes[client.Value] = processes = [];
        }

        var process = new SiteProcess(this, client, new Incarnation(incarnation), (int)incarnation);
        processes.Add(process);
        return process;
    }

    /// <summary>
    /// Starts the process of an on-demand site, which exists only for the duration of one task. Such a site always has
    /// incarnation 1.
    /// </summary>
    private void BootFor(ClientId client, ClientMessage.TrainTask task)
    {
        var process = new SiteProcess(this, client, new Incarnation(1), (task.Key.Round.Value * 31) + task.Key.Attempt);
        _processes[client.Value] = [process];
        process.Add(FirstRun);
    }

    /// <summary>Starts a process for the given site after the delay, unless one is running by then.</summary>
    public void BootLater(ClientId client, TimeSpan delay) => Loop.After(delay, () => BootIfNone(client));

    /// <summary>
    /// Starts a process for the given site, unless one is already running or the site is unavailable. A site is unavailable
    /// before it joins, during the night of its day-night cycle, and after it has left permanently.
    /// </summary>
    public void BootIfNone(ClientId client)
    {
        if (Attendance.Allows(client) && YoungestOf(client) is null)
        {
            Boot(client);
        }
    }

    /// <summary>
    /// Keeps a site offline for the given duration after it has dropped out. Afterwards the site restarts or, if it is an
    /// on-demand site, accepts tasks again.
    /// </summary>
    public void StayAway(ClientId client, TimeSpan duration)
    {
        if (!Options.OnDemand)
        {
            BootLater(client, duration);
            return;
        }

        _vanished.Add(client.Value);
        Loop.After(duration, () => _vanished.Remove(client.Value));
    }

    public SiteProcess? YoungestOf(ClientId client) =>
        _processes.TryGetValue(client.Value, out List<SiteProcess>? processes) && processes.Count > 0 ? processes[^1] : null;

    private SiteProcess? Find(ClientId client, Incarnation incarnation)
    {
        if (_processes.TryGetValue(client.Value, out List<SiteProcess>? processes))
        {
            foreach (SiteProcess process in processes)
            {
                if (process.Incarnation == incarnation)
                {
                    return process;
                }
            }
        }

        return null;
    }

    public void OnGone(SiteProcess process)
    {
        if (_processes.TryGetValue(process.Client.Value, out List<SiteProcess>? processes))
        {
            processes.Remove(process);
            if (processes.Count == 0)
            {
                _processes.Remove(process.Client.Value);
            }
        }
    }

    /// <summary>Whether bulk data can be transferred between an on-demand site and the leader.</summary>
    public bool IsReachable(ClientId client, LinkDirection direction) =>
        FirstRun.Leader is { IsAlive: true } && !Network.IsCut(client.Value, direction);

    public void SendUp(SiteClient from, AggregatorMessage message)
    {
        if (Options.OnDemand)
        {
            Network.Send(from.Client.Value, LinkDirection.Up, new ArrivalUp(this, new RunInput.FromClient(from.Client, from.Incarnation, message)));
        }
        else
        {
            from.Session?.SendUp(message);
        }
    }

    public void SendDown(AggregatorProcess from, ClientId client, Incarnation incarnation, ClientMessage message)
    {
        if (Options.OnDemand)
        {
            Network.Send(client.Value, LinkDirection.Down, new ArrivalDown(this, client, incarnation, message));
        }
        else
        {
            from.Lane.Hub.Send(client, incarnation, message);
        }
    }

    public void SendDownToAll(AggregatorProcess from, ClientMessage message)
    {
        if (!Options.OnDemand)
        {
            from.Lane.Hub.SendToAll(message);
            return;
        }

        foreach (SiteProcess process in Living)
        {
            SendDown(from, process.Client, process.Incarnation, message);
        }
    }

    public void OnRunEnded(SimulatedRun run, RunEnd end)
    {
        (HasEnded, _endedAt) = (Runs.All(each => each.End is not null), Loop.Microseconds);
        if (HasConcurrentRuns)
        {
            NotifySeeds();
        }

        IReadOnlyList<RoundRecord> records = Regions.Count == 0 ? [] : run.Journal.ReadDisk();
        foreach (SimulatedCluster region in Regions)
        {
            RegionBridge? bridge = region.LeadingSeed?.LaneOf(region.FirstRun).Aggregator?.Bridge;
            if (run.Options.Queries is not null)
            {
                bridge?.EndQueries(end.Detail);
                continue;
            }

            RoundRecord? counted = records.LastOrDefault(record => record.Accepted.Any(update => update.Client == region.Place!.Client));
            bridge?.End(
                new RoundNumber(end.CommittedRounds), end.Model, run.Models.Find(end.Model)!, counted?.Round ?? RoundNumber.Initial, end.Detail);
        }
    }

    public void Fail(Exception cause)
    {
        Failure ??= cause;
        Place?.Above.Fail(cause);
    }

    public void Dispose()
    {
        if (Place is null)
        {
            Jobs.Dispose();
        }

        foreach (SimulatedCluster region in Regions)
        {
            region.Dispose();
        }

        Sites.Dispose();
    }

    /// <summary>A message in transit from an on-demand site to the aggregator.</summary>
    private sealed class ArrivalUp(SimulatedCluster cluster, RunInput input) : LoopEvent
    {
        public override void Occur()
        {
            if (cluster.FirstRun.Leader is { IsAlive: true } leader)
            {
                leader.Inbox.Tell(input);
            }
        }
    }

    private sealed class ArrivalDown(SimulatedCluster cluster, ClientId client, Incarnation incarnation, ClientMessage message) : LoopEvent
    {
        public override void Occur()
        {
            if (message is ClientMessage.TrainTask task && cluster.YoungestOf(client) is null
                && !cluster._vanished.Contains(client.Value) && cluster.Attendance.IsAwake(client))
            {
                cluster.BootFor(client, task);
            }

            cluster.Find(client, incarnation)?.ClientOf(cluster.FirstRun)?.Receive(message);
        }
    }
}
