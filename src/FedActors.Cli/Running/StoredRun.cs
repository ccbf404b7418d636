namespace FedActors.Cli.Running;

/// <summary>A run within one process, in a store that this process has for itself: the same store that seeds write, so that <c>fedactors verify</c> reads it.</summary>
internal sealed class StoredRun : ILocalJournal, IDisposable
{
    // Nobody else can claim while this process has the store, so that how long the lease lasts makes no difference.
    private static readonly TimeSpan LeaseTime = TimeSpan.FromMinutes(1);

    private readonly SeedIncarnation _self = new("one-process", Guid.NewGuid());
    private readonly ConcurrentDictionary<ClientId, ICentreMemory> _memories = new();
    private readonly FederationStore _store;
    private readonly FederationOptions _options;
    private readonly string _centres;
    private readonly IRoundJournal _journal;
    private readonly Epoch _epoch;

    /// <summary>Opens the store and leads.</summary>
    public StoredRun(StoreAddress.Sqlite address, FederationOptions options, ModelShape? shape, string centres)
    {
        (_options, _centres) = (options, centres);
        _store = StoreFactory.Open(address, new StoreOptions { Trouble = Console.Error.WriteLine });
        _epoch = _store.Lease.Claim(new LeaseClaim(_self, "https://localhost", LeaseTime)).Epoch;
        _journal = _store.OpenJournal(_self);
        Ledger = _store.OpenLedger(_self);
        Models = new SharedModels(_store.OpenModels(options.Run.RunId, shape, _self, _epoch));
    }

    /// <summary>Is called before the first round is committed.</summary>
    public Action? Begun { get; init; }

    public IModelStore Models { get; }

    public IPrivacyLedgerStore Ledger { get; }

    public IReceiptStore Receipts => _store.Receipts;

    public IModelStore OpenServerVectors(ModelShape? shape) => _store.OpenServerVectors(_options.Run.RunId, shape, _self, _epoch);

    public ICentreMemory MemoryOf(ClientId client) =>
        _memories.GetOrAdd(client, id => new FileCentreMemory(Path.Combine(_centres, $"{id.Value}"), Console.Error.WriteLine));

    public Epoch TakeLease(string runId) => _epoch;

    public CommitOutcome Append(RoundRecord record)
    {
        if (record.Round.Value == 1)
        {
            Begun?.Invoke();

            // Not before, so that a run without rounds may begin again with other settings.
            _store.Runs.Open(new RegisteredRun(record.RunId, _options.Configuration, EffectiveConfiguration.Json(_options), record.Model, RunWish.Run, default));
        }

        return _journal.Append(record);
    }

    public bool IsLedIn(string runId, Epoch epoch) => _journal.IsLedIn(runId, epoch);

    public RoundRecord? Last(string runId) => _journal.Last(runId);

    public IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue) => _journal.Read(runId, from, countMax);

    public string? FileOf(Sha256Digest model) => _store.Blobs.Find(model);

    public void Dispose() => _store.Dispose();
}
