namespace FedActors.Federation.InProcess;

/// <summary>An in-memory journal for any number of runs, for trials and tests. Thread-safe.</summary>
internal sealed class MemoryJournal : ILocalJournal
{
    private readonly MemoryPrivacyLedger _ledger;
    private readonly MemoryModelStore _serverVectors = new(keptMax: 2);
    private readonly ConcurrentDictionary<ClientId, VolatileMemory> _memories = new();
    private readonly Dictionary<string, RecordChain> _runs = new(StringComparer.Ordinal);

    public MemoryJournal() => _ledger = new MemoryPrivacyLedger(EpochOf);

    public IPrivacyLedgerStore Ledger => _ledger;

    public IReceiptStore Receipts { get; } = new MemoryReceipts();

    public IModelStore OpenServerVectors(ModelShape? shape) => _serverVectors;

    public ICentreMemory MemoryOf(ClientId client) => _memories.GetOrAdd(client, _ => new VolatileMemory());

    public Epoch TakeLease(string runId)
    {
        lock (_runs)
        {
            RecordChain chain = ChainOf(runId);
            chain.SetEpoch(chain.NextEpoch);
            return chain.Epoch;
        }
    }

    public CommitOutcome Append(RoundRecord record)
    {
        bool isCovered = _ledger.Covers(record);
        Sha256Digest hash = record.Hash;
        lock (_runs)
        {
            RecordChain chain = ChainOf(record.RunId);
            if (chain.Judge(record, hash) is { } answer)
            {
                return answer;
            }

            if (!isCovered)
            {
                return CommitOutcome.Fenced;
            }

            chain.Add(record, hash);
            return CommitOutcome.Committed;
        }
    }

    public bool IsLedIn(string runId, Epoch epoch) => EpochOf(runId) == epoch;

    public RoundRecord? Last(string runId)
    {
        lock (_runs)
        {
            return ChainOf(runId).Records is [.., var last] ? last : null;
        }
    }

    public IReadOnlyList<RoundRecord> Read(string runId, int from = 1, int countMax = int.MaxValue)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(from, 1);
        lock (_runs)
        {
            return [.. ChainOf(runId).Records.Skip(from - 1).Take(countMax)];
        }
    }

    private Epoch EpochOf(string runId)
    {
        lock (_runs)
        {
            return ChainOf(runId).Epoch;
        }
    }

    private RecordChain ChainOf(string runId)
    {
        if (!_runs.TryGetValue(runId, out RecordChain? chain))
        {
            _runs.Add(runId, chain = new RecordChain());
        }

        return chain;
    }
}

/// <summary>
/// The committed records and the current epoch of one run. All local journals use this class to validate appends.
/// </summary>
internal sealed class RecordChain
{
    private readonly List<RoundRecord> _records = [];
    private Sha256Digest _lastHash;

    public IReadOnlyList<RoundRecord> Records => _records;

    public Epoch Epoch { get; private set; }

    public Epoch NextEpoch => new(Epoch.Value + 1);

    public void SetEpoch(Epoch epoch) => Epoch = epoch;

    /// <summary>
    /// Checks a record before it is appended. Returns null if the record is new and valid; the caller must then make it durable
    /// and pass it to <see cref="Add"/>. Otherwise returns the outcome of the append.
    /// </summary>
    public CommitOutcome? Judge(RoundRecord record, Sha256Digest hash)
    {
        int index = record.Round.Value - 1;
        if ((uint)index < (uint)_records.Count)
        {
            // An aggregator repeats an append if it did not receive the first acknowledgement.
            return hash == HashOf(index) ? CommitOutcome.Committed : CommitOutcome.Fenced;
        }

        bool continues = index == _records.Count && record.Previous == _lastHash;
        return record.Epoch == Epoch && continues ? null : CommitOutcome.Fenced;
    }

    public void Add(RoundRecord record, Sha256Digest hash)
    {
        _records.Add(record);
        _lastHash = hash;
        Epoch = record.Epoch.Value > Epoch.Value ? record.Epoch : Epoch;
    }

    private Sha256Digest HashOf(int index) => index + 1 < _records.Count ? _records[index + 1].Previous : _lastHash;
}

/// <summary>An in-memory privacy ledger, for trials and tests. Thread-safe.</summary>
internal sealed class MemoryPrivacyLedger(Func<string, Epoch> epochOf) : IPrivacyLedgerStore
{
    private readonly DrawChain _chain = new();

    public CommitOutcome Append(PrivacyDraw draw)
    {
        lock (_chain)
        {
            if (_chain.Judge(draw, epochOf(draw.RunId) == draw.Epoch) is { } answer)
            {
                return answer;
            }

            _chain.Add(draw);
            return CommitOutcome.Committed;
        }
    }

    public IReadOnlyList<PrivacyDraw> Read(string population)
    {
        lock (_chain)
        {
            return _chain.Of(population);
        }
    }

    public bool Covers(RoundRecord record)
    {
        lock (_chain)
        {
            return _chain.Covers(record);
        }
    }
}

/// <summary>An in-memory receipt store, for trials and tests. Thread-safe.</summary>
internal sealed class MemoryReceipts : IReceiptStore
{
    private readonly ConcurrentDictionary<(string RunId, RoundNumber Round, Sha256Digest Root), IReadOnlyList<SignedReceipt>> _kept = new();

    public void Keep(string runId, RoundNumber round, Sha256Digest root, IReadOnlyList<SignedReceipt> receipts) => _kept[(runId, round, root)] = receipts;

    public IReadOnlyList<SignedReceipt>? Find(string runId, RoundNumber round, Sha256Digest root) => _kept.GetValueOrDefault((runId, round, root));
}

/// <summary>A journal that belongs to a single process. The process that opens it becomes the leader immediately.</summary>
internal interface ILocalJournal : IRoundJournal
{
    /// <summary>
    /// The privacy ledger for this journal's runs. Ledger writes are fenced by the same lease as journal writes.
    /// </summary>
    IPrivacyLedgerStore Ledger { get; }

    IReceiptStore Receipts { get; }

    /// <summary>Opens the store for the state vectors that a strategy keeps on the server.</summary>
    /// <param name="shape">The shape of the vectors; null for the states of a computation, which vary in length.</param>
    IModelStore OpenServerVectors(ModelShape? shape);

    /// <summary>Returns the store for the state that a site keeps between rounds.</summary>
    ICentreMemory MemoryOf(ClientId client);

    /// <summary>Takes leadership. Returns a new, higher epoch, which fences every earlier leader.</summary>
    Epoch TakeLease(string runId);
}
