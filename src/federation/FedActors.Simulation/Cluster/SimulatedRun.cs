namespace FedActors.Simulation.Cluster;

/// <summary>A simulated run's task and options, and the time at which an operator starts it.</summary>
internal sealed record RunSetup(ClusterTask Task, RunOptions Run, ClientOptions Client, int ModelsKept)
{
    public TimeSpan StartsAt { get; init; }
}

/// <summary>
/// One run of a simulated cluster: its data in the store and on the sites' disks, its state, and the hooks for observing it.
/// </summary>
internal sealed class SimulatedRun
{
    private readonly Dictionary<int, SiteDisk> _disks = [];
    private LocalLifecycle? _lifecycle;
    private int _aggregators;

    public SimulatedRun(SimulatedCluster cluster, int index, RunSetup setup)
    {
        (Cluster, Index, Task, Client) = (cluster, index, setup.Task, setup.Client);
        (StartsAt, ModelsKept) = (setup.StartsAt, setup.ModelsKept);
        // Receipts are disabled, because signatures are randomised and a simulation must be reproducible bit for bit.
        Options = (Task.Computation is { } computation ? setup.Run.ForQueries(QueriesOf(computation))
            : setup.Run.ForModel(Task.InitialModel.Shape)) with { Receipts = ReceiptDemand.Off };
        Journal = cluster.Store.AddJournal(Options.Seed, cluster.Options.Journal);
        Models = new MemoryModelStore(ModelsKept * Task.BlobsPerRound);
        AttackOptions attack = cluster.Options.Attack;
        Malicious = attack.Kind == AttackKind.None ? null : new MaliciousCentres(attack, Task, Options.Seed);
        IsSubmitted = HasBegun = index == 0;
        Wait = cluster.Place is null && setup.Run.WaitMax is { } limit
            ? new SimulatedWait(this, limit, setup.Run.SetupWaitMax)
            : null;
        _lifecycle = HasBegun ? Schedule(beside: null) : null;
    }

    public SimulatedCluster Cluster { get; }

    /// <summary>The run's index among the cluster's runs, which are ordered by start time.</summary>
    public int Index { get; }

    public string Name => Options.RunId;

    public ClusterTask Task { get; }

    public RunOptions Options { get; }

    /// <summary>A query waits for its sites, so only a round of training can close without one that has vanished.</summary>
    public bool LosesVanishedUpdates =>
        Cluster.Options.Vanish is { Probability: > 0, CostsUpdate: true } && Options.Queries is null;

    public ClientOptions Client { get; }

    public TimeSpan StartsAt { get; }

    public int ModelsKept { get; }

    public bool DescribesMachines =>
        Options.TaskSizing.Enabled || Options.Selection.NeedsTimes || Options.IsAutoPaced || Options.CompressesAutomatically
        || Options.Automatic is not null;

    /// <summary>An operator's changes, as recorded in the store.</summary>
    public Steering? Steering { get; private set; }

    public SimulatedJournal Journal { get; }

    public MemoryModelStore Models { get; }

    /// <summary>The record of the last round whose sum this region sent to its parent run.</summary>
    public RoundRecord? Closed { get; set; }

    public ModelSteps Steps { get; } = new();

    public SimulatedFollowUps? FollowUps => field ??= Task.Computation is { HasFollowUps: true } ? new() : null;

    /// <summary>The total size of the uploaded updates in bytes, after compression.</summary>
    public long UploadedBytes { get; set; }

    public long DownloadedBytes { get; set; }

    /// <summary>The simulated malicious sites; null if there are none.</summary>
    public MaliciousCentres? Malicious { get; }

    /// <summary>Whether the operator has started the run.</summary>
    public bool IsSubmitted { get; private set; }

    /// <summary>Whether a leader has opened the run, so that the sites know about it.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>The run's desired state, as recorded in the store.</summary>
    public RunWish DesiredState { get; private set; }

    /// <summary>The number of active scripted pauses. The run resumes when the last one ends.</summary>
    public int Pauses { get; set; }

    /// <summary>Whether every training task of this run fails.</summary>
    public bool IsTrainerBroken { get; set; }

    /// <summary>Why sites have left the run because their training failed, by their numbers.</summary>
    public SortedDictionary<int, NodeFailure> Failures { get; } = [];

    /// <summary>
    /// Whether a site whose training fails may leave. If too few others work, it stays and declines its tasks, so that the run
    /// ends with its reason. A simulated process leaves all of its runs, and one that exists on demand cannot leave.
    /// </summary>
    public bool CanSpare(ClientId site) => Options.Queries is null
        && Cluster is { HasConcurrentRuns: false, Place: null, Options.OnDemand: false }
        && Cluster.Centres - Failures.Keys.Union([site.Value]).Count() >= Options.UploadsMin;

    /// <summary>Null if the run waits without a limit, or belongs to a region, whose parent ends it.</summary>
    public SimulatedWait? Wait { get; }

    public RunEnd? End { get; private set; }

    /// <summary>
    /// Whether seed nodes refuse new sessions for this run. In a cluster with concurrent runs, they do so once the run has
    /// ended.
    /// </summary>
    public bool IsClosed => End is not null && Cluster.HasConcurrentRuns;

    /// <summary>
    /// An earlier run that shares this run's privacy budget and must end before this run can begin; null if there is none.
    /// </summary>
    public string? WaitsFor => (_lifecycle?.Record.State as LifecycleState.Waiting)?.Parties[0];

