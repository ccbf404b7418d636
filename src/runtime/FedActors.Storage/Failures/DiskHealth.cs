namespace FedActors.Storage.Failures;

/// <summary>
/// Records whether an embedded store's disk has failed a write. After a failure the disk's content is unknown until a new
/// process reads it, so the database and the blob files refuse further operations.
/// </summary>
internal sealed class DiskHealth
{
    private string? _fault;

    /// <summary>The failure and its remedy; null if the disk has not failed.</summary>
    public string? Fault => Volatile.Read(ref _fault);

    /// <summary>Records a disk failure and returns the message of the first failure.</summary>
    /// <param name="what">A short description of the failure.</param>
    public string Fail(string what)
    {
        string words = $"The disk failed ({what}), and its contents cannot be verified until a restart. Check the disk, then "
            + "restart the seed node: it recovers all committed data.";
        return Interlocked.CompareExchange(ref _fault, words, null) ?? words;
    }

    /// <summary>Throws if the disk has failed.</summary>
    public void Require(string store, string doing)
    {
        if (Fault is { } fault)
        {
            throw new StoreException(store, doing, fault);
        }
    }
}
