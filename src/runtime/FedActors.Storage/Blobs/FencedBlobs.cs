namespace FedActors.Storage.Blobs;

/// <summary>
/// One leader's view of the blobs, in which deletes are fenced by epoch. Without fencing, an aggregator that resumes after a
/// pause could delete a model that its successor has committed, mistaking it for the model of a failed attempt. Writes need no
/// fencing, because blobs are content-addressed.
/// </summary>
internal sealed class FencedBlobs(IBlobStore blobs, Func<Sha256Digest, bool> delete) : IBlobStore
{
    public void Put(Sha256Digest digest, Action<Stream> write) => blobs.Put(digest, write);

    public string? Find(Sha256Digest digest) => blobs.Find(digest);

    public void Delete(Sha256Digest digest) => delete(digest);
}
