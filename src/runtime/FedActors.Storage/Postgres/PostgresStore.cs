namespace FedActors.Storage.Postgres;

/// <summary>A federation's store in a PostgreSQL schema, shared by any number of seed nodes.</summary>
internal sealed class PostgresStore : FederationStore
{
    // The tables that the first release lacked. A reader, which creates nothing, does without the optional ones.
    private static readonly string[] OptionalTables = ["run_records", "run_blobs", "site_facts", "documents"];
    private static readonly string[] LaterTables =
        ["privacy_draws", "receipts", "certificates", "centre_reports", .. OptionalTables];

    private readonly PostgresDatabase _database;
    private readonly PostgresLease _lease;
    private readonly PostgresBlobs _blobs;
    private readonly BlobCache _cache;
    private readonly StoreOptions _options;
    private readonly string _address;

    public PostgresStore(StoreAddress.Postgres address, StoreOptions options)
        : base(options.ChooseName(address))
    {
        (_options, _address) = (options, address.ToString());
        _database = new PostgresDatabase(address, options, options.ReadOnly ? 0 : RehearsedAtOnce);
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

    public override bool HasBlob(Sha256Digest blob) => _blobs.Holds(blob);

    public override bool IsWhole(Sha256Digest blob) => _blobs.IsWhole(blob);

    public override void Dispose()
    {
        _database.Dispose();
        _cache.Dispose();
    }

    private protected override ISqlDatabase Database => _database;

    private protected override IBlobStore FenceBlobs(SeedIncarnation holder, Epoch epoch) =>
        new FencedBlobs(_blobs, digest => _blobs.DeleteAs(digest, holder, epoch));

    private void Prepare(string schema) => _database.Open(session =>
    {
        if (session.Scalar("select current_setting('search_path')") is var path && path as string != schema)
        {
            throw new MalformedInputException(_address, $"the connection was opened for the schema {schema}, but the database's "
                + $"search path is {path}. {PostgresErrors.PastThePooler}");
        }

        // Serialise table creation across seed nodes that start at the same time.
        session.Execute("select pg_advisory_xact_lock(hashtextextended($1, 0))", $"fedactors {schema}");
        string[] all = [.. StoreSchema.Postgres.Select(table => table.Name)];
        string[] present = [.. all.Where(table => HasTable(session, schema, table))], missing = [.. all.Except(present)];
        bool isNew = !present.Contains("store");
        if (isNew)
        {
            RequireSchema(session, schema);
        }

        // Any other missing table was lost, and an empty one would hide that.
        string[] added = _options.ReadOnly || !(isNew || missing.All(LaterTables.Contains)) ? [] : missing;
        PostgresPrivileges.Require(session, _address, schema, present, added, _options.ReadOnly);
        if (!isNew)
        {
            StoreSettings.RequireVersion(_address, Setting(session, "schema"), StoreSchema.Version);
            RequireNone([.. missing.Except(added).Except(OptionalTables)]);
        }

        foreach (StoreSchema.Table table in StoreSchema.Postgres.Where(table => added.Contains(table.Name)))
        {
            session.Execute(table.Sql);
        }

        if (isNew)
        {
            session.Execute("insert into store (key, value) values ('schema', $1)",
                StoreSchema.Version.ToString(CultureInfo.InvariantCulture));
        }

        HasRecords = !_options.ReadOnly || present.Contains("run_records");
        HasDocuments = !_options.ReadOnly || present.Contains("documents");
        if (_options is { Federation: { } federation, ReadOnly: false })
        {
            session.Execute("insert into store (key, value) values ('federation', $1) on conflict do nothing", federation);
        }

        StoreSettings.RequireFederation(_address, Setting(session, "federation"), _options.Federation);
        return true;
    });

    /// <summary>Creates the schema for a new store, unless an administrator has done so.</summary>
    private void RequireSchema(SqlSession session, string schema)
    {
        if (_options.ReadOnly)
        {
            throw new MalformedInputException(_address, $"the schema {schema} does not contain a store. Specify another schema.");
        }

        if (session.Scalar("select 1 from pg_namespace where nspname = $1", schema) is null)
        {
            PostgresPrivileges.RequireNewSchema(session, _address, schema);

            // A schema name cannot be a parameter. It is safe to embed, because the address parser allows only a-z, 0-9 and _.
            session.Execute($"create schema \"{schema}\"");
        }
    }

    private void RequireNone(string[] missing)
    {
        if (missing.Length > 0)
        {
            (string tables, string are) = missing.Length > 1 ? ("tables", "are") : ("table", "is");
            throw new MalformedInputException(_address, $"the {tables} {string.Join(", ", missing)} of the store {are} missing. "
                + (missing.All(LaterTables.Contains)
                    ? "An earlier release created this store: open it with a seed node of this release first. " : "")
                + "Restore the schema from a backup, or specify another schema for a new store.");
        }
    }

    private static bool HasTable(SqlSession session, string schema, string table) => session.Scalar(
        "select 1 from pg_catalog.pg_tables where schemaname = $1 and tablename = $2", schema, table) is not null;

    private static string? Setting(SqlSession session, string key) => (string?)session.Scalar("select value from store where key = $1", key);
}
