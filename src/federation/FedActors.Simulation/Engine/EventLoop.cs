namespace FedActors.Simulation.Engine;

/// <summary>
/// The single-threaded event loop that advances virtual time, with a heap of timed events and a queue of processes that are
/// ready to run. The same random seed always gives the same order of events.
/// </summary>
internal sealed class EventLoop
{
    private readonly PriorityQueue<LoopEvent, LoopMoment> _pending = new(256);
    private readonly Queue<LoopEvent> _turns = new();
    private readonly SeededRandom? _ties;
    private ulong _sequence;

    /// <summary>Creates a loop at time zero.</summary>
    /// <param name="shuffleTies">
    /// Whether simultaneous events occur in random order instead of the order in which they were scheduled.
    /// </param>
    public EventLoop(ulong seed, bool shuffleTies)
    {
        _ties = shuffleTies ? new SeededRandom(seed, 0, 0, RandomPurpose.Schedule) : null;
        Time = new DriftingTime(this);
    }

    /// <summary>Virtual microseconds since the start.</summary>
    public long Microseconds => Present.Microseconds;

    public LoopMoment Present { get; private set; }

    /// <summary>The reference clock, for processes whose clocks do not drift.</summary>
    public DriftingTime Time { get; }

    /// <summary>The number of events that have occurred, including each time that a process was scheduled to run.</summary>
    public long Events { get; private set; }

    /// <summary>The number of inputs that were refused by a full inbox.</summary>
    public long Overflows { get; set; }

    public int PendingMax { get; private set; }

    /// <summary>A running hash of the event times. Simulating the same world twice must give the same value.</summary>
    public ulong Trace { get; private set; } = 14695981039346656037UL;

    public void After(TimeSpan delay, LoopEvent happening) => At(Microseconds + Math.Max(0, delay.Ticks / TimeSpan.TicksPerMicrosecond), happening);

    /// <summary>Schedules an event for the given time, or for now if that time has passed.</summary>
    public void At(long microseconds, LoopEvent happening) => At(MomentAt(microseconds), happening);

    /// <summary>Schedules an event at a moment returned by <see cref="MomentAt"/>.</summary>
    public void At(LoopMoment moment, LoopEvent happening)
    {
        _pending.Enqueue(happening, moment);
        PendingMax = Math.Max(PendingMax, _pending.Count);
    }

    /// <summary>
    /// Returns the ordering key for a new event at the given time in microseconds, or at the current time if the given time has
    /// passed.
    /// </summary>
    public LoopMoment MomentAt(long microseconds)
    {
        // The tie-breaker has 16 random high bits, which shuffle simultaneous events, and a 48-bit sequence number, which keeps
        // every key unique.
        ulong tie = ((_ties?.NextUInt32() ?? 0) & 0xFFFFUL) << 48 | (_sequence++ & 0xFFFF_FFFF_FFFFUL);
        return new LoopMoment(Math.Max(microseconds, Microseconds), tie);
    }

    public void After(TimeSpan delay, Action action) => After(delay, new LoopAction(action));

    /// <summary>Queues a process to run at the current time, after the processes that are already queued.</summary>
    public void Schedule(LoopEvent turn) => _turns.Enqueue(turn);

    public void Mix(ulong value) => Trace = (Trace ^ value) * 1099511628211UL;

    /// <summary>Runs events until none are pending, the time limit is reached, or the stop condition is true.</summary>
    /// <param name="limitMicroseconds">The time limit. Events scheduled after this time stay pending.</param>
    /// <param name="until">A stop condition, checked after every event; null for none.</param>
    public void Run(long limitMicroseconds, Func<bool>? until)
    {
        TakeTurns();
        while (_pending.TryPeek(out _, out LoopMoment earliest) && earliest.Microseconds <= limitMicroseconds && (until is null || !until()))
        {
            Invariant.Require(earliest.Microseconds >= Microseconds);
            Present = earliest;
            Events++;
            Mix((ulong)Microseconds);
            _pending.Dequeue().Occur();
            TakeTurns();
        }
    }

    private void TakeTurns()
    {
        while (_turns.TryDequeue(out LoopEvent? turn))
        {
            Events++;
            turn.Occur();
        }
    }
}

/// <summary>An event that calls a delegate. Use it for infrequent events.</summary>
internal sealed class LoopAction(Action action) : LoopEvent
{
    public override void Occur() => action();
}

/// <summary>
/// An event in virtual time. This is an abstract class instead of an interface because, with a dozen implementations, virtual
/// calls are cheaper than interface calls.
/// </summary>
internal abstract class LoopEvent
{
    /// <summary>Handles the event, on the loop's thread.</summary>
    public abstract void Occur();
}

/// <summary>The ordering key of an event: its virtual time in microseconds, and its position among simultaneous events.</summary>
internal readonly record struct LoopMoment(long Microseconds, ulong Tie) : IComparable<LoopMoment>
{
    public int CompareTo(LoopMoment other) => Microseconds != other.Microseconds ? Microseconds.CompareTo(other.Microseconds) : Tie.CompareTo(other.Tie);

    public bool IsBefore(LoopMoment other) => Microseconds < other.Microseconds || (Microseconds == other.Microseconds && Tie < other.Tie);
}
