namespace FedActors.Actors;

/// <summary>
/// Hosts the life cycle of a site's runs. It receives the leader's list and offers, the results of reviews, and the ends of runs.
/// <see cref="SiteLifecycle"/> decides, and the node's threads read data and run the steps.
/// </summary>
/// <param name="perform">Receives the effects of each input, in order. It must not block.</param>
internal sealed class SiteActor(RunInbox<SiteInput> inbox, SiteLifecycle site, Func<Instant> clock, Action<SiteEffect> perform)
    : ExecutorActor<SiteInput>(inbox)
{
    private const int NextRetry = 0;

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Consider request: request.Reply.SetResult(Decide(request.Offer)); break;
            default: base.OnReceive(message); break;
        }
    }

    protected override void Take(SiteInput input) => Decide(input);

    /// <summary>Unlike a client, a failed life cycle cannot recover, so the node exits.</summary>
    protected override void PostRestart(Exception reason) => Stop(reason);

    private SiteEffect.Review? Decide(SiteInput input)
    {
        SiteEffect.Review? ordered = null;
        List<SiteEffect> effects = [];
        site.Take(clock(), input, effects);
        foreach (SiteEffect effect in effects)
        {
            switch (effect)
            {
                case SiteEffect.StartTimer timer: Host.StartTimer(NextRetry, timer.Due, new SiteInput.TimerFired()); break;
                case SiteEffect.Review review: ordered = review; break;
                default: perform(effect); break;
            }
        }

        return ordered;
    }

    /// <summary>Asks whether an offered run must be reviewed. The reply is null if the last review still holds.</summary>
    public sealed record Consider(SiteInput.Offered Offer) : Request<SiteEffect.Review?>;
}
