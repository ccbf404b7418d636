namespace FedActors.Simulation.Cluster;

/// <summary>A whole federation in one process and in virtual time: seeds, centres, network, store, clocks and faults.</summary>
internal sealed class SimulatedCluster : IDisposable
{
    private static readonly TimeSpan RegionsEndMax = TimeSpan.FromSeconds(5);

    private readonly Dictionary<int, List<SiteClient>> _processes = [];
    private readonly Dictionary<int, long> _incarnations = [];
    private readonly Dictionary<int, SiteDisk> _disks = [];
    private readonly HashSet<int> _vanished = [];
    private readonly Attendance _attendance;
    private readonly SortedDictionary<FaultKind, long> _faultCounts = [];
    private int _aggregators;
    private long _endedAt;

    public SimulatedCluster(ClusterTask task, ClusterOptions options)
        : this(RegionSplit.TaskAbove(task, options), RegionSplit.Above(options), null)
    {
        Regions = [.. Enumerable.Range(0, options.Regions).Select(number =>
        {
            var place = new RegionPlace(this, number, RegionSplit.End(task.Centres, number - 1, options.Regions), RegionSplit.End(task.Centres, number, options.Regions));
            return new SimulatedCluster(RegionSplit.TaskBelow(task), RegionSplit.Below(options, place), place);
        })];
    }

    private SimulatedCluster(ClusterTask task, ClusterOptions options, RegionPlace? place)
    {
        Place = place;
        // Signatures are drawn anew each time, and a simulation repeats bit for bit.
        options = options with { Run = options.Run.ForModel(task.InitialModel.Dimension) with { Receipts = ReceiptDemand.Off } };
        Task = task;
        Options = options;
        ulong seed = options.Run.Seed;
        Loop = place?.Above.Loop ?? new EventLoop(seed, options.ShuffleTies);
        Network = new SimulatedNetwork(Loop, options.Network, task.Centres, seed, options.Seeds);
        Links = new SeedLinks(options.Seeds);
        Store = new SimulatedStore(Loop, seed, options.Store, options.Journal, options.ModelsKept * task.BlobsPerRound);
        Peers = new PeerWatch(this);
        Seeds = [.. Enumerable.Range(0, options.Seeds).Select(index => new SeedComputer(this, index, options.Clocks))];
        Jobs = place?.Above.Jobs ?? new ParallelJobs(options.Threads);
        Malicious = options.Attack.Kind == AttackKind.None ? null : new MaliciousCentres(options.Attack, task, seed);
        _attendance = new Attendance(this);
    }

    public ClusterTask Task { get; }

    public ClusterOptions Options { get; }

    /// <summary>The worlds of the regions, whose leaders are the centres of this one; none in a world of one level.</summary>
    public IReadOnlyList<SimulatedCluster> Regions { get; } = [];

    public RegionPlace? Place { get; }

    public LocalSites Sites { get; } = new();

    public KnownAgreements Agreements => field ??= Options.Agreements ?? new KnownAgreements();

    public EventLoop Loop { get; }

    public SimulatedNetwork Network { get; }

    public SeedLinks Links { get; }

    public SimulatedStore Store { get; }

    public SimulatedJournal Journal => Store.Journal;

    public IReadOnlyList<SeedComputer> Seeds { get; }

    public PeerWatch Peers { get; }

    public ParallelJobs Jobs { get; }

    /// <summary>Centres that mean harm; null where there are none.</summary>
    public MaliciousCentres? Malicious { get; }

    /// <summary>The youngest aggregator, alive or dead.</summary>
    public AggregatorProcess? Leader { get; private set; }

    /// <summary>The seed that leads as far as the youngest aggregator tells; null where that is dead or has stepped down.</summary>
    public SeedProcess? LeadingSeed => Leader is { IsAlive: true, HasSteppedDown: false } leader ? leader.Seed : null;

    public Action<AggregatorProcess, Instant, RunEvent>? Observed { get; set; }

    public Action<SeedProcess, LeadershipEvent>? SeedObserved { get; set; }

    public Action<Fault>? FaultStruck { get; set; }

    public Action<AggregatorProcess, ClientMessage>? Speaks { get; set; }

    /// <summary>Told each question of an aggregator that the store has carried out, before the answer is on its way.</summary>
    public Action<SeedProcess, string>? StoreAnswers { get; set; }

    /// <summary>Asked before each effect of an aggregator whether it lives; it may be killed there.</summary>
    public Func<AggregatorProcess, RoundEffect, bool>? MayPerform { get; set; }

    /// <summary>Asked after each effect of an aggregator whether it lives; it may be killed there.</summary>
    public Func<AggregatorProcess, RoundEffect, bool>? MayGoOn { get; set; }

