using FedActors.Actors;

namespace FedActors.Seed.Hosting;

/// <summary>
/// Hosts a seed node: serves requests, takes part in leader election, and leads the runs while it is the leader.
/// </summary>
internal sealed class SeedHost : ILeadershipHost
{
    // The sum of these timeouts and the web server's shutdown timeout must stay below the overall shutdown timeout.
    private static readonly TimeSpan ReleaseMax = TimeSpan.FromSeconds(2), StoreWorkMax = TimeSpan.FromSeconds(4), SuccessorMax = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan WarmUpEndMax = TimeSpan.FromSeconds(1);

    private static readonly Refusal Stopping = new(
        Reasons.ShuttingDown, "this seed node is stopping; connect to another one, or to this one after it "
            + "restarts.", Retryable: true, RetryAfterMilliseconds: 50);

    private static readonly Refusal WithoutStore = new(
        Reasons.StoreUnavailable, "this seed node has not reached its store yet and retries every second; connect to another "
            + "one, or try again later.",
        Retryable: true, RetryAfterMilliseconds: 1000);

    private readonly ILogger _log;
    private readonly StopRequest _stop;
    private readonly SeedNetwork _network;
    private readonly SeedState _state;
    private readonly SeedView _view;
    private readonly string _name;
    private readonly SeedServices _services;
    private readonly SeedTask? _task;
    private readonly RunAbove? _above;
    private readonly LeadershipDriver _leadership;
    private readonly PeerTransport _transport;
    private readonly LeaderWatch _watch;

    // Null during the warm-up, because a process can host only one cluster member.
    private readonly SeedCluster? _cluster;

    // The current leadership term, and a task that completes when the runs of all terms have finished their work. Only the
    // leadership thread sets these fields.
    private volatile LeaderTerm? _term;
    private volatile Task _ending = Task.CompletedTask;
    private volatile bool _isStopping;

    private SeedHost(
        SeedOptions options, SeedTask? task, FederationStore store, SeedNetwork network, SeedState state, SeedView view, WallClock clock,
        SiteKit kit, ILogger log, StopRequest stop, IOwnActors? actors, RunAbove? above)
    {
        (_network, _state, _log, _stop, _task, _above) = (network, state, log, stop, task, above);
        (_name, _view) = (kit.Identity.Name, view);
        var self = new SeedIncarnation(kit.Identity.Name, Guid.NewGuid());
        _transport = new PeerTransport(new SiteCredentials(kit));
        var history = new RunHistory(view.Catalog, state, () => _term?.Epoch.Value);
        var member = new MemberOptions
        {
            Akka = options.Akka,
            Warn = text => log.Event(LogLevel.Warning, "cluster", text),
            Actors = actors,
            HasClient = above is not null,
            History = history,
        };
        _cluster = options.IsRehearsal ? null
            : new SeedCluster(kit, _transport, network.Cluster, options.Limits.MembersMax, log, member,
                () => state.Current.RunState(kit.Identity.Name));
        ActorTree tree = _cluster?.Tree ?? new ActorTree();
        above?.Tree = tree;
        _services = new SeedServices
        {
            Options = options,
            Tree = tree,
            Store = store,
            Self = self,
            Address = network.Address,
            Router = network.Router,
            State = state,
            Sites = view.Sites,
            Clock = clock.Now,
            OpenBook = () => new CertificateBook(kit.Anchors, TimeProvider.System),
            Identity = CertificateTrust.Of(kit, TimeProvider.System, out _),
            Results = view,
            Resign = (epoch, reason) => Tell(new LeadershipInput.Resigned(epoch, reason)),
        };
        _watch = new LeaderWatch(_transport, gone => Tell(new LeadershipInput.LeaderGone(gone)), resigned => Tell(new LeadershipInput.LeaderResigned(resigned)),
            trouble => log.Event(LogLevel.Error, "watch-trouble", trouble));
        LeadershipOptions lease = options.Lease with { JitterSeed = BitConverter.ToUInt64(self.Boot.ToByteArray()) };
        _leadership = new LeadershipDriver(new LeadershipMachine(self, lease), store.Lease, self, network.Address, lease.TimeToLive, clock.Now, this);
    }

