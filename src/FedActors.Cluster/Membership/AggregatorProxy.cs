using Akka.Actor;

namespace FedActors.Cluster.Membership;

/// <summary>
/// Stands for the aggregator in every member's actor system, wherever the store's lease has put it. It answers <see cref="GetRunState"/>, and asks again while
/// the lead changes, for half a minute: the answer comes late then, and is not lost. Where no seed answers in that time, the question fails.
/// </summary>
public sealed class AggregatorProxy : ReceiveActor, IWithTimers
{
    /// <summary>Where it is in each actor system.</summary>
    public const string Path = "/user/aggregator";
    private const int AskingMax = 1000, AttemptsMax = 60;
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(500);

    private readonly Queue<IActorRef> _asking = new();
    private readonly Func<Address?> _seed;
    private readonly SupervisedRuns _runs;
    private int _attempts;

    /// <summary>The proxy of a member.</summary>
    /// <param name="seed">Which seed is said to lead; null where that is not known.</param>
    /// <param name="aggregator">How the run stands that this member leads; null where it leads none.</param>
    public AggregatorProxy(Func<Address?> seed, Func<RunState?> aggregator)
        : this(seed, aggregator, new ActorTree().Aggregators)
    {
    }

    internal AggregatorProxy(Func<Address?> seed, Func<RunState?> aggregator, SupervisedRuns runs)
    {
        (_seed, _runs) = (seed, runs);
        Receive<GetRunState>(_ =>
        {
            if (aggregator() is { } state)
            {
                Sender.Tell(state);
                return;
            }

            if (_asking.Count == AskingMax)
            {
                _asking.Dequeue();
            }

            _asking.Enqueue(Sender);
            if (_asking.Count == 1)
            {
                _attempts = 0;
                Ask();
                Timers.StartPeriodicTimer(nameof(Again), new Again(), AskAgain);
            }
        });
        Receive<RunState>(Answer);
        Receive<Again>(_ =>
        {
            // The lead may have come here meanwhile.
            if (aggregator() is { } state)
            {
                Answer(state);
            }
            else if (++_attempts < AttemptsMax)
            {
                Ask();
            }
            else
            {
                Timers.CancelAll();
                GiveUp();
            }
        });
        Receive<object>(new RunSupervision(runs, Context).Receive);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override SupervisorStrategy SupervisorStrategy() => _runs.Strategy;

    private void Ask()
    {
        if (_seed() is { } seed && seed != Akka.Cluster.Cluster.Get(Context.System).SelfAddress)
        {
            Context.ActorSelection($"{seed}{Path}").Tell(new GetRunState());
        }
    }

    private void Answer(RunState state)
    {
        Timers.CancelAll();
        while (_asking.TryDequeue(out IActorRef? who))
        {
            who.Tell(state);
        }
    }

    /// <summary>Other members' proxies ask again by themselves.</summary>
    private void GiveUp()
    {
        string seed = _seed() is { } known ? $"the last one that did was {known.Host}" : "this member has not been connected with any";
        while (_asking.TryDequeue(out IActorRef? who))
        {
            if (who.Path.Address.HasLocalScope)
            {
                who.Tell(new Status.Failure(new TimeoutException($"No seed that leads a run has answered for {(AttemptsMax * AskAgain).TotalSeconds:0} s; {seed}.")));
            }
        }
    }

    private sealed record Again;
}
