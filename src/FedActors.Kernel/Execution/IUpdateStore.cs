namespace FedActors.Core.Execution;

/// <summary>Holds uploaded update bodies until they are added to the sum. Bounded and thread-safe.</summary>
public interface IUpdateStore
{
    /// <summary>
    /// Returns the client's body with that digest, or null if it is not stored. The digest was verified when the body was
    /// stored.
    /// </summary>
    IUpdateSource? Find(ClientId client, Sha256Digest digest);

    /// <summary>Deletes the body, if it is still stored.</summary>
    void Drop(ClientId client, Sha256Digest digest);

    /// <summary>Deletes all bodies of that client.</summary>
    void Drop(ClientId client);
}
