using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;

namespace FedActors.Cluster.Membership;

/// <summary>
/// A process's cluster membership and its actor system, which is restarted if the cluster removes the member. Thread-safe.
/// </summary>
/// <param name="port">The member's associations; disposed with this instance.</param>
/// <param name="seed">The state that a seed node uses to detect failed members; null on a site's node.</param>
/// <param name="say">Receives log messages about membership changes.</param>
/// <param name="options">The settings and actors that the operator or the host program adds to the actor system.</param>
internal sealed class ClusterMember(AssociationTable port, SeedSetup? seed, Action<string> say, MemberOptions? options = null) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly MemberOptions _options = options ?? new MemberOptions();
    private readonly TaskCompletionSource _mayLeave = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile ActorSystem? _system;
    private volatile Address? _contact;
    private volatile bool _isOver;

    // The valid settings of the akka section; null until the first start.
    private Config? _section;

    /// <summary>All members as this member sees them; empty until it has joined.</summary>
    public IReadOnlyList<MemberView> Members => _system is { } system ? MemberView.Of(Akka.Cluster.Cluster.Get(system).State) : [];

    /// <summary>Called each time this member reaches the Up state.</summary>
    internal Action? IsUp { get; init; }

    /// <summary>The actor system; null if it has not started.</summary>
    public ActorSystem? System => _system;

    /// <summary>
    /// Returns the state of the run that this seed node leads, or null if it leads none. <see cref="AggregatorProxy"/> replies
    /// with it.
    /// </summary>
    public Func<RunState?> Run { get; set; } = () => null;

    /// <summary>
    /// The actors of this process's runs. They move to the new actor system whenever this member restarts its actor system.
    /// </summary>
    public ActorTree Tree { get; } = new();

    /// <summary>The actor system if a cluster has admitted it; otherwise null.</summary>
    private ActorSystem? Admitted => _system is { } system && IsMember(system) ? system : null;

    /// <summary>Starts the actor system before there is a cluster to join. Runs do not wait for the cluster to form.</summary>
    public Task BeginAsync() => InTurnAsync(async () =>
    {
        if (!_isOver)
        {
            _system ??= await StartAsync();
        }
    });

    /// <summary>
    /// Joins the given seed node's cluster, unless this process is already a member. A seed node that passes its own name forms
    /// a new cluster.
    /// </summary>
    /// <param name="known">
    /// The actor system UID that the seed node's cluster has on record for this member. If it differs from the current UID,
    /// this actor system was evicted. Null if the seed node does not know the UID.
    /// </param>
    /// <param name="contactProcess">The UID of the seed node's own actor system; null if it did not send one.</param>
    public Task JoinAsync(MemberName contact, int? known = null, int? contactProcess = null) =>
        JoinAsync(new Greeting(contact, known, contactProcess), Admitted);

    /// <summary>
    /// Returns the actor system UID that the cluster has on record for a member: 0 if there is none, or null if this process
    /// has not joined the cluster yet. A restarted seed node has no record of any member, so all members must join again.
    /// </summary>
    internal int? ProcessOf(MemberName name) => _system is { } system && Akka.Cluster.Cluster.Get(system) is var cluster && cluster.SelfMember.Status == MemberStatus.Up
        ? cluster.State.Members.FirstOrDefault(member => member.Address == name.Address && member.Status != MemberStatus.Down)?.UniqueAddress.Uid ?? 0
        : null;

    internal void OnGreeting(Greeting greeting) => _ = JoinAsync(greeting, Admitted);

    /// <summary>
    /// Returns the greeting handler for a connection that is about to be opened. A greeting frame can remain unread while this
    /// member joins over another connection, so it indicates an eviction only if the actor system was already a member when
    /// this method was called.
    /// </summary>
    internal Action<Greeting> GreetingHandler()
    {
        ActorSystem? admitted = Admitted;
        return greeting => _ = JoinAsync(greeting, admitted);
    }

    /// <summary>
    /// Restarts the actor system if the evicted UID belongs to the current actor system. Eviction notices for earlier actor
    /// systems are ignored.
    /// </summary>
    internal void OnPutOut(int? process)
    {
        if (_system is { } system && Akka.Cluster.Cluster.Get(system).SelfUniqueAddress.Uid == process)
        {
            _ = PutOutAsync(system);
        }
    }

    /// <summary>
    /// Runs the program's shutdown tasks that precede leaving the cluster, for a caller that must stay connected until they end.
    /// <see cref="LeaveAsync"/> continues the shutdown.
    /// </summary>
    public Task PrepareToLeaveAsync() => InTurnAsync(async () =>
    {
        _isOver = true;
        if (_system is { } system)
        {
            await MemberShutdown.RunUntilLeavingAsync(system, _mayLeave.Task);
        }
    });

    /// <summary>
    /// Runs the coordinated shutdown, in which this member leaves the cluster. If the other members do not confirm that in time,
    /// they detect the departure themselves.
    /// </summary>
    /// <param name="timeMax">How long to wait for the other members. It does not limit the program's shutdown tasks.</param>
    /// <param name="connectedMax">The longer timeout that applies while a connection is open.</param>
    public Task LeaveAsync(TimeSpan timeMax, TimeSpan connectedMax = default) => InTurnAsync(async () =>
    {
        _isOver = port.IsEnding = true;
        if (_system is not { } system)
        {
            return;
        }

        var cluster = Akka.Cluster.Cluster.Get(system);
        if (Members.Count == 0)
        {
            MemberShutdown.StopCluster(cluster);
        }

        MemberShutdown.OnPhase(system, CoordinatedShutdown.PhaseClusterExiting,
            () => _ = LimitExitAsync(cluster, timeMax, connectedMax));
        _mayLeave.TrySetResult();

        // Shut down while still connected, so that the other members are notified and do not treat the shutdown as a failure.
        await ShutDownAsync(system, CoordinatedShutdown.ClrExitReason.Instance);
        _system = null;
    });

    public async ValueTask DisposeAsync()
    {
        await InTurnAsync(async () =>
        {
            _isOver = true;
            _mayLeave.TrySetResult();
            await EndAsync(_system, CoordinatedShutdown.ClrExitReason.Instance);
        });
        port.Dispose();
    }

    /// <summary>
    /// Akka fills a new member's cluster state one event at a time. The leader event follows all member events, so the list of
    /// members is complete once there is a leader.
    /// </summary>
    private static bool IsMember(ActorSystem system) => Akka.Cluster.Cluster.Get(system) is
        { SelfMember.Status: not (MemberStatus.Removed or MemberStatus.Down), State.Leader: not null };

    /// <param name="admitted">
    /// The actor system that was a cluster member before the greeting frame was sent, or null if there was none.
    /// </param>
    private Task JoinAsync(Greeting greeting, ActorSystem? admitted) => InTurnAsync(async () =>
    {
        _contact = greeting.Seed.Address;
        if (_isOver)
        {
            return;
        }

        if (greeting.Known is { } known && (IsEvicted(admitted, known) || IsStranger(greeting.Seed, greeting.SeedProcess)))
        {
            await StartAnewAsync();
        }

        _system ??= await StartAsync();
        Akka.Cluster.Cluster.Get(_system).Join(_contact);
    });

    private bool IsEvicted(ActorSystem? admitted, int known) =>
        admitted is not null && admitted == _system && Akka.Cluster.Cluster.Get(admitted).SelfUniqueAddress.Uid != known;

    /// <summary>
    /// Whether the given seed node is missing from this member's cluster. Akka ignores gossip from an unknown member, even if
    /// the gossip announces that the member has joined.
    /// </summary>
    private bool IsStranger(MemberName contact, int? process) => _system is { } system && IsMember(system) && !Akka.Cluster.Cluster.Get(system).State.Members.Any(
        member => member.Address == contact.Address && member.Status != MemberStatus.Down && (process is null || member.UniqueAddress.Uid == process));

    private async Task<ActorSystem> StartAsync()
    {
        _section ??= ReviewSettings();
        ActorSystem? system = null;
        try
        {
            system = Create(_section);
            AkkaInternals.RequireSettings((ExtendedActorSystem)system);
            await (_options.Actors?.StartAsync(system) ?? Task.CompletedTask);
            return system;
        }
        catch (Exception error)
        {
            string[] changed = [.. AkkaSetting.ListAll(_section).Select(setting => setting.Path)];
            Warn($"{port.Self} is not a cluster member, because its actor system failed to start: {error.Message}"
                + (system is null && changed.Length > 0 ? $" Check {string.Join(", ", changed)}." : ""));
            await EndAsync(system, CoordinatedShutdown.UnknownReason.Instance);
            throw;
        }
    }

    private Config ReviewSettings()
    {
        if (AkkaInternals.FindVersionWarning(typeof(ActorSystem).Assembly.GetName().Version!) is { } warning)
        {
            Warn(warning);
        }

        return AkkaReview.ReadSection(_options.Akka, (path, problem) => Warn($"{path} {problem}"));
    }

    private void Warn(string text) => (_options.Warn ?? say)(text);

    private ActorSystem Create(Config section)
    {
        Setup[] setups = seed is null ? [new AssociationSetup(port)] : [new AssociationSetup(port), seed];
        ActorSystem system = _options.Actors?.Create(port.Self, section, setups)
            ?? ActorSystems.Create(MemberName.System, MemberSettings.Of(port.Self, section), setups);
        MemberShutdown.OnPhase(system, CoordinatedShutdown.PhaseBeforeServiceUnbind, () => OnShutdown(system));
        if (seed is null)
        {
            system.ActorOf(ActorProps.Of(() => new Farewell()), "farewell");
        }
        else
        {
            SeedSetup.Begin(system, seed.Relay);
        }

        if (_options.Actors is null && section.HasPath("akka.loglevel"))
        {
            system.EventStream.Subscribe(system.ActorOf(ActorProps.Of(() => new AkkaLog(Logging.LogLevelFor(system.Settings.LogLevel), say)), "log"), typeof(LogEvent));
        }

        Akka.Cluster.Cluster cluster = Akka.Cluster.Cluster.Get(system);
        cluster.RegisterOnMemberUp(() => _ = UpAsync(cluster));
        cluster.RegisterOnMemberRemoved(() => _ = PutOutAsync(system));
        Action putOut = () => _ = PutOutAsync(system);
        system.ActorOf(ActorProps.Of(() => new PutOutListener(putOut, seed)), "put-out");
        system.ActorOf(ActorProps.Of(() => new UndeliveredMessages(say)), "untravelled");
        Props aggregator = ActorProps.Of(() => new AggregatorProxy(() => _contact, () => Run(), Tree.Aggregators, _options.History));
        Tree.Aggregators.HostIn(system, aggregator);
        if (seed is null || _options.HasClient)
        {
            Tree.Clients.HostIn(system, ActorProps.Of(() => new ClientSupervisor(Tree.Clients)));
        }

        return system;
    }

    /// <summary>
    /// Handles the Up event. Akka's cluster state, which <see cref="ProcessOf"/> reads, lags slightly behind the event.
    /// </summary>
    private async Task UpAsync(Akka.Cluster.Cluster cluster)
    {
        while (!cluster.IsTerminated && (cluster.State.Leader is null
            || cluster.SelfMember.Status is (MemberStatus.Removed or MemberStatus.Joining or MemberStatus.WeaklyUp)))
        {
            await Task.Delay(10);
        }

        if (_contact is { } contact && MemberName.Of(contact) is { } seed && ProcessOf(seed) == 0)
        {
            // Another seed node has become leader in the meantime and formed a separate cluster, so join that cluster.
            await JoinAsync(seed, known: 0);
            return;
        }

        say($"{port.Self} is a member of the cluster");
        IsUp?.Invoke();
    }

    /// <summary>
    /// Restarts and rejoins after an eviction, because the other members will never communicate with this actor system again.
    /// </summary>
    private Task PutOutAsync(ActorSystem old) => InTurnAsync(async () =>
    {
        if (!_isOver && _system == old)
        {
            await StartAnewAsync();
            Akka.Cluster.Cluster.Get(_system!).Join(_contact!);
        }
    });

    /// <summary>Tells the program if it began the shutdown itself. A member that was asked to leave rejoins instead.</summary>
    private void OnShutdown(ActorSystem system)
    {
        bool hasLeft = CoordinatedShutdown.Get(system).ShutdownReason is CoordinatedShutdown.ClusterLeavingReason;
        if (_options.Actors is { } actors && !_isOver && _system == system && !hasLeft)
        {
            _isOver = true;
            actors.OnShutdown();
        }
    }

    private async Task StartAnewAsync()
    {
        say($"{port.Self} is no longer a cluster member: it was unreachable for too long, or the seed nodes have restarted; "
            + "rejoining");
        await EndAsync(_system, CoordinatedShutdown.ClusterDowningReason.Instance);
        _system = await StartAsync();
    }

    /// <summary>Stops waiting for the other members to let this one exit, once the time is up.</summary>
    private async Task LimitExitAsync(Akka.Cluster.Cluster cluster, TimeSpan timeMax, TimeSpan connectedMax)
    {
        long began = port.Time.GetTimestamp();
        Task ended = cluster.System.WhenTerminated;
        do
        {
            await ended.WaitAsync(timeMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!ended.IsCompleted && port.IsConnected && port.Time.GetElapsedTime(began) < connectedMax);

        // An exiting member waits only for its own tasks.
        if (cluster.SelfMember.Status != MemberStatus.Exiting)
        {
            MemberShutdown.StopCluster(cluster);
        }
    }

    /// <summary>Shuts an actor system down without leaving the cluster, as Akka.NET does for a member that was downed.</summary>
    private async Task EndAsync(ActorSystem? system, CoordinatedShutdown.Reason reason)
    {
        if (system is not null)
        {
            (_system, port.IsEnding) = (null, true);
            MemberShutdown.StopCluster(Akka.Cluster.Cluster.Get(system));
            await ShutDownAsync(system, reason);
        }
    }

    private async Task ShutDownAsync(ActorSystem system, CoordinatedShutdown.Reason reason)
    {
        if (!await MemberShutdown.RunAsync(system, reason))
        {
            Warn($"the actor system of {port.Self} has not stopped in time, and is abandoned");
        }
    }

    private async Task InTurnAsync(Func<Task> action)
    {
        // Continue on another thread, because starting an actor system takes about a second.
        await Task.Yield();
        await _turn.WaitAsync();
        try
        {
            await action();
        }
        finally
        {
            _turn.Release();
        }
    }
}
