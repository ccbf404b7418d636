namespace FedActors.Storage.Failures;

/// <summary>
/// A transient store failure: the store is unreachable, too slow, or out of disk space. Retrying is safe. Failures that need an
/// operator's action throw <see cref="Core.MalformedInputException"/> instead.
/// </summary>
/// <param name="doing">The attempted operation, such as "appending round 12 of run digits".</param>
internal sealed class StoreException(string store, string doing, string what, Exception? cause = null)
    : IOException($"{store}: {doing} failed. {what}", cause)
{
    /// <summary>Whether the database answers, but its synchronous replica does not confirm the commits.</summary>
    public bool IsUnconfirmed { get; init; }
}
