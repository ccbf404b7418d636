namespace FedActors.Simulation.Store;

/// <summary>
/// The virtual store: lease, ledger and the runs' journals, and the ways in which it is unreachable, slow or full.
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

    /// <summary>One for each run.</summary>
    public List<SimulatedJournal> Journals { get; } = [];

    public SimulatedLedger Ledger { get; }

    /// <summary>How many faults keep every seed from reaching it.</summary>
    public int Outages { get; set; }

    /// <summary>How many faults keep it from storing anything new.</summary>
    public int Fulls { get; set; }

    /// <summary>Whether questions may still be late; not once everything is healed.</summary>
    public bool IsLate { get; set; } = true;

    /// <summary>Questions that were answered after their seed had given up.</summary>
    public long LateQuestions { get; private set; }

    public long LostAnswers { get; set; }

    public long FullWrites { get; private set; }

    /// <summary>How long a seed waits for an answer.</summary>
    public TimeSpan Timeout => _options.Timeout;

    public SimulatedJournal AddJournal(ulong seed, JournalFaultOptions faults)
    {
        Journals.Add(new SimulatedJournal(seed, faults, Lease, Ledger));
        return Journals[^1];
    }

    public void StallUntil(long microseconds) => _answersAt = Math.Max(_answersAt, microseconds);

    /// <summary>How long a question is on its way, and then waits for a store that stands still.</summary>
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

    /// <summary>Refuses a write while the disk is full.</summary>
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

    /// <summary>The machine under the store restarts: what it had not acknowledged may be lost.</summary>
    public void Crash() => Journals.ForEach(journal => journal.Crash());
}

/// <summary>The virtual store that all seeds share.</summary>
internal sealed record SimulatedStoreOptions
{
    /// <summary>Median one-way delay between a seed and the store.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>How long a seed waits for an answer before it takes the outcome for unknown.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Share of a seed's questions that reach the store only long after the seed has given up, in [0, 1).</summary>
    public double LateShare { get; init; }

    /// <summary>Store seconds per second of the world.</summary>
    public double ClockRate { get; init; } = 1;
}