    /// <summary>Whether the leader should have an aggregator for this run, to perform its step or to report its end.</summary>
    public bool NeedsAggregator => IsSubmitted && !IsClosed && _lifecycle is { Step: not null } or { Record.End: not null };

    /// <summary>The newest aggregator, alive or dead.</summary>
    public AggregatorProcess? Leader { get; private set; }

    /// <summary>The run's clients in the site processes that currently exist.</summary>
    public IEnumerable<SiteClient> Clients => Cluster.Living.Select(process => process.ClientOf(this)).OfType<SiteClient>();

    public Action<AggregatorProcess, Instant, RunEvent>? Observed { get; set; }

    public Action<TaskSignal>? Signalled { get; set; }

    /// <summary>Sees each step of each client, as a node's <see cref="TaskMeter"/> does.</summary>
    public Action<ClientMachine, ClientInput, IReadOnlyList<ClientEffect>>? Stepped { get; set; }

    public Action<AggregatorProcess, ClientMessage>? Speaks { get; set; }

    /// <summary>
    /// Called before each aggregator effect. The callback may kill the aggregator, and returns whether the aggregator is still
    /// alive.
    /// </summary>
    public Func<AggregatorProcess, RoundEffect, bool>? MayPerform { get; set; }

    /// <summary>
    /// Called after each aggregator effect. The callback may kill the aggregator, and returns whether the aggregator is still
    /// alive.
    /// </summary>
    public Func<AggregatorProcess, RoundEffect, bool>? MayGoOn { get; set; }

    public Action<AggregatorProcess, FoldOrder, IUpdateSource>? Folded { get; set; }

    public Action<ClientId, TrainingTask, ModelVector, LocalUpdate.Ready>? Trained { get; set; }

    /// <summary>Called when the answer to a query leaves a site, whether or not it arrives.</summary>
    public Action<ClientId, TaskKey, ModelVector, LocalUpdate.Ready>? Sent { get; set; }

    public Action<RunEnd>? Ended { get; set; }

    public SiteDisk DiskOf(ClientId site) =>
        _disks.TryGetValue(site.Value, out SiteDisk? disk) ? disk : _disks[site.Value] = new SiteDisk();

    /// <summary>Starts the run alongside the others, as an operator would.</summary>
    public void Submit()
    {
        // Simultaneous events can be shuffled, but runs that start together must reach the scheduler in their own order.
        foreach (SimulatedRun run in Cluster.Runs.Take(Index + 1))
        {
            run._lifecycle ??= run.Schedule(Cluster.FirstRun._lifecycle);
        }

        IsSubmitted = true;
        Request(DesiredState);
    }

    /// <summary>Pauses, resumes or stops the run, as an operator would. A stop is final.</summary>
    public void Request(RunWish state)
    {
        DesiredState = DesiredState == RunWish.Stop ? RunWish.Stop : state;
        if (DesiredState == RunWish.Stop)
        {
            _lifecycle?.Stop();
        }

        Cluster.NotifySeeds();
    }

    public void Steer(Steering change)
    {
        Steering = change;
        Leader?.Inbox.Tell(new RunInput.Steer(change) { TurnsMax = change.MembersExpected });
    }

    /// <summary>Lets the run begin with this many sites. No other site is then owed a turn.</summary>
    public void StartShort(int sites) => Steer(new ShortStart(sites, Missing: []).AddTo(Steering ?? new()));

    public string NameSite(ClientId site) =>
        Cluster.Place is null && Task.Computation?.Names is { } names ? names[site.Value] : $"{site}";

    public AggregatorProcess StartAggregator(SeedLane lane, Epoch epoch)
    {
        Leader = new AggregatorProcess(lane, epoch, ++_aggregators);
        Cluster.Place?.Lead();
        if (!HasBegun)
        {
            HasBegun = true;
            foreach (SiteProcess process in Cluster.Living)
            {
                Cluster.Loop.After(Cluster.Network.Delay(), () => process.Join(this));
            }
        }

        return Leader;
    }

    public void OnEnded(AggregatorProcess aggregator, RunEnd end)
    {
        // Only the current lease holder can record the end of a concurrent run. Otherwise a stale leader could unblock the next
        // run that shares the privacy budget.
        bool isFenced = Cluster.HasConcurrentRuns && !Cluster.Store.Lease.IsFenceOf(aggregator.Seed.Self, aggregator.Epoch);
        if (end.Reason == RunEndReason.SteppedDown || isFenced)
        {
            aggregator.Lane.OnAggregatorGone(aggregator, end.Detail);
            return;
        }

        End = end;
        _lifecycle!.EndStep(end);
        Ended?.Invoke(end);
        Cluster.OnRunEnded(this, end);
    }

    private LocalLifecycle Schedule(LocalLifecycle? beside)
    {
        (RunKind kind, RunStep step) =
            Task.Computation is null ? (RunKind.Training, RunStep.Train) : (RunKind.Analysis, RunStep.Compute);
        return new LocalLifecycle(Name, kind, new RunPlan([step]) { Population = Options.Privacy?.Population }, beside);
    }

    private QueryOptions QueriesOf(SimulatedComputation computation)
    {
        (int first, int end) = Cluster.Place is { } region ? (region.First, region.End) : (0, Task.Centres);
        IReadOnlyList<ClientId> cohort =
            computation.Founders ?? [.. Enumerable.Range(first, end - first).Select(site => new ClientId(site))];
        return new QueryOptions(cohort, computation.IsMasked)
        {
            Names = [.. cohort.Select(NameSite)],
            FindNewcomer = site => computation.Newcomers.Contains(site) ? NameSite(site) : null,
            Core = computation.Core,
        };
    }
}