    /// <summary>
    /// Serves until a stop is requested. If the store is unreachable, the seed node cannot lead but still answers requests.
    /// </summary>
    public static HostExit Run(
        SeedOptions options, SeedTask? task, StoreConnection store, SiteKit kit, HostLog log, StopRequest stop,
        IOwnActors? actors = null, Action? started = null)
    {
        using RunAbove? above = UpstreamKit.Open(options) is { } aboveKit ? new RunAbove(options, aboveKit, log, stop) : null;

        // Open the store before listening or writing: if another process or federation owns it, this process must exit.
        bool isOpen = store.TryOpen();
        var clock = new WallClock(TimeProvider.System);
        using var state =
            new SeedState(clock.Now, options.Federation, () => options.IsRehearsal ? RunExports.Muted() : RunExports.Of(
            options.Federation.Export, Environment.GetEnvironmentVariable, trouble => log.Event(LogLevel.Warning, "export-trouble", trouble, ("reason", trouble))));
        var news = new RecentNews(TimeProvider.System);
        log.Copy += news.Hear;
        var view = new SeedView(options, state, store, kit, log, TimeProvider.System) { Above = above, News = news };
        using SeedNetwork network = SeedNetwork.Start(options, store, kit, view, state, log);
        log.Event(LogLevel.Information, "serving", $"seed {kit.Identity.Name} of '{kit.Identity.Federation}' serves "
            + $"{network.Address} (listening on {network.Listening}); store {store.Name}; process {Environment.ProcessId}",
            ("seed", kit.Identity.Name), ("address", network.Address), ("store", store.Name), ("run", view.OwnRun?.Name),
            ("process", Environment.ProcessId));
        if (!isOpen)
        {
            state.SetStoreTrouble(store.Away);
            network.Router.StepDown(WithoutStore);
            if (!store.WaitUntilOpen(stop, state.SetStoreTrouble))
            {
                network.Stop();
                return stop.Wait().Exit;
            }

            state.SetStoreTrouble(null);
        }

        options = options.HasRun ? BegunRun.Resume(options, store.Store, log) : options;
        view.OwnRun = options.HasRun ? options.Federation : null;
        var host = new SeedHost(options, task, store.Store, network, state, view, clock, kit, log, stop, actors, above);
        view.Cluster = () => host._cluster?.Members();
        view.TermChanged = () => host._term?.Changed;
        host._leadership.Start();
        started?.Invoke();
        Task warmUp = options.IsRehearsal ? Task.CompletedTask
            : WarmUp.Begin(options, store.Store, log, stop.Token);
        (string reason, HostExit exit) = stop.Wait();
        if (actors is not null)
        {
            // The program's shutdown tasks may need the sites, which disconnect once this seed node stops leading.
            host._cluster?.PrepareToLeave();
        }

        host.StopAll(reason);

        // Give the warm-up time to delete its temporary files.
        warmUp.Wait(WarmUpEndMax);
        return exit;
    }

    public void Lead(Epoch epoch)
    {
        _watch.Rest();
        _cluster?.Lead();
        _state.Lead(_name, _network.Address, epoch);
        _network.Router.StepDown(Lane.NotYet("the seed node is looking up the active runs"));
        _network.Lanes.Default.ExpectRun();
        LeaderTerm term = _term = new LeaderTerm(_services, epoch);
        var runs = new LifecycleHost(term, _network.Lanes, _task, _stop);
        Task region = _above is null
            ? Task.CompletedTask : Task.Run(new RegionLane(term, runs, _network.Lanes.Default, _above, _stop).RunAsync);
        (_view.Leader, _ending) = (runs, Task.WhenAll(_ending, runs.RunAsync(), region));
    }

    public void StepDown(Epoch epoch, string reason)
    {
        _term?.End(reason);
        (_term, _view.Leader) = (null, null);
        _network.Lanes.Default.Tables.Tell(null);
        _state.NotLead(null, null);
        if (_isStopping)
        {
            _network.Router.Part(Stopping);
        }
        else
        {
            _network.Router.StepDown(NoLeaderYet(reason));
        }
    }

    public void Follow(SeedIncarnation leader, string address, Epoch epoch)
    {
        _state.NotLead((leader.Name, address), epoch);
        _watch.Follow(new Uri(address), epoch);
        _cluster?.Follow(leader, address);
        _network.Router.StepDown(new Refusal(Reasons.NotLeader, $"seed node {leader.Name} is the leader; connect to "
            + $"{address}.", Retryable: true, Leader: address));
    }

    public void NoLeader(string reason)
    {
        _state.NotLead(null, null);
        _watch.Rest();
        if (!_isStopping)
        {
            _network.Router.StepDown(NoLeaderYet(reason));
        }
    }

    public void Report(LeadershipEvent happened)
    {
        _state.Hear(happened);
        if (!_isStopping)
        {
            LeadershipLines.Say(_log, happened);
        }
    }

    private void Tell(LeadershipInput input) => _leadership.Tell(input);

    private static Refusal NoLeaderYet(string reason) =>
        new(Reasons.NoLeader, $"there is currently no leader: {reason.TrimEnd('.')}.", Retryable: true, RetryAfterMilliseconds: 50);

    /// <summary>
    /// Shuts down. The lease is released first, so that a standby can lead while this seed node is still closing its
    /// connections.
    /// </summary>
    private void StopAll(string reason)
    {
        bool wasLeading = _term is not null;
        _isStopping = true;
        _log.Event(LogLevel.Information, "stopping", $"stopping: {reason}", ("reason", reason));
        bool isReleased = _leadership.Stop(ReleaseMax);
        if (!isReleased)
        {
            _log.Event(LogLevel.Warning, "lease-kept", "the store did not respond in time; another seed node will become the "
                + "leader once the lease expires");
        }

        // Leave the cluster in the background, because leaving is slow and must not delay the nodes.
        var leaving = Task.Run(() => _cluster?.Leave());

        // Naming the successor lets nodes reconnect in time for the next round, without trying each seed node.
        _network.Stop(isReleased && wasLeading && _network.PartFromSeeds() ? _leadership.Successor(SuccessorMax) : null);
        leaving.GetAwaiter().GetResult();
        _leadership.Dispose();
        _watch.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _transport.Dispose();
        if (!_ending.Wait(StoreWorkMax))
        {
            _log.Event(LogLevel.Warning, "work-left",
                $"the store did not finish the aggregator's pending operations within {StoreWorkMax.TotalSeconds:0} s; exiting "
                + "anyway. The next leader will resume from what the store has saved");
        }

        _log.Event(LogLevel.Information, "stopped", "stopped");
    }
}
