using System.Runtime.ExceptionServices;

namespace FedActors.Federation.InProcess;

/// <summary>
/// Runs a whole federation in this process in real time: one aggregator actor, one client actor per centre, training on all cores. The
/// same options give the same model, bit for bit, at any number of threads, as long as rounds wait for their whole cohort.
/// </summary>
internal sealed class InProcessFederation : IDisposable
{
    private const int MailboxLeast = 4096, MessagesPerClient = 8;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1);
    private static readonly Incarnation Only = new(1);

    // Nothing outside this process has to recover before a failed round is tried again.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(5);

    private readonly FederationOptions _options;
    private readonly FederatedTask _task;
    private readonly ILocalJournal _journal;
    private readonly IModelStore _models;
    private readonly RunLog _log;
    private readonly ContributionMeter? _contributions;
    private readonly RunOptions _run;
    private readonly ClientOptions _clientOptions;
    private readonly WallClock _clock = new(TimeProvider.System);
    private readonly UpdateStore _updateStore = new();
    private readonly LocalSites _sites = new();
    private readonly WorkPool _aggregatorWork = new(1);
    private readonly TrainingPool _ground;
    private readonly List<Func<Task>> _actors = [];
    private readonly TaskCompletionSource<RunEnd> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDisposed;

    private InProcessFederation(FederationOptions options, FederatedTask task, ILocalJournal journal, IModelStore models, RunLog log, ContributionMeter? contributions)
    {
        (_options, _task, _journal, _models, _log, _contributions) = (options, task, journal, models, log, contributions);

        // Nobody falls silent within one process: what would be taken for silence is a queue of greetings longer than the bound.
        // Sites of one process sign only where they are told to: nobody but this process could be held to it.
        ReceiptDemand receipts = options.Run.Receipts == ReceiptDemand.Required ? ReceiptDemand.Required : ReceiptDemand.Off;
        _run = options.Run.ForModel(task.Shape.Dimension) with { Receipts = receipts, RetryDelay = RetryDelay, SilenceMax = TimeSpan.Zero };
        _clientOptions = options.Clients with { HeartbeatInterval = TimeSpan.Zero };
        _ground = new TrainingPool(CentreOf, options.ThreadCount, waitingMax: Math.Max(1024, task.Centres));
    }

    private ActorTree Tree { get; init; } = null!;

    /// <summary>Starts the run, or goes on after the journal's last round, and returns when it is over.</summary>
    /// <param name="journal">Committed rounds; the caller owns it.</param>
    /// <param name="models">Global models; the caller owns it.</param>
    /// <param name="stop">Ends the run within two seconds; committed rounds stay.</param>
    /// <param name="contributions">Says what each centre's updates were worth; null where nobody asks.</param>
    /// <exception cref="Core.MalformedInputException">The journal is that of another run or configuration, or lacks its model.</exception>
    public static RunEnd Run(
        FederationOptions options, FederatedTask task, ILocalJournal journal, IModelStore models, RunLog log, CancellationToken stop,
        ContributionMeter? contributions = null)
    {
        using var run = new InProcessFederation(options, task, journal, models, log, contributions) { Tree = ActorTree.Local };
        return run.Execute(stop);
    }

    /// <summary>Plays a run in memory, so that its code is compiled. It starts no actor system: a member has only the cluster's.</summary>
    public static void Rehearse(string settings, CancellationToken stop)
    {
        FederationOptions options = FederationReader.ReadText(settings, "rehearsal");
        using var run = new InProcessFederation(
            options, FederatedTaskFactory.Create(options), new MemoryJournal(), new MemoryModelStore(), new RunLog(() => 0), contributions: null)
        {
            Tree = new ActorTree(),
        };
        run.Execute(stop);
    }

    private RunEnd Execute(CancellationToken stop)
    {
        RefuseOtherConfiguration();
        _log.SetOrigin(_clock.Now());
        _log.SetMembers(_task.Centres);
        _log.Recall(_journal.Read(_run.RunId));
        IInbox<RunInput> aggregator = SpawnAll();
        using (stop.Register(() => aggregator.Tell(new RunInput.StopRequested("stopped on request"))))
        {
            ((IAsyncResult)_ended.Task).AsyncWaitHandle.WaitOne();
        }

        Dispose();
        if (_ended.Task.Exception is { InnerException: { } failure })
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        return WithLastCommit(_ended.Task.Result);
    }

    /// <summary>Ends training, actors and the aggregator's work, in this order, and waits for each.</summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        _ground.Dispose();
        Task.WhenAll(_actors.Select(stop => stop())).GetAwaiter().GetResult();
        var last = new LastWork();
        _aggregatorWork.Queue(last);
        last.Done.Wait();
        _aggregatorWork.Dispose();
        _sites.Dispose();
    }

    private IInbox<RunInput> SpawnAll()
    {
        var links = new InProcessLinks();
        var machine = new RunMachine(_run, _task.Strategy, CohortSamplers.For(_run, SystemRandomness.Instance), _options.Configuration);
        var ports = new AggregatorPorts
        {
            Lead = () => _journal.TakeLease(_run.RunId),
            Journal = _journal,
            Models = _models,
            ServerVectors = SharedLayout.ServerOf(SharedLayout.ModelOf(_task.Shape).Dimension, _task.Strategy) is { } shape ? _journal.OpenServerVectors(shape) : null,
            Ledger = _journal.Ledger,
            Secrets = SystemRandomness.Instance,
            OpenBook = _sites.OpenBook,
            Receipts = _journal.Receipts,
            UpdateStore = _updateStore,
            Links = links,
            Strategy = _task.Strategy,
            InitialModel = () => _task.InitialModel,
            Evaluator = _contributions ?? _task.Evaluator,
            Folded = _contributions is { } contributions ? contributions.Take : null,
            Ranges = new PoolRangeRunner(_options.ThreadCount),
            Clock = _clock.Now,
            Observe = (now, happened) =>
            {
                _contributions?.Observe(happened);
                _log.Observe(now, happened);
            },
            Ended = end => _ended.TrySetResult(end),
        };
        int mailboxMax = Math.Min(1 << 24, Math.Max(MailboxLeast, _task.Centres * MessagesPerClient));
        var limits = new ActorLimits(_aggregatorWork, mailboxMax, Failed);
        RunMailbox<RunInput> aggregator = Tree.StartAggregator(_run.RunId, machine, _run, ports, limits);
        _actors.Add(() => aggregator.StopAsync(EndMax));
        IInbox<ClientInput>[] clients = [.. Enumerable.Range(0, _task.Centres).Select(id => SpawnClient(new ClientId(id), aggregator))];
        links.Connect(clients);

        // All centres are connected before any is a member, and members before the first of them greets: the first round already has all
        // to choose from, and who takes part does not depend on who was quickest.
        aggregator.Tell(new RunInput.Population(_task.Centres, _task.ExamplesOf));
        foreach (IInbox<ClientInput> client in clients)
        {
            client.Tell(new ClientInput.Start());
        }

        return aggregator;
    }

    private LocalCentre CentreOf(ClientId client)
    {
        var centre = new LocalCentre(_task.TrainerOf(client)) { Strategies = _options.Strategy.Catalogue };
        return _task.Strategy.NeedsMemory(_options.Run.Local) || _options.Run.SitesKeepState
            ? centre with { Memory = _journal.MemoryOf(client) } : centre;
    }

    private IInbox<ClientInput> SpawnClient(ClientId id, IInbox<RunInput> aggregator)
    {
        ClientMachine machine = new SiteSecurity { Secrets = SystemRandomness.Instance, Trust = _sites.Of(id) }
            .CreateClient(id, _task.ExamplesOf(id), _clientOptions);
        var port = new InProcessPort(id, Only, aggregator, _models, _updateStore);
        var limits = new ActorLimits(_aggregatorWork, MailboxLeast, Failed);
        RunMailbox<ClientInput> actor = Tree.StartClient($"{_run.RunId}~site{id.Value}", new ClientExecutor(machine, port, _ground), limits);
        _actors.Add(() => actor.StopAsync(EndMax));
        return actor;
    }

    private void Failed(Exception cause) => _ended.TrySetException(cause);

    /// <summary>A run goes on under the configuration it began with; another one would make a model that no configuration explains.</summary>
    private void RefuseOtherConfiguration()
    {
        if (_journal.Last(_run.RunId) is { } last && last.Configuration != _options.Configuration)
        {
            throw new MalformedInputException(
                $"run {_run.RunId}",
                $"round {last.Round} was committed with the configuration {last.Configuration.Short}; "
                + $"this one is {_options.Configuration.Short}. "
                + "Go on with the configuration the run began with (run.rounds, targets, time-budget, threads and description may differ), "
                + "or start another run in another directory.");
        }
    }

    /// <summary>A stop may come while a record is being written; what the journal then has counts.</summary>
    private RunEnd WithLastCommit(RunEnd end)
    {
        if (end.Reason != RunEndReason.Stopped || _journal.Last(_run.RunId) is not { } last || last.Round.Value <= end.CommittedRounds)
        {
            return end;
        }

        _log.Observe(_clock.Now(), new RunEvent.RoundCommitted(last));
        return end with { CommittedRounds = last.Round.Value, Model = last.NextModel };
    }
}

/// <summary>The last work of a pool with one thread: when it is done, so is all before it.</summary>
internal sealed class LastWork : IWorkItem
{
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Done => _done.Task;

    public void Execute() => _done.SetResult();

    public void Discard() => _done.SetResult();
}
