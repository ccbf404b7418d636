namespace FedActors.Seed.Runs;

/// <summary>One epoch of this seed, and whether it is over: set by the leadership's thread, read by the aggregator's.</summary>
internal sealed class LeaderEpoch(Epoch epoch)
{
    private volatile bool _isOver;

    public Epoch Epoch => epoch;

    public bool IsOver => _isOver;

    public void End() => _isOver = true;
}

/// <summary>The sessions as one aggregator sees them: once it leads no more, nobody hears it.</summary>
internal sealed class FencedLinks(IClientLinks sessions, LeaderEpoch epoch) : IClientLinks
{
    public void Send(ClientId client, Incarnation incarnation, ClientMessage message)
    {
        if (!epoch.IsOver)
        {
            sessions.Send(client, incarnation, message);
        }
    }

    public void SendToAll(ClientMessage message)
    {
        if (!epoch.IsOver)
        {
            sessions.SendToAll(message);
        }
    }

    public void Hold() => sessions.Hold();

    public void Release() => sessions.Release();
}

/// <summary>
/// The models of the run, opened when first needed: that asks the store and belongs on the work pool, not on the leadership's thread. Whoever
/// hands models out is told of each before any node is asked to train it.
/// </summary>
internal sealed class FencedModels(Func<IModelStore> open, Action<Sha256Digest, ModelVector> chosen) : IModelStore
{
    private readonly Lazy<IModelStore> _models = new(open, LazyThreadSafetyMode.PublicationOnly);

    public Sha256Digest Put(ModelVector model)
    {
        Sha256Digest digest = _models.Value.Put(model);
        chosen(digest, model);
        return digest;
    }

    public void Keep(Sha256Digest digest) => _models.Value.Keep(digest);

    public void KeepBest(Sha256Digest digest) => _models.Value.KeepBest(digest);

    public ModelVector? Find(Sha256Digest digest) => _models.Value.Find(digest);
}

/// <summary>The spool as one aggregator sees it: once it leads no more, it can throw away nothing that the next one may need.</summary>
internal sealed class FencedUpdateStore(IUpdateStore spool, LeaderEpoch epoch) : IUpdateStore
{
    public IUpdateSource? Find(ClientId client, Sha256Digest digest) => epoch.IsOver ? null : spool.Find(client, digest);

    public void Drop(ClientId client, Sha256Digest digest)
    {
        if (!epoch.IsOver)
        {
            spool.Drop(client, digest);
        }
    }

    public void Drop(ClientId client)
    {
        if (!epoch.IsOver)
        {
            spool.Drop(client);
        }
    }
}
