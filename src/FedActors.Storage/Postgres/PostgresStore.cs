namespace FedActors.Storage.Postgres;

/// <summary>A federation's store in a PostgreSQL schema, shared by any number of seed nodes.</summary>
internal sealed class PostgresStore : FederationStore
{
    private static readonly string[] LaterTables = ["privacy_draws", "receipts", "certificates", "centre_reports"];
    private static readonly string[] Tables = ["store", "lease", "terms", "rounds", "sites", "lives", "runs", .. LaterTables, "blobs", "blob_chunks"];

    private readonly PostgresDatabase _database;
    private readonly PostgresLease _lease;
    private readonly PostgresBlobs _blobs;
    private readonly BlobCache _cache;
    private readonly StoreOptions _options;

    public PostgresStore(StoreAddress.Postgres address, StoreOptions options)
        : base(address.ToString())
    {
        _options = options;
        _database = new PostgresDatabase(address, options.ReadOnly ? 0 : RehearsedAtOnce, options.Trouble);
        try
        {
            Prepare(address.Schema);
            _cache = new BlobCache(options.CacheDirectory, options.CachedBlobsMax);
        }
        catch
        {
            _database.Dispose();
            throw;
        }

        _lease = new PostgresLease(_database);
        _blobs = new PostgresBlobs(_database, _cache);
    }

    public override ILeaseStore Lease => _lease;

    public override IBlobStore Blobs => _blobs;

    public override IReadOnlyList<Sha256Digest> ListBlobs() => _blobs.List();

    public override bool HasBlob(Sha256Digest blob) =>
        Database.Do($"looking for blob {blob.Short}",
            session => session.Scalar("select 1 from blobs where digest = $1", blob)) is not null;

    public override bool IsWhole(Sha256Digest blob) => _blobs.IsWhole(blob);

    public override void Dispose()
    {
        _database.Dispose();
        _cache.Dispose();
    }

    private protected override ISqlDatabase Database => _database;

    private protected override IBlobStore FenceBlobs(SeedIncarnation holder, Epoch epoch) =>
        new FencedBlobs(_blobs, digest => _blobs.DeleteAs(digest, holder, epoch));

    private void Prepare(string schema) => _database.Together("opening the store", session =>
    {
        if (session.Scalar("select current_setting('search_path')") is var path && path as string != schema)
        {
            throw new MalformedInputException(Name, $"the connection was opened for the schema {schema}, but the database's "
                + $"search path is {path}. {PostgresErrors.PastThePooler}");
        }

        // Serialise table creation across seed nodes that start at the same time.
        session.Execute("select pg_advisory_xact_lock(hashtextextended($1, 0))", $"fedactors {schema}");
        bool hasSchema = session.Scalar("select 1 from pg_namespace where nspname = $1", schema) is not null;
        bool hasTables = hasSchema && HasTable(session, schema, "store");
        if (!hasTables && _options.ReadOnly)
        {
            throw new MalformedInputException(Name, $"the schema {schema} does not contain a store. Specify another schema.");
        }

        if (!hasTables)
        {
            Make(session, schema, hasSchema);
        }

        StoreSettings.RequireVersion(Name, Setting(session, "schema"), StoreSchema.Version);
        RequireTables(session, schema);
        HasRecords = HasTable(session, schema, "run_records");
        HasDocuments = HasTable(session, schema, "documents");
        if (!_options.ReadOnly && !(HasRecords && HasDocuments))
        {
            session.Execute(StoreSchema.Postgres);
            HasRecords = HasDocuments = true;
        }

        if (_options is { Federation: { } federation, ReadOnly: false })
        {
            session.Execute("insert into store (key, value) values ('federation', $1) on conflict do nothing", federation);
        }

        StoreSettings.RequireFederation(Name, Setting(session, "federation"), _options.Federation);
        return true;
    });

    private static void Make(SqlSession session, string schema, bool hasSchema)
    {
        if (!hasSchema)
        {
            // A schema name cannot be a parameter. It is safe to embed, because the address parser allows only a-z, 0-9 and _.
            session.Execute($"create schema \"{schema}\"");
        }

        session.Execute(StoreSchema.Postgres);
        session.Execute("insert into store (key, value) values ('schema', $1)", StoreSchema.Version.ToString(CultureInfo.InvariantCulture));
    }

    private void RequireTables(SqlSession session, string schema)
    {
        string[] missing = [.. Tables.Where(table => !HasTable(session, schema, table))];
        // A store from an earlier release lacks only the tables that were added later. Create them as empty tables.
        bool isEarlier = missing.All(LaterTables.Contains);
        if (missing.Length > 0 && isEarlier && !_options.ReadOnly)
        {
            session.Execute(StoreSchema.Postgres);
            missing = [];
        }

        if (missing.Length > 0)
        {
            throw new MalformedInputException(
                Name, $"the table{(missing.Length > 1 ? "s" : "")} {string.Join(", ", missing)} of the store {(missing.Length > 1 ? "are" : "is")} missing. "
                    + (isEarlier ? "An earlier release created this store: open it with a seed node of this release first. " : "")
                    + "Restore the schema from a backup, or specify another schema for a new store.");
        }

        string rights = _options.ReadOnly ? "select" : "select, insert, update, delete";
        string[] closed = [.. Tables.Where(table => rights.Split(", ").Any(right => session.Scalar(
            "select has_table_privilege(format('%I.%I', $1, $2), $3)", schema, table, right) is not true))];
        if (closed.Length > 0)
        {
            throw new MalformedInputException(
                Name, $"the database user lacks privileges on {string.Join(", ", closed)}. Grant this user {rights} on all "
                    + $"tables in schema {schema}.");
        }
    }

    private static bool HasTable(SqlSession session, string schema, string table) => session.Scalar(
        "select 1 from pg_catalog.pg_tables where schemaname = $1 and tablename = $2", schema, table) is not null;

    private static string? Setting(SqlSession session, string key) => (string?)session.Scalar("select value from store where key = $1", key);
}
