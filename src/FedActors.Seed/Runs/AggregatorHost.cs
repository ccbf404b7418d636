using FedActors.Actors;

namespace FedActors.Seed.Runs;

/// <summary>Hosts one aggregator: its actor, its threads and its shutdown.</summary>
internal sealed class AggregatorHost
{
    // The mailbox capacity, which is enough for many heartbeats from each of 11,000 nodes. A longer backlog means that the
    // actor cannot keep up.
    private const int MailboxCapacity = 1 << 17;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(30);

    private readonly AggregatorHostOptions _options;
    private readonly LeaderEpoch _epoch;
    private readonly WorkPool _work = new(1);
    private readonly RunInbox<RunInput> _actor;
    private readonly TaskCompletionSource<RunEnd> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RunWish _wish;
    private bool _isClosed;

    /// <summary>Starts the aggregator. This returns quickly, because store operations run on the work pool.</summary>
    public AggregatorHost(AggregatorHostOptions options, Epoch epoch)
    {
        (_options, _epoch) = (options, new LeaderEpoch(epoch));
        FederationOptions federation = options.Federation;
        int dimension = options.Task.Shape.Dimension;
        RunOptions run = options.Cohort is { } cohort ? options.Asking(federation.Run).ForQueries(cohort)
            : options.Asking(federation.Run.ForModel(options.Task.Shape))
                with { Demand = new TaskDemand(federation.TrainerKind, dimension) };
        if (run.Selection.Own is { } own)
        {
            // The steps that agree on columns and pool scores ask all sites.
            var named = options.IsMain ? own with { NameOf = options.NameOf } : null;
            run = run with { Selection = run.Selection with { Own = named } };
        }

        if (run.Rule is IOwnRule rule)
        {
            run = run with { Rule = rule.WithNames(options.NameOf) };
        }

        var machine = new RunMachine(run, options.Task.Strategy, CohortSamplers.For(run, SystemRandomness.Instance), federation.Configuration);
        Receipts = run.Receipts == ReceiptDemand.Off ? null : new OfferedReceipts(run.RunId, options.OpenBook);
        AggregatorPorts ports = Ports();
        _actor = options.Tree.StartAggregator(options.Run, machine, run, ports, new ActorLimits(_work, MailboxCapacity, Fail));
    }

    public Epoch Epoch => _epoch.Epoch;

    public IInbox<RunInput> Actor => _actor;

    /// <summary>Validates the receipts of incoming update offers; null if the run keeps no receipts.</summary>
    public OfferedReceipts? Receipts { get; }

    /// <summary>
    /// The outcome of the rounds, or the exception that crashed the aggregator. The task never completes if the aggregator has
    /// stepped down.
    /// </summary>
    public Task<RunEnd> Result => _result.Task;

    /// <summary>Completes when the aggregator has stepped down and has no pending store operations.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    public void Fail(Exception cause)
    {
        if (!_epoch.IsOver)
        {
            _result.TrySetException(cause);
        }
    }

    /// <summary>
    /// Stops the aggregator from making decisions or sending messages. Work in progress runs to completion, but the store
    /// rejects its writes.
    /// </summary>
    public void StepDown(string reason)
    {
        _epoch.End();
        if (Interlocked.Exchange(ref _isClosed, true))
        {
            return;
        }

        Actor.Tell(new RunInput.StepDown(reason));
        Ended = End();
    }

    private async Task End()
    {
        await _actor.StopAsync(EndMax);

        // The actor has stopped, but a write of a record or model may still be in progress. Wait for that write; work queued
        // behind it is not started.
        await _work.RunAsync(() => true);
        _work.Dispose();
    }

