namespace FedActors.Actors;

/// <summary>
/// Hosts the life cycle of all runs during one leadership term. It receives <see cref="LifecycleInput"/>, and
/// <see cref="RunScheduler"/> makes the decisions. If this actor fails, the seed node gives up leadership.
/// </summary>
internal sealed class SchedulerActor(RunMailbox<LifecycleInput> mailbox) : ExecutorActor<LifecycleInput>(mailbox)
{
    /// <param name="perform">Receives the effects of each input, in order. It must not block.</param>
    public static RunMailbox<LifecycleInput> Start(
        ActorTree tree, RunScheduler scheduler, Func<Instant> clock, Action<LifecycleEffect> perform, ActorLimits limits)
    {
        var mailbox = new RunMailbox<LifecycleInput>(limits) { Registry = tree.Aggregators };
        mailbox.Take = input =>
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
        };
        tree.Aggregators.Add("_scheduler", mailbox, ActorProps.Of(() => new SchedulerActor(mailbox)));
        return mailbox;
    }

    protected override void Take(LifecycleInput input) => Mailbox.Take(input);
}
