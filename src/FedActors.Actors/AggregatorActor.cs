using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Leads one run at <c>/user/aggregator/RUN</c>, on the seed node that holds the lease: it broadcasts the model, collects the
/// sites' updates and times out stragglers. <see cref="RunMachine"/> decides, and <see cref="RoundExecutor"/> performs. The phases
/// of a round are in the machine and not in <c>Become</c>, so that the simulator and chaos run the same decisions.
/// </summary>
internal sealed class AggregatorActor : ExecutorActor<RunInput>
{
    private readonly RoundExecutor _executor;

    /// <summary>Creates a stand-alone aggregator and its executor.</summary>
    public AggregatorActor(RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits seat)
        : base(seat) => _executor = new RoundExecutor(machine, ports, TrainingAggregation.For(options, ports));

    internal AggregatorActor(RoundExecutor executor, RunInbox<RunInput> inbox)
        : base(inbox) => _executor = executor;

    /// <summary>
    /// The parent stops a failed aggregator, because its state may be inconsistent. <see cref="SchedulerActor"/> then receives
    /// <see cref="LifecycleInput.StepCrashed"/>, and decides whether another aggregator resumes from the journal.
    /// </summary>
    internal static SupervisorStrategy Supervision { get; } = new OneForOneStrategy(_ => Directive.Stop);

    /// <summary>The props of a stand-alone aggregator.</summary>
    public static Props Props(RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits seat) =>
        Akka.Actor.Props.Create(() => new AggregatorActor(machine, options, ports, seat));

    /// <summary>Chooses the message for an input. The sites' inputs come from their sessions (<c>SessionEndpoint</c>).</summary>
    internal static LocalMessage MessageOf(RunInput input) => input switch
    {
        RunInput.FromClient sent => new FromSite(sent.Client, input),
        RunInput.FollowUpAnswer answer => new FromSite(answer.Client, input),

        // This does not use the site's share, because a refusal would let the site's next session overtake it.
        RunInput.SessionLost => new FromSite(Client: null, input),
        RunInput.Transferring moved => new FromSite(moved.Client, input),
        _ => new Command(input),
    };

    /// <inheritdoc/>
    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // An update (UpdateReady, see RoundMachine.Admit), a heartbeat, the answer to a task or follow-up, or a lost session.
            case FromSite site: Take(site.Input); break;

            // RunTimer.Deadline closes the round without its stragglers. Silence and Reconnect give up on a dropout.
            case TimedOut timeout: Take(new RunInput.TimerDue(timeout.Timer)); break;

            // An update has been added to the sum, or the round has been committed, after which the model is broadcast.
            case WorkDone done: Take(done.ToInput()); break;

            // Pause, steer, stop, or step down for the next leader.
            case Command command: Take(command.Input); break;
            default: base.OnReceive(message); break;
        }
    }

    /// <inheritdoc/>
    protected override void Take(RunInput input) => _executor.Take(input, this);

    /// <summary>Resumes the run from its journal, unless this actor takes over a running executor.</summary>
    protected override void PreStart()
    {
        if (!Inbox.HasBegun)
        {
            _executor.Begin(this);
        }
    }

    /// <summary>Stops a stand-alone aggregator, whose parent may not use <see cref="Supervision"/>.</summary>
    protected override void PostRestart(Exception reason) => Stop(reason);

    private protected override void StartTimer(int key, TimeSpan due, RunInput input) =>
        Timers.StartSingleTimer(key, new TimedOut(((RunInput.TimerDue)input).Timer), due);

    private protected override void PipeBack<T>(Task<T> work, Func<T, RunInput> toInput) =>
        work.PipeTo(Inbox, success: outcome => new WorkDone(() => toInput(outcome)));

    private sealed record FromSite(ClientId? Client, RunInput Input) : LocalMessage
    {
        public override bool IsBounded => true;

        public override ClientId? Site => Client;
    }

    private sealed record TimedOut(RunTimer Timer) : LocalMessage;

    private sealed record WorkDone(Func<RunInput> ToInput) : LocalMessage;

    private sealed record Command(RunInput Input) : LocalMessage;
}
