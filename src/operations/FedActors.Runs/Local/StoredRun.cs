namespace FedActors.Runs.Local;

/// <summary>
/// The journal of a single-process run, in a store that this process holds exclusively. The journal has the same format as a
/// seed node's journal, so <c>fedactors verify</c> can read it.
/// </summary>
internal sealed class StoredRun : ILocalJournal, IDisposable
{
    // The lease duration is arbitrary, because no other process can claim the lease while this process holds the store.
    private static readonly TimeSpan LeaseTime = TimeSpan.FromMinutes(1);

    private readonly SeedIncarnation _self = new("one-process", Guid.NewGuid());
    private readonly ConcurrentDictionary<ClientId, ICentreMemory> _memories = new();
    private readonly FederationStore _store;
    private readonly FederationOptions _options;
    private readonly string _centres;
    private readonly MessageSink _messages;
    private readonly IRoundJournal _journal;
    private readonly Epoch _epoch;

    /// <summary>Opens the store and claims the lease.</summary>
    public StoredRun(
        StoreAddress.Sqlite address, FederationOptions options, ModelShape? shape, string centres, MessageSink messages)
    {
        (_options, _centres, _messages) = (options, centres, messages);
        _store = StoreFactory.Open(address, new StoreOptions { Trouble = messages.ReportStatus });
        _epoch = _store.Lease.Claim(new LeaseClaim(_self, "https://localhost", LeaseTime)).Epoch;
        _journal = _store.OpenJournal(_self);
        Ledger = _store.OpenLedger(_self);
        Models = new SharedModels(_store.OpenModels(options.Run.RunId, shape, _self, _epoch));
    }

    /// <summary>Called before the first round is committed.</summary>
    public Action? Begun { get; init; }

    public IModelStore Models { get; }

    public IPrivacyLedgerStore Ledger { get; }

    public IReceiptStore Receipts => _store.Receipts;

    public IModelStore OpenServerVectors(ModelShape? shape) =>
        _store.OpenServerVectors(_options.Run.RunId, shape, _self, _epoch);

    public ICentreMemory MemoryOf(ClientId client) =>
        _memories.GetOrAdd(client, id => new FileCentreMemory(Path.Combine(_centres, $"{id.Value}"), _messages.ReportStatus));

    public Epoch TakeLease(string runId) => _epoch;

    public CommitOutcome Append(RoundRecord record)
    {
        if (record.Round.Value == 1)
        {
            Begun?.Invoke();

            // Register the run only at its first commit, so that a run without committed rounds can be restarted with different
            // settings.
            string settings = EffectiveConfiguration.Json(_options);
            _store.Runs.Open(
                new RegisteredRun(record.RunId, _options.Configuration, settings, record.Model, RunWish.Run, default));
        }

        return _journal.Append(record);
    }

    public bool IsLedIn(string runId, Epoch epoch) => _journal.IsLedIn(runId, epoch);

    public RoundRecord? Last(string runId) => _journal.Last(runId);

    public IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue) =>
        _journal.Read(runId, from, countMax);

    public string? FindFile(Sha256Digest model) => _store.Blobs.Find(model);

    public void Dispose() => _store.Dispose();
}
