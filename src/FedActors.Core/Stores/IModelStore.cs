namespace FedActors.Core.Edges;

/// <summary>Stores global models by digest. A stored model never changes.</summary>
internal interface IModelStore
{
    /// <summary>Stores a model durably and returns its digest. Idempotent.</summary>
    Sha256Digest Put(ModelVector model);

    /// <summary>
    /// Marks a model as committed. It is retained until a configured number of later models have been committed. Uncommitted
    /// models, which come from failed attempts or from aggregators that have lost leadership, are evicted first and never
    /// displace committed ones.
    /// </summary>
    void Keep(Sha256Digest digest);

    /// <summary>Marks a committed model as the run's best so far. It is retained until a better one replaces it.</summary>
    void KeepBest(Sha256Digest digest) => Keep(digest);

    /// <summary>Marks the committed models that the run may export, the best first. They are retained until replaced.</summary>
    void KeepFinalists(IReadOnlyList<Sha256Digest> digests)
    {
        foreach (Sha256Digest digest in digests.Skip(1))
        {
            Keep(digest);
        }

        KeepBest(digests[0]);
    }

    /// <summary>Returns the model with that digest, or null if it is not stored. Callers must not modify it.</summary>
    ModelVector? Find(Sha256Digest digest);
}

/// <summary>
/// A content-addressed store of immutable blobs, such as models as safetensors files, keyed by SHA-256. Thread-safe.
/// </summary>
internal interface IBlobStore
{
    /// <summary>Stores a blob durably. Idempotent.</summary>
    /// <param name="digest">
    /// The SHA-256 digest of the content that <paramref name="write"/> writes. It is verified during the write.
    /// </param>
    /// <param name="write">Writes the content. Not called if the blob already exists.</param>
    /// <exception cref="MalformedInputException">The content has a different digest. Nothing was stored.</exception>
    void Put(Sha256Digest digest, Action<Stream> write);

    /// <summary>
    /// Returns the path of a local file with the blob's content, downloading it if necessary; null if the store does not have
    /// it.
    /// </summary>
    string? Find(Sha256Digest digest);

    /// <summary>Deletes a blob, if it exists.</summary>
    void Delete(Sha256Digest digest);
}
