using System.Runtime.ExceptionServices;

namespace FedActors.Federation.InProcess;

/// <summary>
/// Hosts one run in this process, in real time: one aggregator actor, one client actor per site, and threads for the sites'
/// work. The caller supplies the work that each round performs.
/// </summary>
internal sealed class InProcessHost : IDisposable
{
    private const int MailboxLeast = 4096, MessagesPerClient = 8;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(1);
    private static readonly Incarnation Only = new(1);

    // The delay before a failed round is retried. It is short, because no external service needs time to recover.
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(5);

    private readonly RunOptions _run;
    private readonly InProcessSites _sites;
    private readonly ILocalJournal _journal;
    private readonly UpdateStore _updateStore = new();
    private readonly InProcessLinks _links = new();
    private readonly LocalSites _identities;
    private readonly WorkPool _aggregatorWork = new(1);
    private readonly TrainingPool _siteWork;
    private readonly List<Func<Task>> _actors = [];
    private readonly TaskCompletionSource<RunEnd> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isDisposed;

    /// <param name="journal">The journal of committed rounds. The caller owns it.</param>
    public InProcessHost(RunOptions run, InProcessSites sites, ILocalJournal journal)
    {
        // Disable the heartbeat timeout: within one process, a missing heartbeat only means that messages are queued. Sites
        // sign receipts only if the run requires them, because signatures prove nothing when one process holds all keys.
        ReceiptDemand receipts = run.Receipts == ReceiptDemand.Required ? ReceiptDemand.Required : ReceiptDemand.Off;
        _run = run with { Receipts = receipts, RetryDelay = RetryDelay, SilenceMax = TimeSpan.Zero };
        (_sites, _journal, _identities) = (sites, journal, new(sites.SkipsPairMasks));
        _siteWork = new TrainingPool(sites.WorkOf, sites.Threads, waitingMax: Math.Max(1024, sites.Count));
    }

    public WallClock Clock { get; } = new(TimeProvider.System);

    /// <summary>
    /// Returns the aggregator dependencies that training runs and computations have in common. The caller adds the remaining
    /// dependencies.
    /// </summary>
    public AggregatorPorts Ports(IModelStore models, Strategy strategy, Func<ModelVector> initialModel) => new()
    {
        Lead = () => _journal.TakeLease(_run.RunId),
        Journal = _journal,
        Models = models,
        Ledger = _journal.Ledger,
        Secrets = SystemRandomness.Instance,
        OpenBook = _identities.OpenBook,
        Receipts = _journal.Receipts,
        UpdateStore = _updateStore,
        Links = _links,
        Strategy = strategy,
        InitialModel = initialModel,
        Ranges = new PoolRangeRunner(_sites.Threads),
        Clock = Clock.Now,
        Ended = end => _ended.TrySetResult(end),
    };

    /// <summary>Starts the run, or resumes it after the last round in the journal, and returns when the run has ended.</summary>
    /// <param name="stop">Stops the run within two seconds. Committed rounds are kept.</param>
    /// <param name="started">Receives the aggregator.</param>
    public RunEnd Run(
        AggregatorPorts ports, Sha256Digest configuration, CancellationToken stop, Action<IInbox<RunInput>>? started = null)
    {
        IInbox<RunInput> aggregator = SpawnAll(ports, configuration);
        started?.Invoke(aggregator);
        using (stop.Register(() => aggregator.Tell(new RunInput.StopRequested("stopped on request"))))
        {
            ((IAsyncResult)_ended.Task).AsyncWaitHandle.WaitOne();
        }

        Dispose();
        if (_ended.Task.Exception is { InnerException: { } failure })
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        // A stop request may arrive while a round's record is being written, so read the run's final state from the journal.
        RunEnd end = _ended.Task.Result;
        if (end.Reason != RunEndReason.Stopped || _journal.Last(_run.RunId) is not { } last
            || last.Round.Value <= end.CommittedRounds)
        {
            return end;
        }

        ports.Observe?.Invoke(Clock.Now(), new RunEvent.RoundCommitted(last));
        return end with { CommittedRounds = last.Round.Value, Model = last.NextModel };
    }

