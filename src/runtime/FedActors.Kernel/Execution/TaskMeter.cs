namespace FedActors.Core.Execution;

/// <summary>Times the phases of a client's latest tasks. Its results never affect a round. Thread-safe.</summary>
/// <param name="watchTraining">
/// Called when training begins. It returns a function for the training's wait since then, which may return null.
/// </param>
internal sealed class TaskMeter(Func<Instant> clock, Func<Func<CoreWait?>> watchTraining)
{
    public const int TasksMax = 3;

    // The transfers and the answer wake about this many threads in turn. On a busy machine, each waits for a core.
    private const int WakeUpsOnLink = 8;

    // A younger task in progress says too little.
    private const double OpenSecondsMin = 0.5;

    private readonly Lock _gate = new();
    private readonly List<TaskTimes> _ended = [];
    private OpenTask? _open;

    /// <summary>Call it after each step of the machine, before the effects are performed.</summary>
    public void Observe(ClientInput input, ClientPhase phase, IReadOnlyList<ClientEffect> effects)
    {
        using Lock.Scope turn = _gate.EnterScope();

        // A task that spans two sessions has waited for the seed node.
        _open = input is ClientInput.Connected ? null : _open;
        foreach (ClientEffect effect in effects)
        {
            switch (effect)
            {
                case ClientEffect.Fetch when input is not ClientInput.Connected: _open ??= new OpenTask(clock()); break;
                case ClientEffect.Train train: _open?.BeginTraining(train.Task.Local, watchTraining()); break;
                case ClientEffect.KeepFinished kept: _open?.Count(kept.Finished.Update.Note); break;
                case ClientEffect.TaskEnded: End(); break;
            }
        }

        if (_open is { } task && task.Phase != phase)
        {
            task.Enter(phase, clock());
        }
    }

    /// <summary>Returns the latest tasks, oldest first. A task in progress is among them once it is unusually long.</summary>
    public TaskTimes[] List()
    {
        using Lock.Scope turn = _gate.EnterScope();
        TaskTimes? open = _open?.Measure(clock());
        bool isLong = open?.TotalSeconds > Math.Max(OpenSecondsMin, 2 * _ended.LastOrDefault()?.TotalSeconds ?? 0);
        return isLong ? [.. _ended.TakeLast(TasksMax - 1), open!] : [.. _ended];
    }

    /// <summary>Forgets the tasks that have ended, because they belong to another run.</summary>
    public void Clear()
    {
        using Lock.Scope turn = _gate.EnterScope();
        _ended.Clear();
    }

    private void End()
    {
        if (_open is null)
        {
            return;
        }

        _ended.Add(_open.Measure(clock()));
        _ended.RemoveRange(0, Math.Max(0, _ended.Count - TasksMax));
        _open = null;
    }

    private sealed class OpenTask(Instant began)
    {
        private readonly double[] _seconds = new double[(int)ClientPhase.Stopped + 1];
        private Instant _since = began;
        private LocalTraining? _local;
        private Func<CoreWait?>? _readWait;
        private CoreWait? _wait = default(CoreWait);
        private double? _examples;

        public ClientPhase Phase { get; private set; } = ClientPhase.Fetching;

        public void BeginTraining(LocalTraining local, Func<CoreWait?> readWait) => (_local, _readWait) = (local, readWait);

        /// <param name="note">The note as the site discloses it, so that a speed reveals no withheld count.</param>
        public void Count(UpdateNote note) => _examples = note is { Examples: > 1, Steps: > 0 }
            ? (double)note.Steps * note.Examples / _local?.StepsPerPass(note.Examples) : null;

        public void Enter(ClientPhase next, Instant now)
        {
            _seconds[(int)Phase] += (now - _since).TotalSeconds;
            _wait = ReadWait();
            (Phase, _since) = (next, now);
        }

        public TaskTimes Measure(Instant now)
        {
            double Sum(ClientPhase phase) => _seconds[(int)phase] + (phase == Phase ? (now - _since).TotalSeconds : 0);
            CoreWait? wait = ReadWait();
            double waiting = Math.Min(wait?.Seconds ?? 0, Sum(ClientPhase.Training));
            double training = Sum(ClientPhase.Training) - waiting;
            (double transfer, double reply) = (Sum(ClientPhase.Fetching) + Sum(ClientPhase.Uploading), Sum(ClientPhase.Offering));
            double link = transfer + reply, delay = Math.Min(WakeUpsOnLink * wait?.SecondsPerWakeUp ?? 0, link);
            double onLink = link > 0 ? 1 - (delay / link) : 0;
            return new TaskTimes(
                Round(training + Sum(ClientPhase.Masking)), wait is null ? null : Round(waiting + delay),
                Round(onLink * transfer), Round(onLink * reply))
            {
                ExamplesPerSecond = _examples is { } examples && training > 0 ? Round(examples / training) : null,
            };
        }

        private static double Round(double value) => Math.Round(value, 4);

        private CoreWait? ReadWait() => Phase == ClientPhase.Training && _readWait is { } read ? read() : _wait;
    }
}

/// <summary>How long a task's training has waited for a core or a training slot.</summary>
/// <param name="SecondsPerWakeUp">The mean wait of a thread that became ready to run.</param>
internal readonly record struct CoreWait(double Seconds, double SecondsPerWakeUp);