    private AggregatorPorts Ports()
    {
        FederationStore store = _options.Store;
        FederationOptions federation = _options.Federation;
        ModelShape? shape = _options.Cohort is null ? _options.Task.Shape : null;
        ModelShape? kept = shape is null ? null : SharedLayout.ServerOf(SharedLayout.ModelOf(shape).Dimension, _options.Task.Strategy);
        IModelStore OpenModels() => store.OpenModels(federation.Run.RunId, shape, _options.Self, Epoch, _options.ModelsKept);
        var run = new RunInStore(
            store.Runs, federation, _options.Task, OpenModels, _options.Self, Epoch, hasRounds: () => store.LastEntry(federation.Run.RunId) is not null,
            whole => store.KeepWhole(whole, _options.Self, Epoch));
        var models = new FencedModels(OpenModels, _options.Chosen);
        RegionJournal? region = federation.Run.IsRegion ? new RegionJournal(store.OpenJournal(_options.Self), store.OpenClosedRounds(_options.Self), run.BeginWith) : null;
        return new AggregatorPorts
        {
            Lead = () =>
            {
                // Open the run first: a seed node with a different configuration must write nothing, and models may be pruned
                // only once the run is known.
                _wish = run.Open();
                return Epoch;
            },
            Opened = last => _options.Opened(Epoch, last, _wish),
            Journal = region ?? store.OpenJournal(_options.Self),
            Closed = region,
            Models = models,
            Queries = _options.Queries,

            // A receipt is for an answer in a record, so with receipts every query takes a round.
            FollowUps = _options.FollowUps is { } links && Receipts is null ? new FencedFollowUps(links, _epoch) : null,
            FollowedUp = _options.FollowedUp,
            ServerVectors = kept is not null || _options.Queries is not null
                ? new FencedModels(() => store.OpenServerVectors(federation.Run.RunId, kept, _options.Self, Epoch), (_, _) => { })
                : null,
            Ledger = store.OpenLedger(_options.Self),
            Secrets = SystemRandomness.Instance,
            OpenBook = _options.OpenBook,
            ValidateReceipt = Receipts is { } offered ? offered.Validate : null,
            Receipts = store.Receipts,
            Identity = _options.Identity,
            UpdateStore = new FencedUpdateStore(_options.UpdateStore, _epoch),
            StackDirectory = _options.StackDirectory,
            Links = new FencedLinks(_options.Links, _epoch),
            Strategy = _options.Task.Strategy,
            Above = _options.Above,
            InitialModel = () => run.InitialModel(models),
            ClosesInPlace = true,
            Stepped = _options.Stepped,
            Evaluator = _options.Task.Evaluator,
            Ranges = new PoolRangeRunner(federation.ThreadCount),
            Clock = _options.Clock,
            Standstills = _options.Standstills,
            Observe = (now, happened) =>
            {
                if (!_epoch.IsOver)
                {
                    _options.Observe(now, happened);
                }
            },
            Ended = OnEnded,
        };
    }

    private void OnEnded(RunEnd end)
    {
        if (_epoch.IsOver)
        {
            return;
        }

        if (end.Reason == RunEndReason.SteppedDown)
        {
            _options.Fenced(Epoch, end.Detail);
        }
        else
        {
            _result.TrySetResult(end);
        }
    }
}

internal sealed record AggregatorHostOptions
{
    /// <summary>The name of the main run. It stays the same while a sub-run sums the run's columns or scores.</summary>
    public required string Run { get; init; }

    public required FederationOptions Federation { get; init; }

    /// <summary>Whether pauses and quorum changes apply. They do not apply to the short sums of columns and scores.</summary>
    public bool IsSteered { get; init; }

    /// <summary>Whether these are the run's own rounds, and not those of a sub-run.</summary>
    public bool IsMain { get; init; }

    public required ActorTree Tree { get; init; }

    public required SeedTask Task { get; init; }

    public required FederationStore Store { get; init; }

    public required SeedIncarnation Self { get; init; }

    public required int ModelsKept { get; init; }

    public required IUpdateStore UpdateStore { get; init; }

    /// <summary>The directory to which a robust aggregation rule spills updates that do not fit in memory.</summary>
    public required string StackDirectory { get; init; }

    public required IClientLinks Links { get; init; }

    public required Func<ClientId, string> NameOf { get; init; }

    /// <summary>A region's bridge to its parent run; null if this federation is not a region.</summary>
    public RegionBridge? Above { get; init; }

    /// <summary>Chooses the queries of a computation; null for training and in a region.</summary>
    public IQuerySource? Queries { get; init; }

    /// <summary>Sends the follow-up queries of a computation; null for training.</summary>
    public FollowUpLinks? FollowUps { get; init; }

    /// <inheritdoc cref="RoundPorts.FollowedUp"/>
    public Action<Query, FollowUpEnd>? FollowedUp { get; init; }

    /// <summary>The sites of a computation; null for training.</summary>
    public QueryOptions? Cohort { get; init; }

    /// <summary>Adjusts the cohort size and quorum that a region uses to select its sites.</summary>
    public Func<RunOptions, RunOptions> Asking { get; init; } = run => run;

    /// <summary>Opens the lookup of site certificates that secure aggregation uses.</summary>
    public required Func<ISiteBook> OpenBook { get; init; }

    /// <summary>The identity that countersigns receipts; null if the kit cannot sign.</summary>
    public ISiteTrust? Identity { get; init; }

    /// <summary>
    /// Called on the work pool with each model that nodes may be asked to train next. The callback must not retain the model.
    /// </summary>
    public required Action<Sha256Digest, ModelVector> Chosen { get; init; }

    /// <summary>Called on the work pool with each delta that nodes can fetch instead of a whole model.</summary>
    public Action<Sha256Digest, Sha256Digest, CodedUpdate>? Stepped { get; init; }

    public required Func<Instant> Clock { get; init; }

    /// <inheritdoc cref="RoundPorts.Standstills"/>
    public Func<IReadOnlyList<Standstill>>? Standstills { get; init; }

    /// <summary>Called on the work pool with the run's stored state when a new aggregator begins.</summary>
    public Action<Epoch, RoundRecord?, RunWish> Opened { get; init; } = (_, _, _) => { };

    public Action<Instant, RunEvent> Observe { get; init; } = (_, _) => { };

    /// <summary>
    /// Called with the reason if the store shows that this leader has been superseded by one with a newer epoch.
    /// </summary>
    public required Action<Epoch, string> Fenced { get; init; }
}
