namespace FedActors.Simulation.Cluster;

/// <summary>
/// The client of one run in one site process: the production state machine and executor, connected to ports that run in virtual
/// time.
/// </summary>
internal sealed class SiteClient : IClientPort, ITrainingService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    private readonly SimulatedCluster _cluster;
    private readonly ClientMachine _machine;
    private readonly SimulatedProcess<ClientInput> _process;
    private readonly SeededRandom _random;
    private readonly SiteTransfers _transfers;
    private readonly SeedDialler? _dialler;
    private readonly SiteFollowUps? _followUps;
    private readonly FailureWatch _failures;
    private SiteTraining? _training;

    // Whether the site must vanish before it delivers.
    private bool _losesUpdate;

    public SiteClient(SiteProcess process, SimulatedRun run)
    {
        SimulatedCluster cluster = _cluster = run.Cluster;
        ClientId client = Client = process.Client;
        (Process, Run, Incarnation) = (process, run, process.Incarnation);
        Region = cluster.Regions.Count == 0 ? null : cluster.Regions[client.Value].FirstRun.Leader;
        OwnTerms = Region is null ? run.Task.Computation?.FindTerms(client) : null;
        _transfers = new SiteTransfers(cluster, this, process.Device);
        _random = new SeededRandom(run.Options.Seed, process.Stream, client.Value, RandomPurpose.Schedule);
        _machine = new SiteSecurity
        {
            Secrets = new SimulatedKeys(run.Options.Seed, process.Stream, client.Value, cluster.Agreements),
            Trust = cluster.Sites.Of(client),
            Memory = cluster.Options.OnDemand ? null : run.DiskOf(client).Seen,
            Queries = run.Options.Queries is { } queries ? QuerySite.Approve(queries, run.Task.Configuration, OwnTerms) : null,
        }.CreateClient(client, run.Task.ExamplesOf(client), run.Client, Claims(run, Region is null ? client : null), isRegion: Region is not null);
        // A region does not save finished updates, because each of its sites saves its own update. Answers to queries are
        // recomputed instead of saved.
        IFinishedUpdates? disk = cluster.Options.OnDemand || Region is not null || run.Options.Queries is not null ? null : run.DiskOf(client);
        _failures = new FailureWatch(answersQueries: false, LeaveAfter);
        var executor = new ClientExecutor(_machine, this, Region?.Bridge ?? (ITrainingService)this, Observe, disk)
        {
            Watch = WatchFailures,
            Stepped = (input, effects) => run.Stepped?.Invoke(_machine, input, effects),
        };
        _process = new SimulatedProcess<ClientInput>(cluster.Loop.Time, executor.Take, cluster.Fail);
        _followUps = run.FollowUps is null ? null : new SiteFollowUps(this);
        if (!cluster.Options.OnDemand)
        {
            _dialler = new SeedDialler(cluster, this);
            _process.Tell(new ClientInput.Start(disk?.Load()));
        }

        Region?.Bridge!.Connect(Region.Inbox, _process);
    }

    public SiteProcess Process { get; }

    public SimulatedRun Run { get; }

    public ClientId Client { get; }

    public Incarnation Incarnation { get; }

    /// <summary>The aggregator of the region that this client represents in the parent run; null for a single site.</summary>
    public AggregatorProcess? Region { get; }

    /// <summary>Null unless the site answers queries under its own rules, and so writes to its ledgers.</summary>
    public QuerySite? OwnTerms { get; }

    public bool IsAlive { get; private set; } = true;

    public ClientMachine Machine => _machine;

    public IInbox<ClientInput> Inbox => _process;

    /// <summary>
    /// The client's session with the seed node that it assumes is the leader; null while the client is disconnected, and for
    /// on-demand sites.
    /// </summary>
    public SiteSession? Session => _dialler?.Session;

    public bool KeepsState => Run.Task.Strategy.NeedsMemory(Run.Options.Local) || Run.Options.CodeNeedsMemory
        || (Run.Options.Automatic is not null && !_cluster.Options.OnDemand);

    /// <summary>Uses the given initial session, or starts looking for the leader if the session is null.</summary>
    public void Connect(SiteSession? session)
    {
        if (session is null)
        {
            _dialler?.Begin();
        }
        else
        {
            _dialler?.Adopt(session);
        }
    }

    /// <summary>Notifies the client of a new session, so that it sends a heartbeat to the current leader.</summary>
    public void OnConnected() => _process.Tell(new ClientInput.Connected());

    public void OnSessionLost(SiteSession session)
    {
        if (IsAlive && _dialler is { } dialler && dialler.Session == session)
        {
            dialler.OnSessionLost();
        }
    }

    public void Receive(FollowUpQuery query) => _followUps!.Take(query);

    public void Receive(ClientMessage message)
    {
        _followUps?.FinishWork();
        if (_followUps is not null && message is ClientMessage.TrainTask newest)
        {
            _followUps.OnTask(newest);
            Run.FollowUps!.Tasked?.Invoke(this, newest.Key);
        }

        if (message is ClientMessage.TrainTask task && _machine.Task != task.Key)
        {
            MayVanish(task);
        }

        if (IsAlive)
        {
            _process.Tell(new ClientInput.FromAggregator(message));
        }
    }

    /// <param name="silently">
    /// Whether the connection is left open, so that the seed node detects the failure only through the keep-alive timeout.
    /// </param>
    public void Kill(bool silently)
    {
        if (IsAlive)
        {
            _followUps?.FinishWork();
            IsAlive = false;
            _training?.Cancel();
            _process.Kill();
            _dialler?.End(silently);
        }
    }

    public void Leave() => _process.Tell(new ClientInput.Leave());

    public void Send(AggregatorMessage message)
    {
        if (message is AggregatorMessage.TaskAccepted accepted)
        {
            Signal(TaskSignalKind.Accepted, accepted.Key);
        }

        _cluster.SendUp(this, message);
    }

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo)
    {
        Signal(TaskSignalKind.DownloadBegan, key);
        _transfers.Fetch(key, model, replyTo);
    }

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo)
    {
        if (_losesUpdate)
        {
            _cluster.Loop.After(TimeSpan.Zero, Vanish);
            return;
        }

        Signal(TaskSignalKind.UploadBegan, key);
        Run.Sent?.Invoke(Client, key, _training!.Model, update);
        _followUps?.OnSent(key);
        _transfers.Upload(key, update, replyTo);
    }

    void IClientPort.Cancel(TaskKey key) => _transfers.Cancel(key);

    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        _training?.Cancel();
        _training = new SiteTraining(this, key, task, model, DrawDuration(task.Local), replyTo);
        _training.Enqueue();
    }

    public void Finish(TaskKey key)
    {
        if (_training?.Key == key)
        {
            _training.Finish();
        }
    }

    public void Settle(ClientId client, RoundNumber round)
    {
        if (KeepsState)
        {
            Run.DiskOf(client).Memory.Settle(round);
        }
    }

    public void Cancel(TaskKey key)
    {
        if (_training?.Key == key)
        {
            _training.Cancel();
        }
    }

    public TimeSpan DrawDuration(LocalTraining local)
    {
        double work = Run.Leader?.Machine.Round?.Plan.MeasureWork(Client) ?? 1;
        long examples = (long)Math.Ceiling(work * Run.Task.ExpectedExamplesOf(Client));
        if (local.Automatic is { Sums: { } sums })
        {
            // A forward pass is about a third of a training step.
            examples = (Math.Min(sums.OnlyValidates ? examples / AutomaticTask.Folds : examples, ClassSumsTask.RowsMax) + 2) / 3;
        }

        var now = TimeSpan.FromMicroseconds(_cluster.Loop.Microseconds);
        return Process.Device.DurationOf(local, examples, _cluster.Options.Devices, _random, now)
            * _cluster.Cues.SlowdownOf(Client);
    }

    /// <summary>Randomly decides whether the site drops out at some time during this task.</summary>
    private void MayVanish(ClientMessage.TrainTask task)
    {
        VanishOptions vanish = _cluster.Options.Vanish;
        if (_cluster.FaultsAreOver || vanish.Interval is not null || !_random.NextBool(vanish.Probability))
        {
            return;
        }

        TimeSpan expected = DrawDuration(task.Local) + Process.Device.DownloadOf(Run.Task.ModelBytes)
            + Process.Device.UploadOf((long)(Run.Task.ModelBytes * task.Local.Compression.BitsPerValue / 32));
        _losesUpdate = Run.LosesVanishedUpdates;
        _cluster.Loop.After(expected * (1.2 * _random.NextDouble()), Vanish);
    }

    private void Vanish()
    {
        if (IsAlive)
        {
            Process.Crash();
            _cluster.StayAway(Client, _cluster.Options.Vanish.ReturnsAfter);
        }
    }

    private void WatchFailures(ClientInput input)
    {
        _failures.Observe(input);
        if (input.Failure is not null)
        {
            _cluster.Loop.After(TimeSpan.Zero, _failures.Conclude);
        }
    }

    /// <summary>Leaves the run as a node does whose training keeps failing, and tries again later.</summary>
    private void LeaveAfter(NodeFailure failure)
    {
        if (IsAlive && Run.CanSpare(Client))
        {
            Run.Failures[Client.Value] = failure;
            Process.Leave();
            _cluster.BootLater(Client, RetryDelay);
        }
    }

    private void Signal(TaskSignalKind kind, TaskKey key) => Run.Signalled?.Invoke(new TaskSignal(Client, kind, key.Round));

    private void Observe(ClientEffect effect)
    {
        if (effect is ClientEffect.Train train)
        {
            Signal(TaskSignalKind.DownloadEnded, train.Key);
        }
        else if (effect is ClientEffect.Stop)
        {
            IsAlive = false;
            _training?.Cancel();
            _dialler?.End(silently: false);
            Process.OnStopped(this);
        }
        else if (effect is ClientEffect.TaskEnded && _cluster.Options.OnDemand && IsAlive)
        {
            Process.Crash();
        }
    }

    private static Capabilities? Claims(SimulatedRun run, ClientId? site) => run.DescribesMachines
        ? new Capabilities(1, run.Task.Demand.MemoryBytesMin, [ClusterTask.TrainerKind])
        {
            PermitsOwnSums = run.Cluster.Options.PermitsOwnSums,
            SendsClassSums = run.Cluster.Options.PermitsOwnSums,
            Classes = run.Options.Automatic is { WhyNotValidated: null } && site is { } client
                ? Capabilities.ListClasses(run.Task.ExamplesPerClassOf(client), FederationOptions.CellMinDefault) : null,
        }
        : null;
}