    public Action<AggregatorProcess, FoldOrder, IUpdateSource>? Folded { get; set; }

    public Action<ClientId, TrainingTask, ModelVector, LocalUpdate.Ready>? Trained { get; set; }

    public RunEnd? End { get; private set; }

    /// <summary>The first failure of a process: a bug.</summary>
    public Exception? Failure { get; private set; }

    /// <summary>The processes of centres that exist now.</summary>
    public IEnumerable<SiteClient> Living => _processes.OrderBy(pair => pair.Key).SelectMany(pair => pair.Value);

    /// <summary>Starts the seeds, the centres and the clocks of everything that is to happen.</summary>
    public void Start()
    {
        foreach (SeedComputer seed in Seeds)
        {
            seed.BootIfNone();
        }

        if (Options.Store.Latency == TimeSpan.Zero)
        {
            // Whoever leads from the beginning does so before anything else happens.
            Loop.Run(0, () => Leader is not null);
        }

        foreach (SimulatedCluster region in Regions)
        {
            region.Start();
        }

        if (!Options.OnDemand && Regions.Count == 0)
        {
            _attendance.Begin();
            for (int centre = 0; centre < Task.Centres; centre++)
            {
                Greet(new ClientId(centre));
            }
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

    /// <summary>Whether that centre is one of this world and can be there now: a region is, while somebody leads it.</summary>
    public bool MayHave(ClientId client) => Regions.Count == 0 ? Place?.Has(client) != false : Regions[client.Value].LeadingSeed is not null;

    /// <summary>Whoever is there from the beginning has greeted before the run starts; its own greeting then is a heartbeat.</summary>
    private void Greet(ClientId client)
    {
        if (!_attendance.Allows(client))
        {
            return;
        }

        SiteClient process = Create(client);
        process.Connect(LeadingSeed?.Hub.Open(process));
        Leader?.Inbox.Tell(new RunInput.FromClient(client, process.Incarnation, new AggregatorMessage.Hello(Task.ExamplesOf(client), null)));
    }

    /// <summary>Whether the world has been healed: no fault strikes any more.</summary>
    public bool FaultsAreOver { get; private set; }

    /// <summary>How many storms blow at this moment: the last one to end brings the calm.</summary>
    public int Storms { get; set; }

    /// <summary>How many doubts lie on the journal at this moment.</summary>
    public int Doubts { get; set; }

    public IReadOnlyDictionary<FaultKind, long> FaultCounts => _faultCounts;

    public void CountFault(Fault fault)
    {
        _faultCounts[fault.Kind] = _faultCounts.GetValueOrDefault(fault.Kind) + 1;
        FaultStruck?.Invoke(fault);
    }

    /// <summary>Ends all faults: links whole, network perfect, journal certain, everything up.</summary>
    public void Heal()
    {
        FaultsAreOver = true;
        Network.Become(NetworkOptions.Perfect);
        Network.MendAll();
        Links.MendAll();
        Store.Heal();
        for (int centre = 0; centre < Task.Centres; centre++)
        {
            BootIfNone(new ClientId(centre));
        }

        foreach (SeedComputer seed in Seeds)
        {
            seed.Heal();
        }
    }

    /// <summary>Runs until the run has ended, a process has failed, nothing is pending, or the limit is reached.</summary>
    public void Run(TimeSpan limit, Func<bool>? until = null) =>
        Loop.Run(limit.Ticks / TimeSpan.TicksPerMicrosecond, () => (End is not null && HaveRegionsEnded) || Failure is not null || (until?.Invoke() ?? false));

    /// <summary>Regions end a little later than the run, with its last model; one that is away is not waited for.</summary>
    private bool HaveRegionsEnded => Regions.All(region => region.End is not null || region.LeadingSeed is null) || Loop.Microseconds - _endedAt > RegionsEndMax.TotalMicroseconds;

    /// <summary>Who was asked and counted, centre by centre, as the regions' journals have it.</summary>
    public ParticipationBook ParticipationInRegions()
    {
        var book = new ParticipationBook();
        foreach (RoundRecord record in Regions.SelectMany(region => region.Journal.ReadDisk()))
        {
            book.Enter(record);
        }

        return book;
    }

    public AggregatorProcess StartAggregator(SeedProcess seed, Epoch epoch)
    {
        Leader = new AggregatorProcess(this, seed, epoch, ++_aggregators);
        Place?.Lead();
        return Leader;
    }

    public SeedComputer HostOf(SeedIncarnation seed) => Seeds.First(host => host.Name == seed.Name);

    /// <summary>A seed dies. With a single seed, the store's machine is its machine and dies with it.</summary>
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

    /// <summary>Starts a process of that centre, which then looks for the leader.</summary>
    public void Boot(ClientId client) => Create(client).Connect(null);

    private SiteClient Create(ClientId client)
    {
        long incarnation = _incarnations.GetValueOrDefault(client.Value) + 1;
        _incarnations[client.Value] = incarnation;
        if (!_processes.TryGetValue(client.Value, out List<SiteClient>? processes))
        {
            _processes[client.Value] = processes = [];
        }

        var process = new SiteClient(this, client, new Incarnation(incarnation), (int)incarnation);
        processes.Add(process);
        return process;
    }

    public SiteDisk DiskOf(ClientId client) =>
        _disks.TryGetValue(client.Value, out SiteDisk? disk) ? disk : _disks[client.Value] = new SiteDisk();

    /// <summary>Starts a process of a centre that exists only for this task, as the one incarnation it ever has.</summary>
    private void BootFor(ClientId client, ClientMessage.TrainTask task) =>
        _processes[client.Value] = [new SiteClient(this, client, new Incarnation(1), (task.Key.Round.Value * 31) + task.Key.Attempt)];

    /// <summary>Starts a process of that centre after a while, unless one lives by then.</summary>
    public void BootLater(ClientId client, TimeSpan delay) => Loop.After(delay, () => BootIfNone(client));

    /// <summary>Starts a process of that centre unless one lives, it is not there yet, it sleeps, or it has left for good.</summary>
    public void BootIfNone(ClientId client)
    {
        if (_attendance.Allows(client) && YoungestOf(client) is null)
        {
            Boot(client);
        }
    }

    /// <summary>A centre that has vanished comes back after a while; one that exists only for its tasks can then be asked again.</summary>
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

    public SiteClient? YoungestOf(ClientId client) =>
        _processes.TryGetValue(client.Value, out List<SiteClient>? processes) && processes.Count > 0 ? processes[^1] : null;

    private SiteClient? Find(ClientId client, Incarnation incarnation)
    {
        if (_processes.TryGetValue(client.Value, out List<SiteClient>? processes))
        {
            foreach (SiteClient process in processes)
            {
                if (process.Incarnation == incarnation)
                {
                    return process;
                }
            }
        }

        return null;
    }

    public void OnGone(SiteClient process)
    {
        if (_processes.TryGetValue(process.Client.Value, out List<SiteClient>? processes))
        {
            processes.Remove(process);
            if (processes.Count == 0)
            {
                _processes.Remove(process.Client.Value);
            }
        }
    }

    /// <summary>Whether bulk data can move between a centre that exists only for its task and the leader.</summary>
    public bool IsReachable(ClientId client, LinkDirection direction) =>
        Leader is { IsAlive: true } && !Network.IsCut(client.Value, direction);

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
            from.Seed.Hub.Send(client, incarnation, message);
        }
    }

