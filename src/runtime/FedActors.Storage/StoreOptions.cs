namespace FedActors.Storage;

internal sealed record StoreOptions
{
    private readonly int _cachedBlobsMax = 16;

    /// <summary>
    /// The federation that the store must belong to. A new store records this name, and another federation's store is refused.
    /// Null accepts any store.
    /// </summary>
    public string? Federation { get; init; }

    /// <summary>Opens the store read-only, which allows audits while another process writes.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>
    /// The directory in which this process caches the blobs of a PostgreSQL store. The default is a temporary directory.
    /// </summary>
    public string? CacheDirectory { get; init; }

    /// <summary>The number of most recently used database blobs to cache as files; at least 2.</summary>
    public int CachedBlobsMax
    {
        get => _cachedBlobsMax;
        init => _cachedBlobsMax = value >= 2 ? value : throw new ArgumentOutOfRangeException(
            nameof(value), value, string.Create(CultureInfo.InvariantCulture, $"A cache of {value} blobs is too small; the "
                + $"minimum is 2."));
    }

    /// <summary>The clock for an embedded store's lease. PostgreSQL uses its own clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Called with the error message when an operation's outcome is unknown. The callback must not block.</summary>
    public Action<string>? Trouble { get; init; }

    /// <summary>
    /// Keeps a database's address out of the messages that may reach sites, such as the reason why a run has failed. Those about
    /// opening the store and about the lease still have it.
    /// </summary>
    public bool HidesAddress { get; init; }

    public string ChooseName(StoreAddress.Postgres address) => HidesAddress ? "the store" : address.ToString();
}
