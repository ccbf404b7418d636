namespace FedActors.Storage.Sqlite;

/// <summary>
/// A federation's store in a local directory, consisting of a SQLite database and blob files. It supports one seed node.
/// </summary>
internal sealed class SqliteStore : FederationStore
{
    private readonly StoreDirectory _directory;
    private readonly SqliteDatabase _database;
    private readonly SqliteBlobs _blobs;
    private readonly StoreOptions _options;
    private bool _closed;

    public SqliteStore(StoreAddress.Sqlite address, StoreOptions options)
        : this(address, options, LocalDisk.Instance)
    {
    }

    internal SqliteStore(StoreAddress.Sqlite address, StoreOptions options, IDisk disk)
        : base(address.ToString())
    {
        _options = options;
        var health = new DiskHealth();
        try
        {
            _directory = new StoreDirectory(address.Directory, options.ReadOnly);
            _database = new SqliteDatabase(_directory.DatabasePath, Name, options.ReadOnly, options.Clock, health);
            Prepare();
            _blobs = new SqliteBlobs(
                _database,
                new FileBlobs(_directory.BlobsPath, options.ReadOnly ? BlobFlush.ReadOnly : BlobFlush.ToDisk, disk, health),
                new BlobCache(options.ReadOnly ? null : _directory.CachePath, options.CachedBlobsMax));
        }
        catch (Exception error)
        {
            _database?.Dispose();
            _directory?.Dispose();
            if (error is IOException io and not StoreException && DiskRoom.IsUsedUp(io))
            {
                throw new StoreException(Name, "opening the store", SqliteErrors.NoRoom, error);
            }

            throw;
        }

        Lease = new SqliteLease(_database, options.Clock);
    }

    public override ILeaseStore Lease { get; }

    public override IBlobStore Blobs => _blobs;

    public override IReadOnlyList<Sha256Digest> ListBlobs() => _blobs.List();

    public override bool HasBlob(Sha256Digest blob) => _blobs.Has(blob);

    public override bool IsWhole(Sha256Digest blob) => _blobs.IsWhole(blob);

    public override void Dispose()
    {
        if (_closed)
        {
            return;
        }

        _closed = true;
        try
        {
            // If another program is still reading the write-ahead log, the log cannot be removed yet, so keep the marker file.
            if (!_options.ReadOnly && _database.Fold())
            {
                _directory.NoteClosed();
            }
        }
        catch (Exception error) when (error is IOException or MalformedInputException)
        {
            // The next process recovers from the write-ahead log, so only report the error.
            _options.Trouble?.Invoke(error.Message);
        }
        finally
        {
            _blobs.Dispose();
            _database.Dispose();
            _directory.Dispose();
        }
    }

    private protected override ISqlDatabase Database => _database;

    private protected override IBlobStore FenceBlobs(SeedIncarnation holder, Epoch epoch) => new FencedBlobs(_blobs, digest =>
        _database.Do($"deleting blob {digest.Short}", _ =>
        {
            bool leads = _database.Scalar("select 1 from lease where holder = $1 and epoch = $2", holder.ToString(), epoch.Value) is not null;
            if (leads)
            {
                _blobs.Delete(digest);
            }

            return leads;
        }));

    private void Prepare()
    {
        bool hasTables = _database.Do("reading the schema", session => session.Scalar("select 1 from sqlite_schema where name = 'store'")) is not null;
        if (hasTables)
        {
            string? version = Setting("schema");
            StoreSettings.RequireVersion(Name, version, StoreSchema.Version);
        }

        bool Has(string table) => !_options.ReadOnly || _database.Do(
            "reading the schema", session => session.Scalar("select 1 from sqlite_schema where name = $1", table)) is not null;
        (HasRecords, HasDocuments) = (Has("run_records"), Has("documents"));
        if (!_options.ReadOnly)
        {
            _database.Together("creating the tables", session => session.Execute(StoreSchema.Sqlite));
            _database.Together("recording the schema version", session => session.Execute(
                "insert into store (key, value) values ('schema', $1) on conflict do nothing", StoreSchema.Version.ToString(CultureInfo.InvariantCulture)));

            // This write also creates the write-ahead log, which must exist for as long as the marker file exists.
            _database.Together("recording the time of opening", session => session.Execute(
                "insert into store (key, value) values ('opened', $1) on conflict (key) do update set value = excluded.value",
                _options.Clock.GetUtcNow().ToString("O", CultureInfo.InvariantCulture)));
            _directory.NoteOpen();
            if (_options.Federation is { } federation)
            {
                _database.Together("recording the federation's name", session => session.Execute(
                    "insert into store (key, value) values ('federation', $1) on conflict do nothing", federation));
            }
        }

        StoreSettings.RequireFederation(Name, Setting("federation"), _options.Federation);
    }

    private string? Setting(string key) =>
        (string?)_database.Do("reading the store's settings", session => session.Scalar("select value from store where key = $1", key));
}
