namespace FedActors.Storage;

/// <summary>
/// A federation's persistent state: the lease, the journal, the sites, the runs and the models. The objects that it returns are
/// thread-safe and are closed with the store.
/// </summary>
internal abstract class FederationStore : IDisposable
{
    /// <summary>
    /// The number of connections to warm up. A failover needs this many for the nodes' registrations and the aggregator's own
    /// queries.
    /// </summary>
    private protected const int RehearsedAtOnce = 5;

    private readonly StoreMemory _memory;
    private readonly ModelRetention _retention;

    private protected FederationStore(string name) =>
        (Name, _memory, _retention) = (name, new StoreMemory(name), new ModelRetention(this));

    /// <summary>The store's name as shown in messages. It never includes a password.</summary>
    public string Name { get; }

    public abstract ILeaseStore Lease { get; }

    public ISiteRegistry Sites => field ??= new SqlSites(Database);

    public SqlRuns Runs => field ??= new SqlRuns(Database);

    public SqlRunRecords Records => field ??= new SqlRunRecords(Database);

    /// <summary>
    /// False if the store is from an earlier release and is opened read-only, so that it lacks the records' tables.
    /// </summary>
    public bool HasRecords { get; private protected set; }

    public SqlEarlierRuns EarlierRuns => field ??= new SqlEarlierRuns(Database);

    internal SqlSteering Steering => field ??= new SqlSteering(Database);

    internal SqlTimelines Timelines => field ??= new SqlTimelines(Database);

    public SqlCohorts Cohorts => field ??= new SqlCohorts(Database);

    public SqlSiteFacts SiteFacts => field ??= new SqlSiteFacts(Database);

    /// <summary>A store from an earlier release lacks this table until it is opened for writing.</summary>
    public SqlDocuments Documents => field ??= new SqlDocuments(Database);

    /// <summary>Whether the store has the table of <see cref="Documents"/> and <see cref="AuditLog"/>.</summary>
    public bool HasDocuments { get; private protected set; }

    public SqlAuditLog AuditLog => field ??= new SqlAuditLog(Database);

    public abstract IBlobStore Blobs { get; }

    public IReceiptStore Receipts => field ??= new SqlReceipts(Database);

    public ICentreReports Reports => field ??= new SqlSiteReports(Database);

    /// <summary>Opens the journal of committed rounds. Records are appended on behalf of the given lease holder.</summary>
    public IRoundJournal OpenJournal(SeedIncarnation holder) => new SqlJournal(Database, _memory, holder);

    /// <summary>
    /// Opens the record of the last closed round that a region sent to its parent run. Writes are made on behalf of the given
    /// lease holder.
    /// </summary>
    public IClosedRounds OpenClosedRounds(SeedIncarnation holder) => new SqlClosedRounds(Database, holder);

    /// <summary>Opens the privacy ledgers. Entries are appended on behalf of the given lease holder.</summary>
    public IPrivacyLedgerStore OpenLedger(SeedIncarnation holder) => new SqlLedger(Database, holder);

    /// <summary>
    /// Opens a run's models for the leader of an epoch. Deletes have no effect once that leader has lost the lease. Opening the
    /// first run of an epoch also deletes the unreferenced models of failed attempts.
    /// </summary>
    /// <param name="shape">The tensors of every model; null for a computation's queries and result, which vary in length.</param>
    /// <param name="keptMax">The number of committed models to keep in addition to the initial model; at least 2.</param>
    public IModelStore OpenModels(string runId, ModelShape? shape, SeedIncarnation holder, Epoch epoch, int keptMax = BlobModels.KeptMaxDefault) =>
        _retention.OpenModels(runId, shape, FenceBlobs(holder, epoch), epoch, keptMax);

    /// <summary>
    /// Warms up the connections by running the read-only queries that a failover needs. Without the warm-up, the first queries
    /// take as long as the rest of the failover.
    /// </summary>
    public void Rehearse(string runId) => Parallel.For(0, RehearsedAtOnce, _ =>
    {
        Sites.All();
        Runs.Find(runId);
        Records.Active();
        _retention.Survey(new BlobOwners(), keptMax: 2);
        });

