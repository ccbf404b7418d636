namespace FedActors.Seed.State;

/// <summary>
/// The way to the store, which may not be there yet: a database may start after its seeds. Until it is reached, whoever asks it is told
/// which it is, since when, and what is done meanwhile. Safe for many threads.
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

    /// <param name="open">Opens it; throws <see cref="StoreException"/> where it is not reached, and anything else where waiting is in vain.</param>
    public StoreConnection(string name, Func<FederationStore> open, ILogger log, TimeProvider time)
    {
        (Name, _open, _log, _time) = (name, open, log, time);
        (_since, _sinceTime) = (time.GetTimestamp(), time.GetLocalNow());
    }

    public string Name { get; }

    public string Kind => Name.StartsWith("sqlite", StringComparison.Ordinal) ? "sqlite" : "postgresql";

    /// <summary>What went wrong at the last try, and since when; null where the store is open or has not been tried.</summary>
    public (string Trouble, DateTimeOffset Since)? Away { get; private set; }

    /// <exception cref="IOException">It has not been reached yet.</exception>
    public FederationStore Store => _store ?? throw new IOException(
        $"the store {Name} has not been reached since {_sinceTime:HH:mm:ss}: {Away?.Trouble ?? "it is being opened."}");

    /// <returns>Whether it is open.</returns>
    /// <exception cref="Core.MalformedInputException">It is not ours to open, and waiting will not help.</exception>
    public bool TryOpen()
    {
        try
        {
            _store = _open();
            Away = null;
            if (_said is not null)
            {
                _log.Event(LogLevel.Information, "store-back", $"the store is there after {_time.GetElapsedTime(_since).TotalSeconds:0.0} s", ("store", Name));
            }

            return true;
        }
        catch (StoreException error)
        {
            Away = (error.Message, _sinceTime);
            if (_said is not { } last || _time.GetElapsedTime(last) >= SayAgain)
            {
                _said = _time.GetTimestamp();
                _log.Event(LogLevel.Warning, "store-lost",
                    $"since {_sinceTime:HH:mm:ss} the store is not there: {error.Message} This seed listens, lets no node in meanwhile, and tries again each second.",
                    ("store", Name), ("reason", error.Message));
            }

            return false;
        }
    }

    /// <returns>Whether it is open.</returns>
    public bool WaitUntilOpen(StopRequest stop)
    {
        while (!stop.Wait(Retry))
        {
            if (TryOpen())
            {
                return true;
            }
        }

        return false;
    }

    Incarnation ISiteRegistry.Register(SiteName site, Guid boot) => Store.Sites.Register(site, boot);

    IReadOnlyList<RegisteredSite> ISiteRegistry.All() => Store.Sites.All();

    void IBlobStore.Put(Sha256Digest digest, Action<Stream> write) => Store.Blobs.Put(digest, write);

    string? IBlobStore.Find(Sha256Digest digest) => Store.Blobs.Find(digest);

    void IBlobStore.Delete(Sha256Digest digest) => Store.Blobs.Delete(digest);

    public void Dispose() => _store?.Dispose();
}
