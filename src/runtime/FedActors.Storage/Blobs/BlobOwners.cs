namespace FedActors.Storage.Blobs;

/// <summary>
/// Tracks the owners of each blob during one leadership term. The store's records are not enough to decide which blobs may be
/// deleted, because runs with equal settings produce identical models, and a model is stored before a record references it.
/// Thread-safe.
/// </summary>
internal sealed class BlobOwners
{
    /// <summary>The owner of uploaded weights, which are stored before a run refers to them.</summary>
    public const string Uploads = "uploads";

    private readonly BlobTurns _turns = new();
    private readonly ConcurrentDictionary<Sha256Digest, HashSet<string>> _owners = [];

    public static string StartOf(string runId) => $"initial models of {runId}";

    public static string ModelsOf(string runId) => $"models of {runId}";

    public static string VectorsOf(string runId) => $"vectors of {runId}";

    public void Claim(string owner, params IEnumerable<Sha256Digest> digests)
    {
        foreach (Sha256Digest digest in digests)
        {
            lock (_turns.Of(digest))
            {
                _owners.GetOrAdd(digest, _ => []).Add(owner);
            }
        }
    }

    /// <summary>Releases an owner's claim, and deletes the blob if it has no other owner.</summary>
    /// <param name="owner">The owner; null to delete the blob only if it is unclaimed.</param>
    public void Release(string? owner, Sha256Digest digest, IBlobStore blobs)
    {
        // If another owner claims the blob concurrently, it waits for this lock and then stores the blob again.
        lock (_turns.Of(digest))
        {
            if (_owners.TryGetValue(digest, out HashSet<string>? owners) && owners.Any(other => other != owner))
            {
                owners.RemoveWhere(each => each == owner);
                return;
            }

            _owners.TryRemove(digest, out _);
            blobs.Delete(digest);
        }
    }

    /// <summary>Drops a run's claims without deleting anything, because the store's archive now lists its blobs.</summary>
    public void Forget(string runId)
    {
        string[] names = [StartOf(runId), ModelsOf(runId), VectorsOf(runId)];
        foreach (Sha256Digest digest in _owners.Keys)
        {
            lock (_turns.Of(digest))
            {
                if (_owners.TryGetValue(digest, out HashSet<string>? owners) && owners.RemoveWhere(names.Contains) > 0
                    && owners.Count == 0)
                {
                    _owners.TryRemove(digest, out _);
                }
            }
        }
    }

    /// <summary>
    /// Returns one owner's view of the blob store. Storing a blob through this view claims it, and deleting a blob releases the
    /// claim.
    /// </summary>
    public IBlobStore For(string owner, IBlobStore blobs) => new OwnedBlobs(this, owner, blobs);

    private sealed class OwnedBlobs(BlobOwners owners, string owner, IBlobStore blobs) : IBlobStore
    {
        public void Put(Sha256Digest digest, Action<Stream> write)
        {
            owners.Claim(owner, digest);
            blobs.Put(digest, write);
        }

        public string? Find(Sha256Digest digest) => blobs.Find(digest);

        public void Delete(Sha256Digest digest) => owners.Release(owner, digest, blobs);
    }
}
