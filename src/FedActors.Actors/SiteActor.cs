using Akka.Actor;

namespace FedActors.Actors;

/// <summary>
/// <c>/user/client</c>: hosts the life cycle of a site's runs and supervises one <see cref="ClientActor"/> per run. On a cluster
/// member, <c>ClientSupervisor</c> has this role, with the same behaviour and strategy.
/// </summary>
/// <remarks>
/// <para>
/// Messages: every <see cref="SiteInput"/>, that is the leader's list and offers, the results of reviews, and the ends of runs.
/// <see cref="SiteLifecycle"/> makes the decisions, and its one timer delays retries. Worker threads read data and run steps.
/// </para>
/// <para>If the life cycle itself fails, it is not restarted: the node exits.</para>
/// </remarks>
internal sealed class SiteActor(SupervisedRuns clients) : ActorBase
{
    private readonly RunSupervision _children = new(clients, Context);

    /// <summary>
    /// Restarts a failed client, up to ten times a minute. After that the client is stopped, and the site declines the run as
    /// <see cref="DeclineCause.Unavailable"/> until <see cref="SiteLifecycle.Retry"/> has passed.
    /// </summary>
    public static SupervisorStrategy Supervision =>
        new OneForOneStrategy(ActorLimits.RestartsMax, ActorLimits.RestartsWithin, _ => Directive.Restart);

    /// <summary>Starts the life cycle of one node.</summary>
    /// <param name="perform">Receives the effects of each input, in order. It must not block.</param>
    public static RunMailbox<SiteInput> Start(
        ActorTree tree, SiteLifecycle site, Func<Instant> clock, Action<SiteEffect> perform, ActorLimits limits) =>
        tree.Clients.Host<SiteInput>(limits, (input, mailbox) =>
        {
            List<SiteEffect> effects = [];
            site.Take(clock(), input, effects);
            foreach (SiteEffect effect in effects)
            {
                if (effect is SiteEffect.StartTimer timer)
                {
                    mailbox.StartTimer(0, timer.Due, new SiteInput.TimerFired());
                }
                else
                {
                    perform(effect);
                }
            }
        });

    protected override SupervisorStrategy SupervisorStrategy() => Supervision;

    protected override bool Receive(object message) => _children.Receive(message);

    protected override void PostStop() => clients.Detach(Self);
}
