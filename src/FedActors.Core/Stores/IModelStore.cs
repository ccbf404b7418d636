namespace FedActors.Core.Edges;

/// <summary>Global models by digest. A stored model never changes.</summary>
public interface IModelStore
{
    /// <summary>Stores a model durably and names it; storing it again is no error.</summary>
    Sha256Digest Put(ModelVector model);

    /// <summary>
    /// That model belongs to a committed round: it stays until a number of later ones, which the store sets, have been kept after it. Models
    /// that were put and never kept, from attempts that failed or aggregators that were fenced, go first and push out none of these.
    /// </summary>
    void Keep(Sha256Digest digest);

    /// <summary>That committed model is the run's best so far: it stays until another one is, however many are kept after it.</summary>
    void KeepBest(Sha256Digest digest) => Keep(digest);

    /// <summary>The model of that digest, or null where it is not stored. Callers do not write to it.</summary>
    ModelVector? Find(Sha256Digest digest);
}

/// <summary>Immutable byte sequences by the SHA-256 of their contents: models as safetensors files. Safe for many threads.</summary>
public interface IBlobStore
{
    /// <summary>Stores a blob durably; storing it again costs nothing and is no error.</summary>
    /// <param name="digest">SHA-256 of what <paramref name="write"/> writes; checked while it is written.</param>
    /// <param name="write">Writes the contents; not called where the blob is there already.</param>
    /// <exception cref="MalformedInputException">The contents have another digest; nothing was stored.</exception>
    void Put(Sha256Digest digest, Action<Stream> write);

    /// <summary>A file of this machine with exactly the blob's bytes, fetched from the store where it is not here yet; null where the store lacks it.</summary>
    string? Find(Sha256Digest digest);

    /// <summary>Removes a blob; one that is not there is no error.</summary>
    void Delete(Sha256Digest digest);
}