    public void SendDownToAll(AggregatorProcess from, ClientMessage message)
    {
        if (!Options.OnDemand)
        {
            from.Seed.Hub.SendToAll(message);
            return;
        }

        foreach (SiteClient process in Living)
        {
            SendDown(from, process.Client, process.Incarnation, message);
        }
    }

    public void Observe(AggregatorProcess from, Instant now, RunEvent happened) => Observed?.Invoke(from, now, happened);

    public void OnEnded(AggregatorProcess process, RunEnd end)
    {
        if (end.Reason == RunEndReason.SteppedDown)
        {
            process.Seed.OnAggregatorGone(process, end.Detail);
        }
        else
        {
            (End, _endedAt) = (end, Loop.Microseconds);
            IReadOnlyList<RoundRecord> records = Regions.Count == 0 ? [] : Store.Journal.ReadDisk();
            foreach (SimulatedCluster region in Regions)
            {
                RoundRecord? counted = records.LastOrDefault(record => record.Accepted.Any(update => update.Client == region.Place!.Client));
                region.LeadingSeed?.Aggregator?.Bridge!.End(new RoundNumber(end.CommittedRounds), end.Model, Store.Models.Find(end.Model)!, counted?.Round ?? RoundNumber.Initial, end.Detail);
            }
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

    /// <summary>On its way to an aggregator whose centres exist only for their tasks.</summary>
    private sealed class ArrivalUp(SimulatedCluster cluster, RunInput input) : LoopEvent
    {
        public override void Occur()
        {
            if (cluster.Leader is { IsAlive: true } leader)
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
                && !cluster._vanished.Contains(client.Value))
            {
                cluster.BootFor(client, task);
            }

            cluster.Find(client, incarnation)?.Receive(message);
        }
    }
}
