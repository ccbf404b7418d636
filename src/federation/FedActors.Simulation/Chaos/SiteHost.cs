namespace FedActors.Simulation.Chaos;

/// <summary>One process of a node. It hosts the real <see cref="SiteLifecycle"/>, and a part for each followed address.</summary>
internal sealed class SiteHost(LifecycleCluster cluster, SiteLink site, int places)
{
    private readonly SiteLifecycle _lifecycle = new(places);
    private readonly List<PartHost> _parts = [];
    private Instant? _timerDue;

    public SiteLink Site => site;

    public bool IsAlive => site.Node == this;

    public PartHost? FindPart(string address) => _parts.Find(part => part.Address == address);

    /// <summary>Tells the parts that a decision has been made, or that a place may have become free.</summary>
    public void RaiseChange() => _parts.ForEach(part => part.NoteChange());

    public void Leave(PartHost part)
    {
        _parts.Remove(part);
        Take(new SiteInput.Left(part.Address, HasFailed: false));
    }

    /// <returns>The review that the life cycle orders, if any.</returns>
    public SiteEffect.Review? Take(SiteInput input)
    {
        if (!IsAlive)
        {
            return null;
        }

        List<SiteEffect> effects = [];
        _lifecycle.Take(cluster.Now, input, effects);
        SiteEffect.Review? ordered = null;
        foreach (SiteEffect effect in effects)
        {
            switch (effect)
            {
                case SiteEffect.Follow follow: Follow(follow.Address); break;
                case SiteEffect.Review review: ordered = review; break;
                case SiteEffect.Yield yielded: FindPart(yielded.Address)!.Review.Yield(); break;
                case SiteEffect.StartTimer timer when cluster.Now + timer.Due != _timerDue:
                    _timerDue = cluster.Now + timer.Due;
                    cluster.After(timer.Due, () => Take(new SiteInput.TimerFired()));
                    break;
            }
        }

        return ordered;
    }

    private void Follow(string address)
    {
        Invariant.Require(FindPart(address) is null);
        var part = new PartHost(cluster, this, address);
        _parts.Add(part);
        cluster.After(TimeSpan.Zero, () => part.Take(new PartInput.Start()));
    }
}
