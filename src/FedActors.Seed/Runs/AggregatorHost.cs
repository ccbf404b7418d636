using FedActors.Actors;

namespace FedActors.Seed.Runs;

/// <summary>One aggregator in this seed: its actor, its threads, and the way it ends.</summary>
internal sealed class AggregatorHost
{
    // A seed with 11,000 nodes hears each of them within a heartbeat; more than this waiting means that the actor does not keep up.
    private const int MailboxCapacity = 1 << 17;
    private static readonly TimeSpan EndMax = TimeSpan.FromSeconds(30);

    private readonly AggregatorHostOptions _options;
    private readonly LeaderEpoch _epoch;
    private readonly WorkPool _work = new(1);
    private readonly RunMailbox<RunInput> _actor;
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<RunEnd> _result = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private WishWatch? _wishes;
    private RunWish _wish;
    private bool _isClosed;

    /// <summary>Starts it; quick, for what asks the store runs on the work pool.</summary>
    public AggregatorHost(AggregatorHostOptions options, Epoch epoch)
    {
        (_options, _epoch) = (options, new LeaderEpoch(epoch));
        FederationOptions federation = options.Federation;
        int dimension = options.Task.Shape.Dimension;
        RunOptions run = options.Cohort is { } cohort ? federation.Run.ForQueries(cohort)
            : options.Asking(federation.Run.ForModel(dimension)) with { Demand = new TaskDemand(federation.TrainerKind, dimension) };
        var machine = new RunMachine(run, options.Task.Strategy, CohortSamplers.For(run, SystemRandomness.Instance), federation.Configuration);
        Receipts = run.Receipts == ReceiptDemand.Off ? null : new OfferedReceipts(run.RunId, options.OpenBook);
        AggregatorPorts ports = Ports();
        _actor = options.Tree.StartAggregator(options.Run, machine, run, ports, new ActorLimits(_work, MailboxCapacity, Fail));
    }

    public Epoch Epoch => _epoch.Epoch;

    public IInbox<RunInput> Actor => _actor;

    /// <summary>Checks receipts where offers come in; null where the run keeps none.</summary>
    public OfferedReceipts? Receipts { get; }

    /// <summary>How its rounds have ended, or why it has crashed. Never completes once it has stepped down.</summary>
    public Task<RunEnd> Result => _result.Task;

    /// <summary>Completes when it has stepped down and asks nothing of the store any more.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    public void LookForWish()
    {
        lock (_gate)
        {
            _wishes?.Look();
        }
    }

    public void Fail(Exception cause)
    {
        if (!_epoch.IsOver)
        {
            _result.TrySetException(cause);
        }
    }

    /// <summary>It decides nothing from now on, and nobody hears it any more. Work in hand ends by itself; the store refuses what it still tries.</summary>
    public void StepDown(string reason)
    {
        _epoch.End();
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            _wishes?.Dispose();
        }

        Actor.Tell(new RunInput.StepDown(reason));
        Ended = End();
    }

    private async Task End()
    {
        await _actor.StopAsync(EndMax);

        // The actor is gone, but a record or a model of it may still be on its way to the store; what waits behind that is not begun any more.
        var last = new LastWork();
        _work.Queue(last);
        await last.Done;
        _work.Dispose();
        await (_wishes?.Ended ?? Task.CompletedTask);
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
                // First of all: a seed of another configuration writes nothing, and models are sorted out only once the run is known.
                _wish = Open(run);
                return Epoch;
            },
            Opened = last => _options.Opened(Epoch, last, _wish),
            Wish = () => _wish,
            Journal = region ?? store.OpenJournal(_options.Self),
            Closed = region,
            Models = models,
            Queries = _options.Queries,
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

    private RunWish Open(RunInStore run)
    {
        RunWish wish = run.Open();
        if (run.Correction is { } correction)
        {
            _options.Corrected(correction);
        }

        lock (_gate)
        {
            _wishes = _isClosed ? null : new WishWatch(run, wish, _options.Quorum, input => Actor.Tell(input));
        }

        return wish;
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
    /// <summary>The run's name, also while its columns or scores are added up under other names.</summary>
    public required string Run { get; init; }

    public required FederationOptions Federation { get; init; }

    public required ActorTree Tree { get; init; }

    public required SeedTask Task { get; init; }

    public required FederationStore Store { get; init; }

    public required SeedIncarnation Self { get; init; }

    public required int ModelsKept { get; init; }

    public required IUpdateStore UpdateStore { get; init; }

    /// <summary>Where a robust rule keeps updates that memory has no room for.</summary>
    public required string StackDirectory { get; init; }

    public required IClientLinks Links { get; init; }

    /// <summary>Where a region meets the run above; null where there is none.</summary>
    public RegionBridge? Above { get; init; }

    /// <summary>Chooses the queries of a computation; null for training, and in a region.</summary>
    public IQuerySource? Queries { get; init; }

    /// <summary>The sites of a computation; null for training.</summary>
    public QueryOptions? Cohort { get; init; }

    /// <summary>How a region asks its sites, which differs from the run's settings.</summary>
    public Func<RunOptions, RunOptions> Asking { get; init; } = run => run;

    /// <summary>Reads from the store how operators have changed the quorum of a run.</summary>
    public Func<QuorumChange> Quorum { get; init; } = () => QuorumChange.None;

    /// <summary>Opens a book of the sites in a cohort that masks its updates.</summary>
    public required Func<ISiteBook> OpenBook { get; init; }

    /// <summary>By which receipts are countersigned; null where the kit cannot sign.</summary>
    public ISiteTrust? Identity { get; init; }

    /// <summary>Told of each model that nodes may be asked to train next, on the work pool; it is not to be kept.</summary>
    public required Action<Sha256Digest, ModelVector> Chosen { get; init; }

    /// <summary>Told of each step that can be fetched in the place of a model, on the work pool.</summary>
    public Action<Sha256Digest, Sha256Digest, CodedUpdate>? Stepped { get; init; }

    public required Func<Instant> Clock { get; init; }

    /// <summary>Told how the store has the run when a new aggregator begins, from the work pool's thread.</summary>
    public Action<Epoch, RoundRecord?, RunWish> Opened { get; init; } = (_, _, _) => { };

    /// <summary>Told which settings a run without a committed round had before it took this seed's.</summary>
    public Action<string> Corrected { get; init; } = _ => { };

    public Action<Instant, RunEvent> Observe { get; init; } = (_, _) => { };

    /// <summary>Called with the reason if the store shows that a newer epoch leads.</summary>
    public required Action<Epoch, string> Fenced { get; init; }
}
