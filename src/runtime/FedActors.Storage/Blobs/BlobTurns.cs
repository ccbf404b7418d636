namespace FedActors.Storage.Blobs;

/// <summary>
/// Striped per-blob locks, so that concurrent requests for a missing blob cause only one read. Two different blobs block each
/// other only if they share a stripe, which has a probability of about one in a thousand.
/// </summary>
internal sealed class BlobTurns
{
    private readonly Lock[] _locks = [.. Enumerable.Range(0, 1024).Select(_ => new Lock())];

    /// <summary>
    /// Returns the lock for a blob. To avoid deadlock, do not take it while holding a lock that the guarded work needs.
    /// </summary>
    public Lock Of(Sha256Digest digest) => _locks[(uint)digest.GetHashCode() % _locks.Length];
}