    /// <summary>
    /// Opens the server-side state of a run's strategy for the leader of an epoch. Call it after opening the models.
    /// </summary>
    public IModelStore OpenServerVectors(string runId, ModelShape? shape, SeedIncarnation holder, Epoch epoch) =>
        _retention.OpenServerVectors(runId, shape, FenceBlobs(holder, epoch), epoch);

    /// <summary>Stores a run's starting weights and protects them from deletion by other runs.</summary>
    public void KeepUpload(Sha256Digest digest, Action<Stream> write)
    {
        _retention.Pin(digest);
        Blobs.Put(digest, write);
    }

    /// <summary>Archives ended runs. The blobs of deleted runs are removed unless another run needs them.</summary>
    /// <returns>False if the epoch is over, in which case nothing is changed.</returns>
    public bool Archive(IReadOnlyList<RunRecord> runs, SeedIncarnation holder, Epoch epoch, int keptMax) =>
        _retention.Archive(runs, FenceBlobs(holder, epoch), holder, epoch, keptMax);

    /// <summary>Deletes the blobs that no run needs, such as those of an attempt during which a leader crashed.</summary>
    public void Sweep(SeedIncarnation holder, Epoch epoch, int keptMax) =>
        _retention.Sweep(FenceBlobs(holder, epoch), epoch, keptMax);

    /// <summary>Returns the runs whose blobs are known only from their journals.</summary>
    public IEnumerable<string> UnarchivedRuns() => Records.ActiveNames().Concat(EarlierRuns.All().Select(run => run.RunId));

    /// <summary>Returns the blobs that the store keeps for a run that is not deleted.</summary>
    public Sha256Digest[] BlobsOf(string runId, int keptMax) => _retention.BlobsOf(runId, keptMax);

    public abstract bool HasBlob(Sha256Digest blob);

    /// <summary>
    /// Stores the complete initial model of a run that trains only part of the model. It is kept as long as the run is
    /// registered.
    /// </summary>
    internal Sha256Digest KeepWhole(TensorFile model, SeedIncarnation holder, Epoch epoch)
    {
        Sha256Digest digest = model.Digest();
        _retention.Pin(digest);
        FenceBlobs(holder, epoch).Put(digest, stream => model.Write(stream.Write));
        return digest;
    }

    /// <summary>Returns a run's raw journal entries in order, starting at the given round.</summary>
    public IReadOnlyList<JournalEntry> ReadEntries(string runId, int from = 1, int countMax = int.MaxValue) => SqlJournal.Entries(Database, runId, from, countMax);

    /// <summary>Returns a run's last raw journal entry, or null if no round is committed.</summary>
    public JournalEntry? LastEntry(string runId) => SqlJournal.LastEntry(Database, runId);

    /// <summary>Returns the names of the runs that have committed rounds.</summary>
    public IReadOnlyList<string> JournalRuns() => SqlJournal.Runs(Database);

    public IReadOnlyList<LeaseTerm> Terms() => Database.Do("listing the leadership terms", session => session.Rows(
        row => new LeaseTerm(new Epoch(row.GetInt64(0)), row.GetString(1), row.GetString(2), StoreClock.Read(row, 3)),
        "select epoch, holder, address, taken_at from terms order by epoch"));

    public abstract void Dispose();

    /// <summary>Returns the digests of all stored blobs.</summary>
    public abstract IReadOnlyList<Sha256Digest> ListBlobs();

    /// <summary>Whether a blob exists and matches its digest. This method reads the stored blob, bypassing any cache.</summary>
    public abstract bool IsWhole(Sha256Digest blob);

    private protected abstract ISqlDatabase Database { get; }

    /// <summary>
    /// Returns the blob store for the leader of an epoch. Deletes have no effect once another seed node becomes leader.
    /// </summary>
    private protected abstract IBlobStore FenceBlobs(SeedIncarnation holder, Epoch epoch);
}
