namespace FedActors.Seed.Runs;

/// <summary>
/// A leadership epoch and whether it has ended. Written by the leadership thread and read by the aggregator's thread.
/// </summary>
internal sealed class LeaderEpoch(Epoch epoch)
{
    private volatile bool _isOver;

    public Epoch Epoch => epoch;

    public bool IsOver => _isOver;

    public void End() => _isOver = true;
}

/// <summary>Wraps the node sessions for one aggregator, and drops the aggregator's messages once its epoch has ended.</summary>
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
/// The run's model store, opened lazily so that the store call happens on the work pool instead of the leadership thread. Each
/// model is passed to <c>chosen</c> before any node is asked to train it.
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

    public void KeepBest(Sha256Digest digest) => KeepFinalists([digest]);

    public void KeepFinalists(IReadOnlyList<Sha256Digest> digests) => _models.Value.KeepFinalists(digests);

    public ModelVector? Find(Sha256Digest digest) => _models.Value.Find(digest);
}

/// <summary>
/// Wraps the update spool for one aggregator. Once its epoch has ended, the aggregator cannot delete updates that the next
/// aggregator may need.
/// </summary>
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

internal sealed class FencedFollowUps(IFollowUpLinks links, LeaderEpoch epoch) : IFollowUpLinks
{
    public int AnswerBytesMax(PlannedSlot site) => epoch.IsOver ? 0 : links.AnswerBytesMax(site);

    public void Send(PlannedSlot site, TaskKey key, int number, byte[] query) => links.Send(site, key, number, query);
}
