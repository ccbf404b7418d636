namespace FedActors.Simulation.Cluster;

/// <summary>
/// The aggregator of one run and epoch. It runs inside its seed node's process: it crashes or pauses with that process, and can
/// also stop independently.
/// </summary>
internal sealed class AggregatorProcess : IClientLinks
{
    /// <summary>The inbox capacity. With a million sites, tens of thousands may answer in the same instant.</summary>
    private const int InboxMax = 1 << 17;

    private readonly SimulatedCluster _cluster;
    private readonly SimulatedProcess<RunInput> _process;
    private readonly SeededSecrets _secrets;
    private readonly RoundExecutor _executor;
    private readonly RunInput.Population _population;
    private RunWish? _desiredState;

    // The changes of an input that is still in the inbox. Further ones are added to it, so the inbox cannot overflow.
    private List<(ClientId, bool)>? _switched;

    public AggregatorProcess(SeedLane lane, Epoch epoch, int number)
    {
        SimulatedCluster cluster = _cluster = lane.Run.Cluster;
        (Lane, Run, Seed) = (lane, lane.Run, lane.Seed);
        Epoch = epoch;
        Number = number;
        _secrets = new SeededSecrets(Run.Options.Seed, number, slot: 0);
        RunOptions run = Run.DescribesMachines ? Run.Options with { Demand = Run.Task.Demand } : Run.Options;
        run = run with { RepeatsLostTasks = !Run.LosesVanishedUpdates };
        run = Run.Steering?.ApplyTo(run) ?? run;
        Bridge = run.IsRegion ? new RegionBridge() : null;
        Machine = new RunMachine(run, Run.Task.Strategy, CohortSamplers.For(run, _secrets), Run.Task.Configuration);
        Machine.Turns.TurnsMax = Run.Steering?.MembersExpected;
        AggregatorPorts ports = Ports();
        _executor = new RoundExecutor(Machine, ports, TrainingAggregation.For(run, ports));
        _process = new SimulatedProcess<RunInput>(Seed.Time, Take, OnFatal) { InboxMax = InboxMax, WorkTime = cluster.Options.WorkTime };
        _executor.Begin(_process);
        _population = new(Run.Task.Centres, Run.Task.ExamplesOf) { IsUp = cluster.Attendance.IsAwake };
        if (cluster.Options.OnDemand)
        {
            Inbox.Tell(_population);
        }
    }

    public SeedLane Lane { get; }

    public SimulatedRun Run { get; }

    public SeedProcess Seed { get; }

    public Epoch Epoch { get; }

    public int Number { get; }

    public RunMachine Machine { get; }

    /// <summary>The connection to the parent run; null unless this aggregator leads a region.</summary>
    public RegionBridge? Bridge { get; }

    public IInbox<RunInput> Inbox => _process;

    public UpdateStore UpdateStore => Lane.UpdateStore;

    public bool HasSteppedDown => SteppedDownAt != long.MaxValue;

    public long SteppedDownAt { get; private set; } = long.MaxValue;

    public bool IsAlive => _process.IsAlive;

    /// <summary>Reports that the device of an on-demand site, which sends no heartbeats, has come up or gone down.</summary>
    public void ReportSwitch(ClientId client, bool isUp)
    {
        if (_switched is null)
        {
            List<(ClientId, bool)> changes = [];
            _switched = Inbox.Tell(new RunInput.Switched(_population, changes)) == TellResult.Accepted ? changes : null;
        }

        _switched?.Add((client, isUp));
    }

    public void Kill()
    {
        _process.Kill();
        _cluster.Place?.Leave(this);
    }

    public void Pause() => _process.Pause();

    public void Resume() => _process.Resume();

    /// <summary>
    /// Forwards an operator's change to the run's desired state. Nothing needs to be forwarded before the run is opened,
    /// because the aggregator reads the state from the store when it opens the run.
    /// </summary>
    public void Request(RunWish state)
    {
        if (_desiredState is { } known && known != state)
        {
            _desiredState = state;
            Inbox.Tell(new RunInput.SetWish(state));
        }
    }

    /// <summary>
    /// Stops the aggregator because its seed node is no longer the leader. Writes that the aggregator has started may still be
    /// in flight.
    /// </summary>
    public void StepDown(string reason)
    {
        SteppedDownAt = _cluster.Loop.Microseconds;
        _cluster.Place?.Leave(this);
        Inbox.Tell(new RunInput.StepDown(reason));
    }

    public void Send(ClientId client, Incarnation incarnation, ClientMessage message)
    {
        Run.Speaks?.Invoke(this, message);
        _cluster.SendDown(this, client, incarnation, message);
    }

    public void SendToAll(ClientMessage message)
    {
        Run.Speaks?.Invoke(this, message);
        _cluster.SendDownToAll(this, message);
    }

    private void Take(RunInput input, IExecutorHost<RunInput> host)
    {
        if (input is RunInput.Switched)
        {
            _switched = null;
        }

        _executor.Take(input, host);
    }

    private void Observe(Instant now, RunEvent happened)
    {
        if (Run.Leader == this)
        {
            Run.Wait?.Hear(happened);
            _cluster.Cues.Hear(happened, Machine.Round);
        }

        Run.Observed?.Invoke(this, now, happened);
    }

    private void OnFatal(Exception cause)
    {
        Kill();

        // A stale leader may fail to find a model, because a newer leader has evicted it.
        if (cause is StoreTroubleException || (cause is MalformedInputException && _cluster.Store.Lease.Epoch != Epoch))
        {
            // An aggregator that cannot read its journal cannot lead, so the seed node releases the lease and retries later.
            Lane.OnAggregatorGone(this, cause.Message);
        }
        else
        {
            _cluster.Fail(cause);
        }
    }

    private AggregatorPorts Ports()
    {
        var store = new SeedStore(Seed, Run, Number);
        return new AggregatorPorts
        {
            Lead = () => Epoch,
            Wish = () => _desiredState ??= Run.DesiredState,
            Journal = store,
            Models = store,
            ServerVectors = store,
            Ledger = store,
            Secrets = _secrets,
            OpenBook = _cluster.Sites.OpenBook,
            UpdateStore = UpdateStore,
            Links = this,
            FollowUps = Run.FollowUps?.LinksOf(this),
            FollowedUp = (_, end) => Run.FollowUps!.Ended?.Invoke(this, end),
            Queries = Run.Task.Computation?.Source,
            Above = Bridge,
            Closed = store,
            Strategy = Run.Task.Strategy,
            InitialModel = () => _cluster.Options.ClosesInPlace ? SeedStore.CopyOf(Run.Task.InitialModel) : Run.Task.InitialModel,
            ClosesInPlace = _cluster.Options.ClosesInPlace,
            Stepped = Run.Steps.Offer,
            Evaluator = Run.Task.Evaluator,
            Clock = () => Seed.Time.Now,
            Standstills = () => Seed.Standstills,
            Observe = Observe,
            Ended = end => Run.OnEnded(this, end),
            MayPerform = Run.MayPerform is { } may ? effect => may(this, effect) : null,
            MayGoOn = Run.MayGoOn is { } goesOn ? effect => goesOn(this, effect) : null,
            Folded = Run.Folded is { } folded ? (order, body) => folded(this, order, body) : null,
        };
    }
}
