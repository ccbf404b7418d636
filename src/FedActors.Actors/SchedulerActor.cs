using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// <c>/user/aggregator</c>: hosts the life cycle of a leader's runs and supervises one <see cref="AggregatorActor"/> per run.
/// On a cluster member, <c>AggregatorProxy</c> has this role, with the same behaviour and strategy.
/// </summary>
/// <remarks>
/// <para>
/// Messages: every <see cref="LifecycleInput"/>, that is submissions, commands, the sites' decisions and the ends of steps.
/// <see cref="RunScheduler"/> makes the decisions. One timer serves all time-outs, such as <c>run.wait-max</c>.
/// </para>
/// <para>If the scheduler itself fails, it is not restarted: the seed node gives up leadership.</para>
/// </remarks>
internal sealed class SchedulerActor(SupervisedRuns aggregators) : ActorBase
{
    private readonly RunSupervision _children = new(aggregators, Context);

    /// <summary>
    /// Stops a failed aggregator, because its state may be inconsistent. The step that owns it reports
    /// <see cref="LifecycleInput.StepCrashed"/>, and the scheduler decides whether another one resumes from the journal.
    /// </summary>
    public static SupervisorStrategy Supervision => new OneForOneStrategy(_ => Directive.Stop);

    /// <summary>Starts the life cycle of one leadership term.</summary>
    /// <param name="perform">Receives the effects of each input, in order. It must not block.</param>
    public static RunMailbox<LifecycleInput> Start(
        ActorTree tree, RunScheduler scheduler, Func<Instant> clock, Action<LifecycleEffect> perform, ActorLimits limits) =>
        tree.Aggregators.Host<LifecycleInput>(limits, (input, mailbox) =>
        {
            List<LifecycleEffect> effects = [];
            scheduler.Take(clock(), input, effects);
            foreach (LifecycleEffect effect in effects)
            {
                if (effect is LifecycleEffect.StartTimer timer)
                {
                    mailbox.StartTimer(0, timer.Due, new LifecycleInput.TimerFired());
                }
                else
                {
                    perform(effect);
                }
            }
        });

    protected override SupervisorStrategy SupervisorStrategy() => Supervision;

    protected override bool Receive(object message) => _children.Receive(message);

    protected override void PostStop() => aggregators.Detach(Self);
}
