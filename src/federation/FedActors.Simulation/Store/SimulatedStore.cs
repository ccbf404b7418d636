namespace FedActors.Simulation.Store;

/// <summary>
/// The simulated store: the lease, the ledger and the runs' journals. It can simulate outages, delays and a full disk.
/// </summary>
internal sealed class SimulatedStore
{
    private readonly EventLoop _loop;
    private readonly SeededRandom _random;
    private readonly SimulatedStoreOptions _options;
    private long _answersAt;

    public SimulatedStore(EventLoop loop, ulong seed, SimulatedStoreOptions options)
    {
        _loop = loop;
        _options = options;
        _random = new SeededRandom(seed, 1, 0, RandomPurpose.Disk);
        Clock = new DriftingTime(loop, TimeSpan.Zero, options.ClockRate);
        Lease = new SimulatedLease(() => Clock.Microseconds);
        Ledger = new SimulatedLedger(Lease);
    }

    public DriftingTime Clock { get; }

    public SimulatedLease Lease { get; }

    /// <summary>One journal per run.</summary>
    public List<SimulatedJournal> Journals { get; } = [];

    public SimulatedLedger Ledger { get; }

    /// <summary>The number of active faults that make the store unreachable.</summary>
    public int Outages { get; set; }

    /// <summary>The number of active faults that make the store refuse new writes.</summary>
    public int Fulls { get; set; }

    /// <summary>Whether requests may still be delayed beyond their timeout; false once all faults have ended.</summary>
    public bool IsLate { get; set; } = true;

    /// <summary>The number of requests that reached the store after the sending seed node had timed out.</summary>
    public long LateQuestions { get; private set; }

    public long LostAnswers { get; set; }

    public long FullWrites { get; private set; }

    /// <summary>How long a seed node waits for the store to answer.</summary>
    public TimeSpan Timeout => _options.Timeout;

    public SimulatedJournal AddJournal(ulong seed, JournalFaultOptions faults)
    {
        Journals.Add(new SimulatedJournal(seed, faults, Lease, Ledger));
        return Journals[^1];
    }

    public void StallUntil(long microseconds) => _answersAt = Math.Max(_answersAt, microseconds);

    /// <summary>Samples a request's delay, including any wait for a stalled store.</summary>
    public TimeSpan DrawQuestionDelay()
    {
        TimeSpan way = DrawWay();
        if (IsLate && _random.NextBool(_options.LateShare))
        {
            LateQuestions++;
            way += _options.Timeout + TimeSpan.FromSeconds(_random.NextExponential(3));
        }

        long arrives = _loop.Microseconds + (way.Ticks / TimeSpan.TicksPerMicrosecond);
        return arrives < _answersAt ? TimeSpan.FromMicroseconds(_answersAt - _loop.Microseconds) : way;
    }

    public TimeSpan DrawWay() =>
        _options.Latency == TimeSpan.Zero ? TimeSpan.Zero : _options.Latency * (0.5 + _random.NextExponential(0.5));

    /// <summary>Throws if the store's disk is full.</summary>
    public void RequireRoom(string what)
    {
        if (Fulls > 0)
        {
            FullWrites++;
            throw new StoreTroubleException($"{what}: no space left on the store's device");
        }
    }

    public void Heal()
    {
        (Outages, Fulls, IsLate, _answersAt) = (0, 0, false, 0);
        Clock.Rate = 1;
        foreach (SimulatedJournal journal in Journals)
        {
            journal.Faults = journal.Faults with { UnknownShare = 0 };
            journal.DiesInNextAppend = null;
        }
    }

    /// <summary>Restarts the store's machine. Unacknowledged writes may be lost.</summary>
    public void Crash() => Journals.ForEach(journal => journal.Crash());
}

/// <summary>The options of the simulated store that all seed nodes share.</summary>
internal sealed record SimulatedStoreOptions
{
    /// <summary>The median one-way delay between a seed node and the store.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>How long a seed node waits for an answer before it treats the outcome as unknown.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The fraction of requests that reach the store long after the sending seed node has timed out, in [0, 1).
    /// </summary>
    public double LateShare { get; init; }

    /// <summary>The rate of the store's clock relative to the simulation's reference clock.</summary>
    public double ClockRate { get; init; } = 1;
}
