namespace FedActors.Storage;

/// <summary>
/// Everything that a federation remembers: the lease, the journal, the sites, the runs and the models. What is opened here is safe for
/// many threads and closed with the store.
/// </summary>
internal abstract class FederationStore : IDisposable
{
    // The committed one and the one that is to follow it: nobody but the next round asks for them.
    private const int ServerVectorsKept = 2;

    /// <summary>The nodes' registrations and the aggregator's own questions, when it takes over.</summary>
    private protected const int RehearsedAtOnce = 5;

    private readonly StoreMemory _memory;

    private protected FederationStore(string name) => (Name, _memory) = (name, new StoreMemory(name));

    /// <summary>How messages name the store; never with a password.</summary>
    public string Name { get; }

    public abstract ILeaseStore Lease { get; }

    public ISiteRegistry Sites => field ??= new SqlSites(Database);

    public SqlRuns Runs => field ??= new SqlRuns(Database);

    public SqlConcurrentRuns ConcurrentRuns => field ??= new SqlConcurrentRuns(Database);

    internal SqlQuorums Quorums => field ??= new SqlQuorums(Database);

    public abstract IBlobStore Blobs { get; }

    public IReceiptStore Receipts => field ??= new SqlReceipts(Database);

    public ICentreReports Reports => field ??= new SqlCentreReports(Database);

    /// <summary>Opens a store and makes what is missing in it.</summary>
    /// <exception cref="MalformedInputException">It is another process's, another federation's, newer than this program, damaged, or not
    /// permitted.</exception>
    public static FederationStore Open(StoreAddress address, StoreOptions? options = null) => address switch
    {
        StoreAddress.Sqlite sqlite => new SqliteStore(sqlite, options ?? new StoreOptions()),
        StoreAddress.Postgres postgres => new PostgresStore(postgres, options ?? new StoreOptions()),
        _ => throw new ArgumentException($"There is no store for the address {address}.", nameof(address)),
    };

    /// <summary>The committed rounds; appends are those of that holder.</summary>
    public IRoundJournal OpenJournal(SeedIncarnation holder) => new SqlJournal(Database, _memory, holder);

    /// <summary>What regions have handed up last; it is kept by that holder.</summary>
    public IClosedRounds OpenClosedRounds(SeedIncarnation holder) => new SqlClosedRounds(Database, holder);

    /// <summary>The privacy ledgers; appends are those of that holder.</summary>
    public IPrivacyLedgerStore OpenLedger(SeedIncarnation holder) => new SqlLedger(Database, holder);

    /// <summary>
    /// The models of a run for the aggregator that leads at that epoch: once it leads no more, nothing is deleted through it. Models that
    /// no journal names and no run starts from, left by attempts that failed, are deleted now.
    /// </summary>
    /// <param name="keptMax">How many committed models besides the first are kept, 2 or more.</param>
    public IModelStore OpenModels(string runId, ModelShape shape, SeedIncarnation holder, Epoch epoch, int keptMax = BlobModels.KeptMaxDefault)
    {
        RecentModels kept = Survey(runId, keptMax, out Sha256Digest[] left);
        IBlobStore blobs = FenceBlobs(holder, epoch);
        foreach (Sha256Digest digest in left)
        {
            blobs.Delete(digest);
        }

        return new BlobModels(blobs, shape, kept);
    }

    /// <summary>
    /// Reads what a seed reads first when it takes over, and changes nothing: connections to a server are open then, and have seen these tables. Without that the
    /// first questions take as long as the rest of a take-over.
    /// </summary>
    public void Rehearse(string runId) => Parallel.For(0, RehearsedAtOnce, _ =>
    {
        Sites.All();
        Survey(runId, keptMax: 2, out Sha256Digest[] _);
    });

    /// <summary>What a strategy's server keeps from round to round, for the aggregator that leads at that epoch; opened after the models.</summary>
    public IModelStore OpenServerVectors(string runId, ModelShape shape, SeedIncarnation holder, Epoch epoch)
    {
        var kept = new RecentModels(ServerVectorsKept, pinned: new HashSet<Sha256Digest>(JournalRuns().Where(run => run != runId).SelectMany(run => ServerVectorsOf(LastRecords(run, ServerVectorsKept)))));
        foreach (Sha256Digest digest in ServerVectorsOf(LastRecords(runId, ServerVectorsKept)))
        {
            kept.Commit(digest);
        }

        return new BlobModels(FenceBlobs(holder, epoch), shape, kept);
    }

    /// <summary>Keeps the whole first model of a run that trains only a part of it, for as long as the run is known.</summary>
    internal Sha256Digest KeepWhole(TensorFile model, SeedIncarnation holder, Epoch epoch)
    {
        Sha256Digest digest = model.Digest();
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

    /// <summary>Finds out which models of a run are to be kept, and what is in the store for nobody.</summary>
    private RecentModels Survey(string runId, int keptMax, out Sha256Digest[] left)
    {
        IReadOnlyList<RegisteredRun> runs = Runs.All();
        HashSet<Sha256Digest> others = [.. runs.Where(run => run.RunId != runId).Select(run => run.InitialModel)], vectors = [];

        // A started run has its weights only here, from when it is queued, and reads them again whenever a seed takes it up.
        others.UnionWith(runs.Select(run => run.StartingWeights).OfType<Sha256Digest>());
        List<Sha256Digest> own = [.. runs.Where(run => run.RunId == runId).Select(run => run.InitialModel)];
        BestModel? best = null;
        foreach (string run in JournalRuns())
        {
            RoundRecord[] last = LastRecords(run, keptMax);
            vectors.UnionWith(ServerVectorsOf(last));
            if (run == runId)
            {
                own.AddRange(ModelsOf(run, last));
                best = last[^1].Best;
            }
            else
            {
                others.UnionWith(ModelsOf(run, last));
            }
        }

        var kept = new RecentModels(keptMax, own.Count == 0 ? null : own[0], others);
        foreach (Sha256Digest digest in own)
        {
            kept.Commit(digest);
        }

        if (best is not null)
        {
            kept.Prefer(best.Model);
        }

        HashSet<Sha256Digest> wanted = [.. others, .. own, .. vectors, .. runs.Select(run => run.WholeModel).OfType<Sha256Digest>()];
        left = [.. ListBlobs().Where(digest => !wanted.Contains(digest))];
        return kept;
    }

    /// <summary>The last committed rounds of a run, the oldest first.</summary>
    private RoundRecord[] LastRecords(string runId, int count) => LastEntry(runId) is not { } last ? []
        : [.. ReadEntries(runId, Math.Max(1, last.Round.Value - count + 1), count).Select(entry => entry.Open(Name))];

    /// <summary>What a run's strategy kept after the last of these rounds, the oldest first.</summary>
    private static IEnumerable<Sha256Digest> ServerVectorsOf(IEnumerable<RoundRecord> last) =>
        last.TakeLast(ServerVectorsKept).Select(record => record.ServerVectors).OfType<Sha256Digest>();

    /// <summary>The models of a run that have to stay: the one before its first round, the best one where it keeps one, then those after its last few.</summary>
    private IEnumerable<Sha256Digest> ModelsOf(string runId, RoundRecord[] last) =>
        [ReadEntries(runId, 1, 1)[0].Open(Name).Model, .. last[^1].Best is { } best ? (Sha256Digest[])[best.Model] : [], .. last.Select(record => record.NextModel)];
}
