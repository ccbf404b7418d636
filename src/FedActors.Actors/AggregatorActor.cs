using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Leads one run: broadcasts the model and collects the sites' updates, with a timeout for stragglers. <see cref="RunMachine"/>
/// makes the decisions and <see cref="RoundExecutor"/> carries them out. The actor's path is <c>/user/aggregator/RUN</c> on the
/// seed node that holds the lease.
/// </summary>
public sealed class AggregatorActor : ExecutorActor<RunInput>
{
    private readonly RoundExecutor _executor;

    /// <summary>Creates a stand-alone aggregator and its executor.</summary>
    public AggregatorActor(RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits seat)
        : base(seat) => _executor = new RoundExecutor(machine, ports, TrainingAggregation.For(options, ports));

    internal AggregatorActor(RoundExecutor executor, RunMailbox<RunInput> mailbox)
        : base(mailbox) => _executor = executor;

    /// <summary>
    /// Stops a failed aggregator, because its state may be inconsistent. The next aggregator resumes from the journal.
    /// </summary>
    internal static SupervisorStrategy Supervision => new OneForOneStrategy(_ => Directive.Stop);

    /// <summary>The props of a stand-alone aggregator.</summary>
    public static Props Props(RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits seat) =>
        Akka.Actor.Props.Create(() => new AggregatorActor(machine, options, ports, seat));

    /// <inheritdoc/>
    protected override void PreStart()
    {
        if (IsStandAlone)
        {
            _executor.Begin(this);
        }
    }

    /// <inheritdoc/>
    protected override void Take(RunInput input) => _executor.Take(input, this);

    /// <summary>Stops the aggregator instead of restarting it. This method is called only for a stand-alone aggregator.</summary>
    protected override void PostRestart(Exception reason) => Mailbox.Fail(reason);
}
