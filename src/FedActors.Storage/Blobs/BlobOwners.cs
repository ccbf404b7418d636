using System.Collections.Concurrent;

namespace FedActors.Storage.Blobs;

/// <summary>
/// Who needs each blob while one seed leads. Runs with the same settings make the same models, and a run stores a model before a
/// record names it, so the store alone does not show what may be deleted. Safe for many threads.
/// </summary>
internal sealed class BlobOwners
{
    /// <summary>Owns what stays as long as its run is known: first models and uploaded weights.</summary>
    public const string Registry = "registry";

    private readonly BlobTurns _turns = new();
    private readonly ConcurrentDictionary<Sha256Digest, HashSet<string>> _owners = [];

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

    /// <summary>Ends an owner's claim, and deletes the blob unless somebody else needs it.</summary>
    /// <param name="owner">Null only deletes a blob that nobody has claimed.</param>
    public void Release(string? owner, Sha256Digest digest, IBlobStore blobs)
    {
        // Whoever claims the blob meanwhile waits, and then stores it again.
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

    /// <summary>The blobs as one owner uses them: storing claims a blob, and deleting releases it.</summary>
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
