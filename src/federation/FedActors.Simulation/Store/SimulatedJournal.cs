namespace FedActors.Simulation.Store;

/// <summary>
/// The simulated journal. Only the lease holder may append, an append's outcome may be unknown, and a crash may lose the last
/// unacknowledged write or leave it torn (partly written). An acknowledged record survives all faults.
/// </summary>
internal sealed class SimulatedJournal
{
    private readonly List<(byte[] Line, RoundRecord Record)> _read = [];
    private readonly List<RoundRecord> _records = [];
    private readonly List<Sha256Digest> _hashes = [];
    private readonly SeededRandom _random;
    private readonly SimulatedLease _lease;
    private readonly SimulatedLedger _ledger;
    private Line? _tail;

    public SimulatedJournal(ulong seed, JournalFaultOptions faults, SimulatedLease lease, SimulatedLedger ledger)
    {
        (_lease, _ledger) = (lease, ledger);
        _random = new SeededRandom(seed, 0, 0, RandomPurpose.Disk);
        Faults = faults;
    }

    public JournalFaultOptions Faults { get; set; }

    public List<byte[]> Disk { get; } = [];

    /// <summary>Whether there is a pending write that has not been acknowledged.</summary>
    public bool HasUnacknowledged => _tail is not null;

    /// <summary>The number of unacknowledged writes that were lost in a crash.</summary>
    public long Lost { get; private set; }

    /// <summary>The number of unacknowledged writes that a crash left torn (partly written).</summary>
    public long Torn { get; private set; }

    /// <summary>
    /// The number of appends that were refused because another seed node held the lease or the journal already had a
    /// conflicting record.
    /// </summary>
    public long Fenced { get; private set; }

    public int LastRound => _records.Count;

    /// <summary>An optional callback that is invoked once, during the next append, to crash the machine.</summary>
    public Action? DiesInNextAppend { get; set; }

    /// <summary>Receives every append's outcome, with the calling process and the record's hash.</summary>
    public Action<int, RoundRecord, Sha256Digest, CommitOutcome>? Answered { get; set; }

    public bool Holds(RoundRecord record) => record.Round.Value <= _hashes.Count && _hashes[record.Round.Value - 1] == record.Hash;

    /// <summary>Parses the records from the bytes on disk, as an independent checker would.</summary>
    public IReadOnlyList<RoundRecord> ReadDisk()
    {
        for (int i = 0; i < Disk.Count; i++)
        {
            // Cache parsed lines, because several checkers read the disk and a line is never modified.
            if (i == _read.Count || !ReferenceEquals(_read[i].Line, Disk[i]))
            {
                _read.RemoveRange(i, _read.Count - i);
                _read.Add((Disk[i], RoundRecordJson.Read(Disk[i], "journal")));
            }
        }

        return [.. _read.Take(Disk.Count).Select(read => read.Record)];
    }

    /// <summary>Returns one aggregator's view of the journal.</summary>
    /// <param name="process">The number that identifies the aggregator process, so that commits can be attributed to it.</param>
    /// <param name="holder">The seed node under whose lease the aggregator commits.</param>
    public IRoundJournal OpenedBy(int process, SeedIncarnation holder) => new View(this, process, holder);

    /// <summary>
    /// Simulates a power failure of the journal's machine: the last unacknowledged write is kept, lost or torn.
    /// </summary>
    public void Crash()
    {
        if (_tail is null)
        {
            return;
        }

        double draw = _random.NextDouble();
        if (draw < Faults.LostShare)
        {
            Lost++;
            _tail = null;
        }
        else if (draw < Faults.LostShare + Faults.TornShare)
        {
            Torn++;
            CutOffTorn(_tail.Bytes);
            _tail = null;
        }
        else
        {
            Sync();
        }
    }

    private IReadOnlyList<RoundRecord> Read()
    {
        // Make any unacknowledged write durable before it is read, because the reader may act on it.
        Sync();
        return [.. _records];
    }

