namespace FedActors.Simulation.Cluster;

/// <summary>One life of a centre's node: its executor, its machine's speed, and its training in virtual time.</summary>
internal sealed class SiteClient : IClientPort, ITrainingService
{
    /// <summary>A node that stopped itself is started again by its operator, if no other of its site runs by then.</summary>
    private static readonly TimeSpan OperatorDelay = TimeSpan.FromSeconds(5);

    private readonly SimulatedCluster _cluster;
    private readonly ClientMachine _machine;
    private readonly SimulatedProcess<ClientInput> _process;
    private readonly Device _device;
    private readonly SeededRandom _random;
    private readonly SiteTransfers _transfers;
    private readonly SeedDialler? _dialler;
    private Training? _training;
    private bool _leaving;

    /// <param name="life">Tells the random numbers of this life from those of the centre's other lives.</param>
    public SiteClient(SimulatedCluster cluster, ClientId client, Incarnation incarnation, int life)
    {
        _cluster = cluster;
        Client = client;
        Incarnation = incarnation;
        Region = cluster.Regions.Count == 0 ? null : cluster.Regions[client.Value].Leader;
        _device = Device.Draw(cluster.Options.Devices, cluster.Options.Run.Seed, client.Value);
        _transfers = new SiteTransfers(cluster, this, _device);
        _random = new SeededRandom(cluster.Options.Run.Seed, life, client.Value, RandomPurpose.Schedule);
        _machine = new ClientMachine(client, cluster.Task.ExamplesOf(client), cluster.Options.Client, Claims(cluster))
        {
            IsRegion = Region is not null,
            Secrets = new SeededSecrets(cluster.Options.Run.Seed, life, client.Value, RandomPurpose.Keys) { Agreements = cluster.Agreements },
            Trust = cluster.Sites.Of(client),
            Memory = cluster.Options.OnDemand ? null : cluster.DiskOf(client).Seen,
        };
        // What a region had finished, its centres still have.
        IFinishedUpdates? disk = cluster.Options.OnDemand || Region is not null ? null : cluster.DiskOf(client);
        _process = new SimulatedProcess<ClientInput>(cluster.Loop.Time, new ClientExecutor(_machine, this, Region?.Bridge ?? (ITrainingService)this, Observe, disk).Take, cluster.Fail);
        if (!cluster.Options.OnDemand)
        {
            _dialler = new SeedDialler(cluster, this);
            _process.Tell(new ClientInput.Start(disk?.Load()));
        }

        Region?.Bridge!.Connect(Region.Inbox, _process);
    }

    public ClientId Client { get; }

    public Incarnation Incarnation { get; }

    /// <summary>The aggregator of the region that this is for the run above; null for a centre.</summary>
    public AggregatorProcess? Region { get; }

    public bool IsAlive { get; private set; } = true;

    public ClientMachine Machine => _machine;

    /// <summary>Its connection to the seed it took for the leader; null while there is none, and for centres that exist only for a task.</summary>
    public SiteSession? Session => _dialler?.Session;

    /// <summary>Whether the next update is to be full of NaN.</summary>
    public bool PoisonNext { get; set; }

    /// <summary>Whether the next update is to claim a thousand times its examples.</summary>
    public bool ForgeNext { get; set; }

    private bool Remembers => _cluster.Task.Strategy.NeedsMemory(_cluster.Options.Run.Local) || _cluster.Options.Run.SitesKeepState;

    /// <summary>Looks for the leader, or has found it from the beginning.</summary>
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

    /// <summary>There is a session again: greet the one who leads now.</summary>
    public void OnConnected() => _process.Tell(new ClientInput.Connected());

    public void OnSessionLost(SiteSession session)
    {
        if (IsAlive && _dialler is { } dialler && dialler.Session == session)
        {
            dialler.OnSessionLost();
        }
    }

    public void Receive(ClientMessage message)
    {
        if (message is ClientMessage.TrainTask task && _machine.Task != task.Key)
        {
            MayVanish(task);
        }

        if (IsAlive)
        {
            _process.Tell(new ClientInput.FromAggregator(message));
        }
    }

    /// <summary>The process dies without a word; its machine closes its connections, unless that is gone too.</summary>
    public void Crash(bool silently = true)
    {
        if (IsAlive)
        {
            IsAlive = false;
            _training?.Cancel();
            _process.Kill();
            _dialler?.End(silently);
            _cluster.OnGone(this);
        }
    }

    public void Leave()
    {
        _leaving = true;
        _process.Tell(new ClientInput.Leave());
    }

    public void Send(AggregatorMessage message) => _cluster.SendUp(this, message);

    public void Fetch(TaskKey key, Sha256Digest model, IInbox<ClientInput> replyTo) => _transfers.Fetch(key, model, replyTo);

    public void Upload(TaskKey key, LocalUpdate.Ready update, IInbox<ClientInput> replyTo) => _transfers.Upload(key, update, replyTo);

