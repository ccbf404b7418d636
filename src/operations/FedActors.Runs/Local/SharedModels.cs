namespace FedActors.Runs.Local;

/// <summary>
/// Shares the aggregator's copy of the newest model with all sites in this process, instead of reading a copy for each site.
/// </summary>
/// <remarks>This is safe because the in-process aggregator never modifies a model after storing it.</remarks>
internal sealed class SharedModels(IModelStore store) : IModelStore
{
    private volatile StoredModel? _newest;

    public Sha256Digest Put(ModelVector model)
    {
        Sha256Digest digest = store.Put(model);
        _newest = new(digest, model);
        return digest;
    }

    public void Keep(Sha256Digest digest) => store.Keep(digest);

    public void KeepBest(Sha256Digest digest) => KeepFinalists([digest]);

    public void KeepFinalists(IReadOnlyList<Sha256Digest> digests) => store.KeepFinalists(digests);

    public ModelVector? Find(Sha256Digest digest) =>
        _newest is { } newest && newest.Digest == digest ? newest.Model : store.Find(digest);

    private sealed record StoredModel(Sha256Digest Digest, ModelVector Model);
}
