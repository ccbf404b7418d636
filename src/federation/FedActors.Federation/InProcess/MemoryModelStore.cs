namespace FedActors.Federation.InProcess;

/// <summary>
/// An in-memory model store that retains the initial model and the most recent ones, so that memory use does not grow with a
/// run's length. Thread-safe.
/// </summary>
/// <param name="keptMax">
/// The number of models to retain besides the initial one. At least 2: the last committed model and the next model.
/// </param>
internal sealed class MemoryModelStore(int keptMax = MemoryModelStore.KeptMaxDefault) : IModelStore
{
    /// <summary>The default number of retained models, enough for stragglers that are several rounds late.</summary>
    public const int KeptMaxDefault = 8;

    private readonly RecentModels _recent = new(keptMax);
    private readonly Dictionary<Sha256Digest, ModelVector> _models = [];

    /// <inheritdoc/>
    /// <remarks>The vector is kept by reference, so the caller must not modify it afterwards.</remarks>
    public Sha256Digest Put(ModelVector model)
    {
        Sha256Digest digest = ModelFile.Digest(model);
        lock (_models)
        {
            _models.TryAdd(digest, model);
            Forget(_recent.Touch(digest));
        }

        return digest;
    }

    public void Keep(Sha256Digest digest)
    {
        lock (_models)
        {
            if (_models.ContainsKey(digest))
            {
                Forget(_recent.Commit(digest));
            }
        }
    }

    public void KeepBest(Sha256Digest digest) => KeepFinalists([digest]);

    public void KeepFinalists(IReadOnlyList<Sha256Digest> digests)
    {
        lock (_models)
        {
            Forget(_recent.Prefer(digests));
        }
    }

    public ModelVector? Find(Sha256Digest digest)
    {
        lock (_models)
        {
            return _models.GetValueOrDefault(digest);
        }
    }

    private void Forget(IReadOnlyList<Sha256Digest> gone)
    {
        foreach (Sha256Digest old in gone)
        {
            _models.Remove(old);
        }
    }
}