    void IClientPort.Cancel(TaskKey key) => _transfers.Cancel(key);

    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        _training?.Cancel();
        _training = new Training(this, key, task, model, replyTo);
        _training.Begin(_device.DurationOf(task.Local, _cluster.Task.ExpectedExamplesOf(Client), _cluster.Options.Devices, _random));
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
        if (Remembers)
        {
            _cluster.DiskOf(client).Memory.Settle(round);
        }
    }

    public void Cancel(TaskKey key)
    {
        if (_training?.Key == key)
        {
            _training.Cancel();
        }
    }

    /// <summary>The centre may vanish at any point from here to a little after its expected end.</summary>
    private void MayVanish(ClientMessage.TrainTask task)
    {
        VanishOptions vanish = _cluster.Options.Vanish;
        if (_cluster.FaultsAreOver || !_random.NextBool(vanish.Probability))
        {
            return;
        }

        TimeSpan expected = _device.DurationOf(task.Local, _cluster.Task.ExpectedExamplesOf(Client), _cluster.Options.Devices, _random)
            + _device.DownloadOf(_cluster.Task.ModelBytes) + _device.UploadOf((long)(_cluster.Task.ModelBytes * task.Local.Compression.BitsPerValue / 32));
        _cluster.Loop.After(expected * (1.2 * _random.NextDouble()), () =>
        {
            if (IsAlive)
            {
                Crash();
                _cluster.StayAway(Client, vanish.ReturnsAfter);
            }
        });
    }

    private LocalUpdate Tamper(LocalUpdate result)
    {
        if (result is not LocalUpdate.Ready ready)
        {
            return result;
        }

        if (PoisonNext)
        {
            PoisonNext = false;
            float[] values = [.. ready.Values];
            values[^1] = float.NaN;
            return new LocalUpdate.Ready(values, ready.Note with { Body = Sha256Digest.Of(values) });
        }

        if (ForgeNext)
        {
            ForgeNext = false;
            return ready with { Note = ready.Note with { Examples = ready.Note.Examples * 1000 } };
        }

        return result;
    }

    private void Observe(ClientEffect effect)
    {
        if (effect is ClientEffect.Stop)
        {
            IsAlive = false;
            _training?.Cancel();
            _dialler?.End(silently: false);
            _cluster.OnGone(this);
            if (!_leaving)
            {
                _cluster.BootLater(Client, OperatorDelay);
            }
        }
        else if (effect is ClientEffect.TaskEnded && _cluster.Options.OnDemand && IsAlive)
        {
            Crash();
        }
    }

    /// <summary>One training: the real job runs on real threads from now on; its result is taken when virtual time says it is done.</summary>
    private sealed class Training(SiteClient centre, TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo) : LoopEvent
    {
        private Func<CancellationToken, LocalUpdate>? _work;
        private TrainingTask? _asked;
        private ParallelJobs.Job<LocalUpdate>? _job;
        private StagedMemory? _staged;
        private TimeSpan _duration;
        private long _beganAt;
        private bool _isOver;

        public TaskKey Key => key;

        public void Begin(TimeSpan duration)
        {
            (_duration, _beganAt) = (duration, centre._cluster.Loop.Microseconds);
            Work(task);
            centre._cluster.Loop.After(duration, this);
        }

        /// <summary>In the place of all steps those are trained that would be done by now, and one in any case.</summary>
        public void Finish()
        {
            if (_isOver)
            {
                return;
            }

            int steps = task.Local.StepsOn(centre._cluster.Task.ExpectedExamplesOf(centre.Client));
            double now = centre._cluster.Loop.Microseconds - _beganAt, perStep = _duration.TotalMicroseconds / steps;
            int done = (int)Math.Clamp(now / perStep, 1, steps);
            _job?.Cancel();
            Work(task with { Local = task.Local with { StepsMax = done } });
            centre._cluster.Loop.After(TimeSpan.FromMicroseconds(Math.Max(0, (done * perStep) - now)), this);
        }

        public void Cancel()
        {
            _isOver = true;
            _job?.Cancel();
        }

        public override void Occur()
        {
            if (_isOver || !centre.IsAlive)
            {
                return;
            }

            _isOver = true;
            LocalUpdate result = centre.Tamper(_job is not null ? _job.Wait() : (_work ?? WorkOf(_asked!))(CancellationToken.None));
            _staged?.Write();
            if (result is LocalUpdate.Ready trained)
            {
                centre._cluster.Trained?.Invoke(centre.Client, task, model, trained);
            }

            replyTo.Tell(result switch
            {
                LocalUpdate.Ready ready => new ClientInput.Trained(key, ready),
                LocalUpdate.None none => new ClientInput.TrainingFailed(key, none.Reason),
                _ => throw new Core.InvariantBrokenException($"Training gave {result.GetType().Name}."),
            });
        }

        private void Work(TrainingTask asked)
        {
            _asked = asked;
            if (!centre._cluster.Task.IsSynthetic)
            {
                _job = centre._cluster.Jobs.Start(WorkOf(asked));
            }
            else if (centre._cluster.Malicious is not null)
            {
                // Made now, because it knows the round that is open now; any other is made when it is done.
                _work = WorkOf(asked);
            }
        }

        private Func<CancellationToken, LocalUpdate> WorkOf(TrainingTask asked)
        {
            ClusterTask cluster = centre._cluster.Task;
            var local = new LocalCentre(cluster.TrainerOf(centre.Client)) { Strategies = cluster.Strategies };
            if (centre.Remembers)
            {
                _staged = new StagedMemory(centre._cluster.DiskOf(centre.Client).Memory);
                local = local with { Memory = _staged };
            }

            return centre._cluster.Malicious?.WorkOf(local, asked, model, centre._cluster.Leader?.Machine.Round?.Plan)
                ?? (cancellation => LocalRound.Run(local, asked, model, cancellation));
        }
    }

    private static Capabilities? Claims(SimulatedCluster cluster) => cluster.Options.DescribesMachines
        ? new Capabilities(1, cluster.Task.Demand.MemoryBytesMin, [ClusterTask.TrainerKind]) { MasksMetrics = true }
        : null;
}
