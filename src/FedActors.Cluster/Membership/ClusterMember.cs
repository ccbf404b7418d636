using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;

namespace FedActors.Cluster.Membership;

/// <summary>
/// A process's membership and its one actor system, which restarts if the cluster removes the member. Safe for many threads.
/// </summary>
/// <param name="port">The member's port; disposed with this.</param>
/// <param name="seed">What a seed judges others by; null for a data centre.</param>
/// <param name="say">Told in a sentence what becomes of the membership.</param>
/// <param name="options">What an operator or a program adds to the actor system.</param>
internal sealed class ClusterMember(AssociationTable port, SeedSetup? seed, Action<string> say, MemberOptions? options = null) : IAsyncDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly MemberOptions _options = options ?? new MemberOptions();
    private volatile ActorSystem? _system;
    private volatile Address? _contact;
    private bool _isOver;

    /// <summary>Everybody, as this member sees it; nobody before it is one.</summary>
    public IReadOnlyList<MemberView> Members => _system is { } system ? MemberView.Of(Akka.Cluster.Cluster.Get(system).State) : [];

    /// <summary>Told each time that this is a member that the others know.</summary>
    internal Action? IsUp { get; init; }

    /// <summary>The actor system; null where it has not started.</summary>
    public ActorSystem? System => _system;

    /// <summary>How the run stands that this seed leads; null where it leads none. <see cref="AggregatorProxy"/> answers with it.</summary>
    public Func<RunState?> Run { get; set; } = () => null;

    /// <summary>The runs of this process. Each actor system of this member hosts their actors.</summary>
    public ActorTree Tree { get; } = new();

    /// <summary>Starts the actor system before there is anybody to join. Runs do not wait for it.</summary>
    public Task BeginAsync() => InTurnAsync(async () =>
    {
        if (!_isOver)
        {
            _system ??= await StartAsync();
        }
    });

    /// <summary>Joins the cluster of that seed, unless this is a member already; a seed that names itself begins one.</summary>
    /// <param name="known">By which process the cluster knows this member, as the seed says; another one than this has been put out. Null where it cannot say.</param>
    /// <param name="contactProcess">The seed's own process; null where it has not said it.</param>
    public Task JoinAsync(MemberName contact, int? known = null, int? contactProcess = null)
    {
        // What the seed says is of this moment: by the time that it is this call's turn, the seed may have let this member in.
        ActorSystem? forgotten = known is not null && _system is { } present && IsMember(present) && Akka.Cluster.Cluster.Get(present).SelfUniqueAddress.Uid != known ? present : null;
        return InTurnAsync(async () =>
        {
            _contact = contact.Address;
            if (_isOver)
            {
                return;
            }

            if ((forgotten is not null && forgotten == _system) || (known is not null && IsStranger(contact, contactProcess)))
            {
                await StartAnewAsync();
            }

            _system ??= await StartAsync();
            Akka.Cluster.Cluster.Get(_system).Join(_contact);
        });
    }

    /// <summary>
    /// The number of the process by which the cluster knows a member: 0 where it does not, null where this one is no member yet. A seed that has begun anew
    /// knows nobody, and who was a member with the one before must join again.
    /// </summary>
    internal int? ProcessOf(MemberName name) => _system is { } system && Akka.Cluster.Cluster.Get(system) is var cluster && cluster.SelfMember.Status == MemberStatus.Up
        ? cluster.State.Members.FirstOrDefault(member => member.Address == name.Address && member.Status != MemberStatus.Down)?.UniqueAddress.Uid ?? 0
        : null;

    internal void OnGreeting(Greeting greeting) => _ = JoinAsync(greeting.Seed, greeting.Known, greeting.SeedProcess);

    /// <summary>Starts anew if the actor system with that number is the present one; news of an earlier one changes nothing.</summary>
    internal void OnPutOut(int? process)
    {
        if (_system is { } system && Akka.Cluster.Cluster.Get(system).SelfUniqueAddress.Uid == process)
        {
            _ = PutOutAsync(system);
        }
    }

    /// <summary>Leaves in order; the others find out by themselves where that takes too long.</summary>
    /// <param name="connectedMax">How long it may take instead while there is a connection.</param>
    public Task LeaveAsync(TimeSpan timeMax, TimeSpan connectedMax = default) => InTurnAsync(async () =>
    {
        _isOver = port.IsEnding = true;
        if (_system is { } system && Members.Count > 0)
        {
            long began = port.Time.GetTimestamp();
            Task leaving = Akka.Cluster.Cluster.Get(system).LeaveAsync();
            do
            {
                await leaving.WaitAsync(timeMax).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            while (!leaving.IsCompleted && port.IsConnected && port.Time.GetElapsedTime(began) < connectedMax);

            // While there still is a connection, so that the others hear of it and do not take it for a failure.
            await EndAsync();
        }
    });

    public async ValueTask DisposeAsync()
    {
        await InTurnAsync(async () =>
        {
            _isOver = true;
            await EndAsync();
        });
        port.Dispose();
    }

    private static bool IsMember(ActorSystem system) => Akka.Cluster.Cluster.Get(system).SelfMember.Status is not (MemberStatus.Removed or MemberStatus.Down);

    /// <summary>Whether this is in a cluster in which it does not see that seed. Akka takes no news from a stranger, not even that it has joined.</summary>
    private bool IsStranger(MemberName contact, int? process) => _system is { } system && IsMember(system) && !Akka.Cluster.Cluster.Get(system).State.Members.Any(
        member => member.Address == contact.Address && member.Status != MemberStatus.Down && (process is null || member.UniqueAddress.Uid == process));

    private async Task<ActorSystem> StartAsync()
    {
        ActorSystem? system = null;
        try
        {
            system = Create();
            AkkaInternals.RequireSettings((ExtendedActorSystem)system);
            await (_options.Actors?.StartAsync(system) ?? Task.CompletedTask);
            return system;
        }
        catch (Exception error)
        {
            say($"{port.Self} is no member of the cluster, because its actor system does not start: {error.Message}");
            await (system?.Terminate() ?? Task.CompletedTask);
            throw;
        }
    }

    private ActorSystem Create()
    {
        Config settings = MemberSettings.Of(port.Self, _options);
        Setup[] setups = seed is null ? [new AssociationSetup(port)] : [new AssociationSetup(port), seed];
        ActorSystem system = _options.Actors?.Create(settings, setups) ?? Start(settings, setups);
        if (seed is null)
        {
            system.ActorOf(ActorProps.Of(() => new Farewell()), "farewell");
        }
        else
        {
            SeedSetup.Begin(system, seed.Relay);
        }

        if (_options.Actors is null && ConfigurationFactory.ParseString($"akka : {_options.Akka}").HasPath("akka.loglevel"))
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
        system.ActorOf(aggregator, ActorTree.AggregatorName);
        if (seed is null || _options.HasClient)
        {
            system.ActorOf(ActorProps.Of(() => new ClientSupervisor(Tree.Clients)), ActorTree.ClientName);
        }

        return system;
    }

    /// <summary>As ActorSystem.Create, which with setups also looks for an app.config, and for that loads what reads XML: 5 MB in each data centre's process.</summary>
    private static ActorSystemImpl Start(Config settings, Setup[] setups)
    {
        var system = new ActorSystemImpl(MemberName.System, settings, ActorSystemSetup.Create(setups));

        // Akka leaves that to its loggers; there are none, and everything would be logged to nobody.
        system.EventStream.SetLogLevel(Logging.LogLevelFor(system.Settings.LogLevel));
        system.Start();
        return system;
    }

    /// <summary>This is a member. Akka's state of the cluster, by which <see cref="ProcessOf"/> answers, says so a moment later than its event.</summary>
    private async Task UpAsync(Akka.Cluster.Cluster cluster)
    {
        while (!cluster.IsTerminated && cluster.SelfMember.Status is (MemberStatus.Removed or MemberStatus.Joining or MemberStatus.WeaklyUp))
        {
            await Task.Delay(10);
        }

        if (_contact is { } contact && MemberName.Of(contact) is { } seed && ProcessOf(seed) == 0)
        {
            // Another seed has taken the lead meanwhile, and has a cluster of its own.
            await JoinAsync(seed, known: 0);
            return;
        }

        say($"{port.Self} is a member of the cluster");
        IsUp?.Invoke();
    }

    /// <summary>The others do not talk with this actor system any more, and never will.</summary>
    private Task PutOutAsync(ActorSystem old) => InTurnAsync(async () =>
    {
        if (!_isOver && _system == old)
        {
            await StartAnewAsync();
            Akka.Cluster.Cluster.Get(_system!).Join(_contact!);
        }
    });

    private async Task StartAnewAsync()
    {
        say($"the cluster does not know {port.Self} any more: it was away for too long, or the seeds have begun anew; it joins again");
        await EndAsync();
        _system = await StartAsync();
    }

    private async Task EndAsync()
    {
        if (_system is { } system)
        {
            (_system, port.IsEnding) = (null, true);
            await system.Terminate();
        }
    }

    private async Task InTurnAsync(Func<Task> action)
    {
        // Never on the thread of whoever asks: an actor system takes a second to start.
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
