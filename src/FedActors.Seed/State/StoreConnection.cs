namespace FedActors.Seed.State;

/// <summary>
/// The connection to the store, which may not be available yet: a database can start after its seed nodes. Until the store is
/// reached, callers get an error that names the store and the cause. Thread-safe.
/// </summary>
internal sealed class StoreConnection : ISiteRegistry, IBlobStore, IDisposable
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1), SayAgain = TimeSpan.FromSeconds(30);

    private readonly Func<FederationStore> _open;
    private readonly ILogger _log;
    private readonly TimeProvider _time;
    private readonly long _since;
    private readonly DateTimeOffset _sinceTime;
    private volatile FederationStore? _store;
    private long? _said;

    /// <param name="open">
    /// Opens the store. It throws <see cref="StoreException"/> if the store is unreachable, and another exception if retrying
    /// cannot help.
    /// </param>
    public StoreConnection(string name, Func<FederationStore> open, ILogger log, TimeProvider time)
    {
        (Name, _open, _log, _time) = (name, open, log, time);
        (_since, _sinceTime) = (time.GetTimestamp(), time.GetLocalNow());
    }

    public string Name { get; }

    public string Kind => Name.StartsWith("sqlite", StringComparison.Ordinal) ? "sqlite" : "postgresql";

    /// <summary>
    /// The last failure and the start time of the outage; null if the store is open or no connection has been attempted.
    /// </summary>
    public StoreOutage? Away { get; private set; }

    /// <exception cref="IOException">The store has not been reached yet.</exception>
    public FederationStore Store => _store ?? throw new IOException(
        $"the store {Name} has been unreachable since {_sinceTime:HH:mm:ss}: {Away?.Trouble ?? "it is being opened."}");

    /// <returns>Whether the store is open.</returns>
    /// <exception cref="Core.MalformedInputException">
    /// The store belongs to another process or federation, so retrying cannot help.
    /// </exception>
    public bool TryOpen()
    {
        try
        {
            _store = _open();
            Away = null;
            if (_said is not null)
            {
                _log.Event(LogLevel.Information, "store-back", "reached the store after "
                    + $"{_time.GetElapsedTime(_since).TotalSeconds:0.0} s", ("store", Name));
            }

            return true;
        }
        catch (StoreException error)
        {
            bool hasChanged = Away?.IsUnconfirmed != error.IsUnconfirmed;
            Away = new StoreOutage(error.Message, _sinceTime, error.IsUnconfirmed);
            if (hasChanged || _said is not { } last || _time.GetElapsedTime(last) >= SayAgain)
            {
                _said = _time.GetTimestamp();
                string state = error.IsUnconfirmed ? "unable to confirm its commits" : "unreachable";
                _log.Event(LogLevel.Warning, Away.Alarm.Event,
                    $"the store has been {state} since {_sinceTime:HH:mm:ss}: {error.Message} This seed node is listening "
                    + "but admits no nodes, and retries every second.",
                    ("store", Name), ("reason", error.Message));
            }

            return false;
        }
    }

    /// <summary>Retries after <see cref="TryOpen"/> has failed.</summary>
    /// <param name="failed">Called after each failed attempt, whose cause may differ from the last one's.</param>
    /// <returns>True if the store is open; false if a stop was requested first.</returns>
    public async Task<bool> OpenAsync(Action<StoreOutage?> failed, CancellationToken stopping)
    {
        while (true)
        {
            await Task.Delay(Retry, _time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return false;
            }

            if (await BackgroundWork.OnOwnThread(TryOpen))
            {
                return true;
            }

            failed(Away);
        }
    }

    Incarnation ISiteRegistry.Register(SiteName site, Guid boot) => Store.Sites.Register(site, boot);

    Incarnation ISiteRegistry.Register(SiteName site, Guid boot, DateTimeOffset? firstSeen) =>
        Store.Sites.Register(site, boot, firstSeen);

    IReadOnlyList<RegisteredSite> ISiteRegistry.All() => Store.Sites.All();

    void IBlobStore.Put(Sha256Digest digest, Action<Stream> write) => Store.Blobs.Put(digest, write);

    string? IBlobStore.Find(Sha256Digest digest) => Store.Blobs.Find(digest);

    void IBlobStore.Delete(Sha256Digest digest) => Store.Blobs.Delete(digest);

    public void Dispose() => _store?.Dispose();
}
