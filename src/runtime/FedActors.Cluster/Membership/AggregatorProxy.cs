using Akka.Actor;
using Akka.Event;

namespace FedActors.Cluster.Membership;

/// <summary>
/// The <c>/user/aggregator</c> actor of every cluster member. On the leader it is the singleton that supervises one
/// <c>AggregatorActor</c> per run; on other members it is a proxy for that singleton. It handles <see cref="GetRunState"/>,
/// <see cref="ListRuns"/>, <see cref="SubscribeToRuns"/> and <see cref="UnsubscribeFromRuns"/>. Requests are retried during a
/// failover and fail after 30 seconds without a reply.
/// </summary>
public sealed class AggregatorProxy : RunSupervisor, IWithTimers
{
    /// <summary>The actor's path in each actor system.</summary>
    public const string Path = "/user/aggregator";

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(500);

    private readonly Func<Address?> _seed;
    private readonly ActorBranch _runs;
    private readonly RunFeed? _feed;
    private readonly Subscribers _subscribers;
    private readonly PendingQuestion _state, _list;

    /// <summary>Creates a proxy that supervises no runs.</summary>
    /// <param name="seed">Returns the address of the leading seed node, or null if it is unknown.</param>
    /// <param name="aggregator">Returns the state of the run that this member leads, or null if it leads none.</param>
    public AggregatorProxy(Func<Address?> seed, Func<RunState?> aggregator)
        : this(seed, aggregator, new ActorTree().Aggregators, history: null)
    {
    }

    /// <param name="history">The source of past runs and commits; null on a site's node.</param>
    internal AggregatorProxy(Func<Address?> seed, Func<RunState?> aggregator, ActorBranch runs, IRunHistory? history)
        : base(runs)
    {
        (_seed, _runs, runs.Listener) = (seed, runs, null);
        _feed = history is null ? null : new RunFeed(history, runs, Self);
        _subscribers = new Subscribers(Context, () => _feed?.IsLeading == true ? Self : RemoteLeader());
        _state = new PendingQuestion(Self, () => AskState(aggregator()), NoAnswer);
        _list = new PendingQuestion(Self, AskList, NoAnswer);

        Receive<GetRunState>(_ => _state.Add(Sender));
        Receive<ListRuns>(_ => _list.Add(Sender));
        Receive<RunState>(_state.Answer, _ => IsFromSeed());
        Receive<RunList>(_list.Answer, _ => IsFromSeed());

        Receive<SubscribeToRuns>(wanted => _subscribers.Add(wanted, Sender));
        Receive<UnsubscribeFromRuns>(ended => _subscribers.Remove(ended.Subscriber));
        Receive<FeedRequest>(request => _feed?.Answer(request, Sender), _ => HasSender());
        Receive<FeedReply>(_subscribers.Take, _ => IsFromSeed());

        Receive<Tick>(_ => OnTick());
        Receive<Terminated>(stopped => _subscribers.Remove(stopped.ActorRef));
        Receive<object>(message => _feed?.Receive(message) == true);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Whether any pending work requires the timer. An idle member does not run the timer.</summary>
    private bool NeedsTicks => _state.IsOpen || _list.IsOpen || _subscribers.Any || _feed?.IsActive == true;

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => AggregatorActor.Supervision;

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _runs.Listener = null;
        base.PostStop();
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        bool isHandled = base.AroundReceive(receive, message);
        if (NeedsTicks && !Timers.IsTimerActive(Tick.Instance))
        {
            Timers.StartSingleTimer(Tick.Instance, Tick.Instance, TickInterval);
        }

        return isHandled;
    }

    private void OnTick()
    {
        _state.Tick();
        _list.Tick();
        _subscribers.Tick();
        _feed?.Tick();
    }

    private void AskState(RunState? own)
    {
        if (own is not null)
        {
            _state.Answer(own);
            return;
        }

        RemoteLeader()?.Tell(new GetRunState(), Self);
    }

    private void AskList()
    {
        if (_feed is { IsLeading: true })
        {
            _feed.List(_list.Answer);
            return;
        }

        RemoteLeader()?.Tell(new ListRuns(), Self);
    }

    private ActorSelection? RemoteLeader() =>
        _seed() is { } seed && seed != ((ExtendedActorSystem)Context.System).Provider.DefaultAddress
            ? Context.ActorSelection($"{seed}{Path}")
            : null;

    /// <summary>
    /// Whether the current message has a sender. The relay prevents a node from forging the sender, but not from omitting it.
    /// </summary>
    private bool HasSender() => !Sender.Equals(Context.System.DeadLetters);

    private bool IsFromSeed() => HasSender() && MemberName.Of(Sender.Path.Address) is not { IsSeed: false };

    private TimeoutException NoAnswer()
    {
        string seed = _seed() is { } known
            ? $"the last known leader was {known.Host}"
            : "this member has never been connected to a leader";
        double seconds = (PendingQuestion.AttemptsMax * TickInterval).TotalSeconds;
        return new TimeoutException($"No leader has responded for {seconds:0} s; {seed}.");
    }

    private sealed class Tick : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly Tick Instance = new();
    }
}
