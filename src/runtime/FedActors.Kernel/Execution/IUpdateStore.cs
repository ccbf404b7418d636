namespace FedActors.Core.Execution;

/// <summary>Holds uploaded update bodies until they are added to the sum. Bounded and thread-safe.</summary>
internal interface IUpdateStore
{
    /// <summary>
    /// Returns the client's update body with the given digest, or null if there is none. The digest was verified when the body
    /// was stored.
    /// </summary>
    IUpdateSource? Find(ClientId client, Sha256Digest digest);

    /// <summary>Deletes the body, if it is still stored.</summary>
    void Drop(ClientId client, Sha256Digest digest);

    /// <summary>Deletes all update bodies of the given client.</summary>
    void Drop(ClientId client);
}
