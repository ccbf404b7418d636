namespace FedActors.Simulation.Engine;

/// <summary>
/// A simulated process that hosts an executor. It delivers inputs in order, fires timers according to its machine's clock, and
/// simulates the duration of work in virtual time. A paused process handles no inputs until it resumes. A killed process
/// handles no further inputs, and its pending work is lost without any clean-up.
/// </summary>
/// <param name="failed">Receives any exception that the executor throws. The executor stops after an exception.</param>
internal sealed class SimulatedProcess<TInput>(DriftingTime time, Action<TInput, IExecutorHost<TInput>> take, Action<Exception> failed)
    : LoopEvent, IExecutorHost<TInput>, IInbox<TInput>
    where TInput : class
{
    /// <summary>The maximum number of inputs that a process handles before yielding to other processes.</summary>
    private const int TurnMax = 256;

    private readonly Queue<Entry> _waiting = new();
    private Timer?[] _timers = [];
    private int _told;
    private bool _isPaused;
    private bool _hasTurn;
    private bool _hasEnded;

    /// <summary>The maximum number of queued inputs from other processes.</summary>
    public int InboxMax { get; init; } = 1024;

    public TimeSpan WorkTime { get; init; }

    /// <summary>
    /// Whether the process is alive. A process is still alive while it is paused, and after its executor has stopped.
    /// </summary>
    public bool IsAlive { get; private set; } = true;

    public IInbox<TInput> Self => this;

    public void Kill()
    {
        IsAlive = false;
        Stop();
    }

    /// <summary>Suspends the process, like SIGSTOP or a long garbage collection.</summary>
    public void Pause() => _isPaused = true;

    /// <summary>Resumes the process without notifying it that time has passed.</summary>
    public void Resume()
    {
        _isPaused = false;
        AskForTurn();
    }

    public TellResult Tell(TInput message)
    {
        if (_hasEnded)
        {
            return TellResult.Dead;
        }

        if (_told == InboxMax)
        {
            time.Loop.Overflows++;
            return TellResult.Full;
        }

        _told++;
        Add(new Entry(message, null));
        return TellResult.Accepted;
    }

    public void StartTimer(int key, TimeSpan due, TInput input)
    {
        if (_hasEnded)
        {
            return;
        }

        if (key >= _timers.Length)
        {
            Array.Resize(ref _timers, key + 1);
        }

        (_timers[key] ??= new Timer(this, time)).Start(due, input);
    }

    public void CancelTimer(int key)
    {
        if (key < _timers.Length)
        {
            _timers[key]?.Stop();
        }
    }

    public void RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput) =>
        time.Loop.After(WorkTime, new Work<TResult>(this, work, toInput));

    public void Stop()
    {
        _hasEnded = true;
        _waiting.Clear();
        Array.ForEach(_timers, timer => timer?.Stop());
    }

    public override void Occur()
    {
        _hasTurn = false;
        for (int left = TurnMax; left > 0 && !_isPaused && _waiting.TryDequeue(out Entry next); left--)
        {
            _told -= next.Told is null ? 0 : 1;
            try
            {
                if ((next.Told ?? next.Own!.Open()) is { } input)
                {
                    take(input, this);
                }
            }
            catch (Exception error)
            {
                Stop();
                failed(error);
            }
        }

        AskForTurn();
    }

    private void Add(Entry entry)
    {
        if (!_hasEnded)
        {
            _waiting.Enqueue(entry);
            AskForTurn();
        }
    }

    private void AskForTurn()
    {
        if (!_hasTurn && !_isPaused && _waiting.Count > 0)
        {
            _hasTurn = true;
            time.Loop.Schedule(this);
        }
    }

    /// <summary>
    /// A queue entry: either an external input, or a timer or work item that becomes an input when it is dequeued.
    /// </summary>
    private readonly record struct Entry(TInput? Told, IOwn? Own);

    private interface IOwn
    {
        /// <summary>Returns the input that this timer or work item produces, or null if it has been cancelled.</summary>
        TInput? Open();
    }

    private sealed class Timer(SimulatedProcess<TInput> process, DriftingTime time) : ClockTimer(time), IOwn
    {
        private TInput? _input;
        private bool _hasRung;

        public void Start(TimeSpan due, TInput input)
        {
            (_input, _hasRung) = (input, false);
            Set(due);
        }

        public void Stop()
        {
            (_input, _hasRung) = (null, false);
            Cancel();
        }

        public TInput? Open()
        {
            TInput? input = _hasRung ? _input : null;
            _hasRung = false;
            return input;
        }

        protected override void Ring()
        {
            _hasRung = true;
            process.Add(new Entry(null, this));
        }
    }

    /// <summary>
    /// A work item. It is executed the first time the process runs after the item's virtual duration has elapsed. To the
    /// executor, this is indistinguishable from work that ran in the background.
    /// </summary>
    private sealed class Work<TResult>(SimulatedProcess<TInput> process, Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput) : LoopEvent, IOwn
    {
        public override void Occur() => process.Add(new Entry(null, this));

        public TInput? Open() => toInput(Run());

        private WorkOutcome<TResult> Run()
        {
            try
            {
                return new WorkOutcome<TResult>(WorkStatus.Completed, work(), null);
            }
            catch (Exception error)
            {
                return new WorkOutcome<TResult>(WorkStatus.Failed, default, error);
            }
        }
    }
}
