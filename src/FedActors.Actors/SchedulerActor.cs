namespace FedActors.Actors;

/// <summary>
/// Hosts the life cycle of the leader's runs for one term. It receives submissions, commands, the sites' decisions and the ends
/// of steps. <see cref="RunScheduler"/> decides. If this actor fails, its parent stops it, and the seed node resigns.
/// </summary>
/// <param name="perform">Receives the effects of each input, in order. It must not block.</param>
internal sealed class SchedulerActor(
    RunInbox<LifecycleInput> inbox, RunScheduler scheduler, Func<Instant> clock, Action<LifecycleEffect> perform)
    : ExecutorActor<LifecycleInput>(inbox)
{
    // One timer serves all time-outs, such as run.wait-max.
    private const int NextTimeout = 0;

    protected override void Take(LifecycleInput input)
    {
        List<LifecycleEffect> effects = [];
        scheduler.Take(clock(), input, effects);
        foreach (LifecycleEffect effect in effects)
        {
            switch (effect)
            {
                case LifecycleEffect.StartTimer timer:
                    Host.StartTimer(NextTimeout, timer.Due, new LifecycleInput.TimerFired());
                    break;
                default: perform(effect); break;
            }
        }
    }
}