    /// <summary>
    /// Checks that a resumed run still has its original configuration. If the configuration changed mid-run, the result could
    /// not be reproduced.
    /// </summary>
    /// <exception cref="MalformedInputException">The journal was written under another configuration.</exception>
    public void RequireConfiguration(Sha256Digest configuration)
    {
        if (_journal.Last(_run.RunId) is { } last && last.Configuration != configuration)
        {
            throw new MalformedInputException(
                $"run {_run.RunId}",
                $"round {last.Round} was committed with the configuration digest {last.Configuration.Short}, but the current "
                + $"digest is {configuration.Short}. Resume with the run's original settings (you may change "
                + (_run.Queries is null ? "run.rounds, the targets, " : "")
                + "time-budget, threads and description), or start another run in another directory."
                + (_run.Queries is null ? "" : " To add trees to a finished model, set model.from in the new run."));
        }
    }

    /// <summary>
    /// Stops the sites' worker threads, then the actors, then the aggregator's worker threads, and waits for each to finish.
    /// </summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        _siteWork.Dispose();
        Task.WhenAll(_actors.Select(stop => stop())).GetAwaiter().GetResult();

        // The pool has one thread, so this waits for a write that is in progress.
        _aggregatorWork.RunAsync(() => true).Wait();
        _aggregatorWork.Dispose();
        _identities.Dispose();
    }

    private RunInbox<RunInput> SpawnAll(AggregatorPorts ports, Sha256Digest configuration)
    {
        var machine = new RunMachine(_run, ports.Strategy, CohortSamplers.For(_run, SystemRandomness.Instance), configuration);
        int mailboxMax = Math.Min(1 << 24, Math.Max(MailboxLeast, _sites.Count * MessagesPerClient));
        var limits = new ActorLimits(_aggregatorWork, mailboxMax, Failed);
        RunInbox<RunInput> aggregator = ActorTree.Local.StartAggregator(_run.RunId, machine, _run, ports, limits);
        _actors.Add(() => aggregator.StopAsync(EndMax));
        IInbox<ClientInput>[] clients =
            [.. Enumerable.Range(0, _sites.Count).Select(id => SpawnClient(new ClientId(id), aggregator, ports.Models))];
        _links.Connect(clients);

        // Connect all sites, then register them all, and only then start them. The first round can then select from every site,
        // regardless of start-up timing.
        aggregator.Tell(new RunInput.Population(_sites.Count, _sites.ExamplesOf) { CapabilitiesOf = _sites.CapabilitiesOf });
        foreach (IInbox<ClientInput> client in clients)
        {
            client.Tell(new ClientInput.Start());
        }

        return aggregator;
    }

    private RunInbox<ClientInput> SpawnClient(ClientId id, IInbox<RunInput> aggregator, IModelStore models)
    {
        ClientMachine machine = new SiteSecurity
        {
            Secrets = SystemRandomness.Instance,
            Trust = _identities.Of(id),
            Queries = _run.Queries is { } queries ? QuerySite.Approve(queries, default, _sites.FindTerms?.Invoke(id)) : null,
        }.CreateClient(id, _sites.ExamplesOf(id), _sites.Clients with { HeartbeatInterval = TimeSpan.Zero });
        var executor = new ClientExecutor(machine, new InProcessPort(id, Only, aggregator, models, _updateStore), _siteWork);

        // Use the sites' threads for queries, so that answers are masked in parallel. In a training run, use the aggregator's
        // threads, so that the key exchange is not queued behind training.
        var limits = new ActorLimits(_run.Queries is null ? _aggregatorWork : _siteWork.Threads, MailboxLeast, Failed);
        RunInbox<ClientInput> actor = ActorTree.Local.StartClient($"{_run.RunId}~site{id.Value}", executor, limits);
        _actors.Add(() => actor.StopAsync(EndMax));
        return actor;
    }

    private void Failed(Exception cause) => _ended.TrySetException(cause);
}

/// <summary>The sites of a run in this process, numbered from 0.</summary>
/// <param name="Threads">The number of sites that work concurrently.</param>
internal sealed record InProcessSites(int Count, Func<ClientId, long> ExamplesOf, Func<ClientId, ISiteWork> WorkOf, int Threads)
{
    public ClientOptions Clients { get; init; } = new();

    public Func<ClientId, Capabilities?>? CapabilitiesOf { get; init; }

    /// <summary>Returns the sums that a site accepts, or null if it accepts any.</summary>
    public Func<ClientId, QuerySite?>? FindTerms { get; init; }

    /// <inheritdoc cref="ISiteTrust.SkipsPairMasks"/>
    public bool SkipsPairMasks { get; init; }
}
