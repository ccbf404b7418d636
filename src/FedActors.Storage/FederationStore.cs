namespace FedActors.Storage;

/// <summary>
/// Everything that a federation remembers: the lease, the journal, the sites, the runs and the models. What is opened here is safe for
/// many threads and closed with the store.
/// </summary>
internal abstract class FederationStore : IDisposable
{
    /// <summary>The nodes' registrations and the aggregator's own questions, when it takes over.</summary>
    private protected const int RehearsedAtOnce = 5;

    private readonly StoreMemory _memory;
    private readonly ModelRetention _retention;

    private protected FederationStore(string name) =>
        (Name, _memory, _retention) = (name, new StoreMemory(name), new ModelRetention(this));

    /// <summary>How messages name the store; never with a password.</summary>
    public string Name { get; }

    public abstract ILeaseStore Lease { get; }

    public ISiteRegistry Sites => field ??= new SqlSites(Database);

    public SqlRuns Runs => field ??= new SqlRuns(Database);

    public SqlConcurrentRuns ConcurrentRuns => field ??= new SqlConcurrentRuns(Database);

    internal SqlQuorums Quorums => field ??= new SqlQuorums(Database);

    public SqlCohorts Cohorts => field ??= new SqlCohorts(Database);

    public SqlFailures Failures => field ??= new SqlFailures(Database);

    public abstract IBlobStore Blobs { get; }

    public IReceiptStore Receipts => field ??= new SqlReceipts(Database);

    public ICentreReports Reports => field ??= new SqlSiteReports(Database);

    /// <summary>The committed rounds; appends are those of that holder.</summary>
    public IRoundJournal OpenJournal(SeedIncarnation holder) => new SqlJournal(Database, _memory, holder);

    /// <summary>What regions have handed up last; it is kept by that holder.</summary>
    public IClosedRounds OpenClosedRounds(SeedIncarnation holder) => new SqlClosedRounds(Database, holder);

    /// <summary>The privacy ledgers; appends are those of that holder.</summary>
    public IPrivacyLedgerStore OpenLedger(SeedIncarnation holder) => new SqlLedger(Database, holder);

    /// <summary>
    /// The models of a run for the aggregator that leads at that epoch: once it leads no more, nothing is deleted through it. Models that
    /// no journal names and no run starts from, left by attempts that failed, are deleted when the first run of an epoch is opened.
    /// </summary>
    /// <param name="shape">Null for a computation's queries and result, whose lengths differ.</param>
    /// <param name="keptMax">How many committed models besides the first are kept, 2 or more.</param>
    public IModelStore OpenModels(string runId, ModelShape? shape, SeedIncarnation holder, Epoch epoch, int keptMax = BlobModels.KeptMaxDefault) =>
        _retention.OpenModels(runId, shape, FenceBlobs(holder, epoch), epoch, keptMax);

    /// <summary>
    /// Reads what a seed reads first when it takes over, and changes nothing: connections to a server are open then, and have seen these tables. Without that the
    /// first questions take as long as the rest of a take-over.
    /// </summary>
    public void Rehearse(string runId) => Parallel.For(0, RehearsedAtOnce, _ =>
    {
        Sites.All();
        Runs.Find(runId);
        ConcurrentRuns.Active();
        _retention.Survey(new BlobOwners(), keptMax: 2);
        ListBlobs();
    });

    /// <summary>What a strategy's server keeps from round to round, for the aggregator that leads at that epoch; opened after the models.</summary>
    public IModelStore OpenServerVectors(string runId, ModelShape? shape, SeedIncarnation holder, Epoch epoch) =>
        _retention.OpenServerVectors(runId, shape, FenceBlobs(holder, epoch), epoch);

    /// <summary>Stores the weights that a run is to start from; no other run deletes them meanwhile.</summary>
    public void KeepUpload(Sha256Digest digest, Action<Stream> write)
    {
        _retention.Pin(digest);
        Blobs.Put(digest, write);
    }

    /// <summary>Keeps the whole first model of a run that trains only a part of it, for as long as the run is known.</summary>
    internal Sha256Digest KeepWhole(TensorFile model, SeedIncarnation holder, Epoch epoch)
    {
        Sha256Digest digest = model.Digest();
        _retention.Pin(digest);
        FenceBlobs(holder, epoch).Put(digest, stream => model.Write(stream.Write));
        return digest;
    }

    /// <summary>Committed rounds of a run in order as they are stored, from the given round on.</summary>
    public IReadOnlyList<JournalEntry> ReadEntries(string runId, int from = 1, int countMax = int.MaxValue) => SqlJournal.Entries(Database, runId, from, countMax);

    /// <summary>The last committed round of a run as it is stored, or null before the first.</summary>
    public JournalEntry? LastEntry(string runId) => SqlJournal.LastEntry(Database, runId);

    /// <summary>The runs that have committed rounds, by name.</summary>
    public IReadOnlyList<string> JournalRuns() => SqlJournal.Runs(Database);

    public IReadOnlyList<LeaseTerm> Terms() => Database.Do("listing who led", session => session.Rows(
        row => new LeaseTerm(new Epoch(row.GetInt64(0)), row.GetString(1), row.GetString(2), StoreClock.Read(row, 3)),
        "select epoch, holder, address, taken_at from terms order by epoch"));

    public abstract void Dispose();

    /// <summary>Every blob in the store.</summary>
    public abstract IReadOnlyList<Sha256Digest> ListBlobs();

    /// <summary>Reads a blob where it is kept, past any copy, and tells whether it is there and its bytes still have its digest.</summary>
    public abstract bool IsWhole(Sha256Digest blob);

    private protected abstract ISqlDatabase Database { get; }

    /// <summary>The blobs as the leader of that epoch may change them: a delete has no effect once another leads.</summary>
    private protected abstract IBlobStore FenceBlobs(SeedIncarnation holder, Epoch epoch);
}