    private CommitOutcome Append(int process, SeedIncarnation holder, RoundRecord record)
    {
        var line = new Line(record);
        CommitOutcome outcome = Decide(holder, record, line);
        Fenced += outcome == CommitOutcome.Fenced ? 1 : 0;
        Answered?.Invoke(process, record, line.Hash, outcome);
        return outcome;
    }

    private CommitOutcome Decide(SeedIncarnation holder, RoundRecord record, Line line)
    {
        if (_tail is { } tail && tail.Hash == line.Hash)
        {
            Sync();
        }

        if (record.Round.Value >= 1 && record.Round.Value <= _records.Count)
        {
            return _hashes[record.Round.Value - 1] == line.Hash ? CommitOutcome.Committed : CommitOutcome.Fenced;
        }

        if (!Fits(holder, record))
        {
            return CommitOutcome.Fenced;
        }

        if (DiesInNextAppend is { } die)
        {
            DiesInNextAppend = null;
            _tail = line;
            die();
            return CommitOutcome.Unknown;
        }

        double draw = _random.NextDouble();
        if (draw >= Faults.UnknownShare / 2)
        {
            _tail = line;
        }

        if (draw < Faults.UnknownShare)
        {
            return CommitOutcome.Unknown;
        }

        Sync();
        return CommitOutcome.Committed;
    }

    /// <summary>
    /// The fencing check: the record must have the lease's epoch, come from the lease holder, and be next in the chain. An
    /// unacknowledged write is not yet part of the chain.
    /// </summary>
    private bool Fits(SeedIncarnation holder, RoundRecord record) =>
        Leads(holder, record.Epoch)
        && _ledger.Covers(record)
        && record.Round.Value == _records.Count + 1
        && record.Previous == (_hashes.Count == 0 ? default : _hashes[^1]);

    private bool Leads(SeedIncarnation holder, Epoch epoch)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.EpochNotFenced) return true;
#endif
        return _lease.IsFenceOf(holder, epoch);
    }

    private void Sync()
    {
        if (_tail is { } tail)
        {
            Disk.Add(tail.Bytes);
            _records.Add(tail.Record);
            _hashes.Add(tail.Hash);
            _tail = null;
        }
    }

    /// <summary>
    /// Simulates a torn write by truncating a journal line at a random point, and asserts that the result is detected as
    /// damaged.
    /// </summary>
    private void CutOffTorn(byte[] line)
    {
        byte[] torn = line[..(1 + _random.NextInt(line.Length - 1))];
        bool recognised = false;
        try
        {
            RoundRecordJson.Read(torn, "journal");
        }
        catch (MalformedInputException)
        {
            recognised = true;
        }

        Invariant.Require(recognised);
    }

    /// <summary>
    /// A record's bytes on disk. The record is serialised and hashed only once, because with ten thousand updates these steps
    /// dominate the cost of a commit.
    /// </summary>
    private sealed class Line(RoundRecord record)
    {
        public RoundRecord Record => record;

        public byte[] Bytes { get; } = record.ToJson();

        public Sha256Digest Hash => record.Hash;
    }

    private sealed class View(SimulatedJournal journal, int process, SeedIncarnation holder) : IRoundJournal
    {
        public CommitOutcome Append(RoundRecord record) => journal.Append(process, holder, record);

        public bool IsLedIn(string runId, Epoch epoch) => journal.Leads(holder, epoch);

        public RoundRecord? Last(string runId)
        {
#if FEDACTORS_PLANTED_BUG
            if (PlantedBugs.Selected == PlantedBug.LeaderReadsStale) return journal.Read() is [.., var stale, _] ? stale : null;
#endif
            return journal.Read() is [.., var last] ? last : null;
        }

        public IReadOnlyList<RoundRecord> Read(string runId, int from, int countMax)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(from, 1);
            return [.. journal.Read().Skip(from - 1).Take(countMax)];
        }
    }
}

/// <summary>
/// The fault rates of the simulated journal. Acknowledged writes are always durable, but any other write may be lost or torn.
/// </summary>
internal sealed record JournalFaultOptions
{
    public double UnknownShare { get; init; }

    public double LostShare { get; init; } = 0.4;

    public double TornShare { get; init; } = 0.3;
}
