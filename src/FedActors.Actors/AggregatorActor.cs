using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// Leads one run: broadcasts the model and collects the sites' updates, with a timeout for stragglers. <see cref="RunMachine"/>
/// makes the decisions and <see cref="RoundExecutor"/> carries them out. The actor's path is <c>/user/aggregator/RUN</c> on the
/// seed node that holds the lease.
/// </summary>
/// <remarks>
/// <para>Messages (<see cref="RunInput"/>):</para>
/// <list type="bullet">
/// <item><see cref="RunInput.Start"/> begins the round after the journal's last record.</item>
/// <item><see cref="RunInput.FromClient"/> carries a heartbeat, an accepted or declined task, or a finished update.</item>
/// <item><see cref="RunInput.SessionLost"/> starts a site's grace period.</item>
/// <item><see cref="RunInput.ForRound"/> returns background work: an update was added, or a round was committed.</item>
/// <item><see cref="RunInput.SetWish"/> pauses or resumes the run, and <see cref="RunInput.StopRequested"/> ends it.</item>
/// <item><see cref="RunInput.StepDown"/> leaves the run to the next leader.</item>
/// </list>
/// <para>Time-outs for stragglers (<see cref="RunInput.TimerDue"/>):</para>
/// <list type="bullet">
/// <item><see cref="RunTimer.Resend"/> repeats the tasks that are not acknowledged.</item>
/// <item><see cref="RunTimer.Deadline"/> (<c>run.deadline</c>) closes the round with its quorum, or fails the attempt.</item>
/// <item><see cref="RunTimer.Silence"/> and <see cref="RunTimer.Reconnect"/> give up on a silent or disconnected site.</item>
/// <item><see cref="RunTimer.Masking"/> ends a stage of secure aggregation without the missing replies.</item>
/// <item><see cref="RunTimer.Retry"/> begins the next attempt.</item>
/// </list>
/// <para>Supervision: the parent stops a failed aggregator; see <see cref="SchedulerActor.Supervision"/>.</para>
/// </remarks>
public sealed class AggregatorActor : ExecutorActor<RunInput>
{
    private readonly RoundExecutor _executor;

    /// <summary>Creates a stand-alone aggregator and its executor.</summary>
    public AggregatorActor(RunMachine machine, RunOptions options, AggregatorPorts ports, ActorLimits seat)
        : base(seat) => _executor = new RoundExecutor(machine, ports, TrainingAggregation.For(options, ports));

    internal AggregatorActor(RoundExecutor executor, RunMailbox<RunInput> mailbox)
        : base(mailbox) => _executor = executor;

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
