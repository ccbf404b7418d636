namespace FedActors.Learning.Processes;

/// <summary>
/// The trainer processes of one run. Each is used from task to task; one that breaks costs its task, and the next task gets another.
/// Examples are sent to a process when it first needs them, so that no second copy of a site's data lies in a file. A script can keep
/// state in its variables, so a process in which a simulated site has left any serves no other site.
/// </summary>
internal sealed class TrainerProcesses : IDisposable
{
    // The next examples of this number take the place of the last.
    private const int Passing = int.MaxValue;

    private readonly TrainerCommand _command;
    private readonly TrainerMessage.Start _start;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _places;
    private readonly List<TrainerProcess> _resting = [];
    private readonly Dictionary<int, (TrainerProcess Process, long Bytes)> _own = [];
    private readonly ConcurrentDictionary<int, SemaphoreSlim> _turns = new();
    private readonly Lock _forking = new();
    private readonly long _examplesBytesMax;
    private readonly ModelShape? _whole;
    private readonly HashSet<string> _warned = [];
    private readonly FailureStreak _failures;
    private float[] _first;

    // The process that the others are forked from. It never trains.
    private TrainerProcess? _origin;
    private int _started;
    private bool _isOver;

    /// <summary>Starts the first process and learns from it what is trained.</summary>
    /// <exception cref="MalformedInputException">The process does not start, or has nothing to train.</exception>
    public TrainerProcesses(TrainerCommand command, TrainerMessage.Start start, int processesMax, TimeProvider time)
    {
        (_command, _start, _time, _failures) = (command, start with { Parent = Environment.ProcessId }, time, new FailureStreak(time));
        _places = new SemaphoreSlim(processesMax, processesMax);

        // All processes together may come to hold every centre's, so that this bound has to be far below that of a single one.
        _examplesBytesMax = command.MemoryBytesMax / 4 / processesMax;
        try
        {
            TrainerProcess first = Begin();
            (Ready, _first, first.First) = (first.Ready, first.First, []);
            if (SeparatesSites && Ready.Forks)
            {
                _origin = first;
            }
            else if (SeparatesSites && Ready.IsOfSite)
            {
                _own[start.Centre] = (first, 0);
            }
            else
            {
                _resting.Add(first);
            }

            Tensors = new TrainerTensors(Ready);
            _whole = Tensors.Shape;
        }
        catch (TrainerException error)
        {
            Dispose();
            string advice = error.Message.Contains("No module named", StringComparison.Ordinal) ? " Install it there, or name the Python that has it in trainer.python." : "";
            throw new MalformedInputException($"{command}", $"{error.Message}.{advice}") { Data = { [typeof(TrainerProcesses)] = error } };
        }

        if (ModelDescription.Validate(Ready, _first, start) is { } flaw)
        {
            Dispose();
            throw new MalformedInputException($"{command}", flaw);
        }
    }

    public TrainerMessage.Ready Ready { get; private set; }

    public TrainerTensors Tensors { get; }

    /// <summary>The latest answer to a task, for a caller that runs one task at a time.</summary>
    public TrainerMessage.Trained? LastTrained { get; set; }

    public ModelShape Shape => Tensors.Shape;

    public int Centres => _start.Centres;

    /// <summary>The most examples that a task may count, if that is not the size of the site's data; else null.</summary>
    public long? ExamplesMax { get => field ?? (Ready.CountsLater ? Core.Protocol.UpdateNote.ExamplesOpen : null); init; }

    /// <summary>How many rounds the run has; null if that is not known.</summary>
    public Func<int?> Rounds { get; set; } = () => null;

    /// <inheritdoc cref="TrainerMessage.Train.Stated"/>
    public IReadOnlyList<string> Stated { get; init; } = [];

    /// <summary>The process that was started first, before any work is given out.</summary>
    private TrainerProcess First => _origin ?? _resting.LastOrDefault() ?? _own[_start.Centre].Process;

    private bool SeparatesSites => Ready.HasState && _start is { IsAlone: false, Centres: > 1 };

    public TrainerOutput Output { get; } = new();

    /// <summary>Told now and then how far a long task is.</summary>
    public Action<string>? Progressed { get; set; }

    /// <summary>
    /// Told why a task has no result. A process may quote the site's data where it fails: of its own words nothing goes to the seeds then. Where nobody is told, the result says it all.
    /// </summary>
    public Action<string>? Troubled { get; set; }

    /// <summary>Hands over the first model, once. It is not kept here, because it may take gigabytes.</summary>
    public float[] TakeFirst() => Interlocked.Exchange(ref _first, []);

    /// <summary>Chooses the vector; before anything else is asked of the processes.</summary>
    /// <inheritdoc cref="TrainerTensors.Arrange"/>
    public float[] Arrange(ModelShape shape, TrainerMessage.Part part, ModelVector? whole = null)
    {
        try
        {
            float[] values = Tensors.Arrange(First, shape, part, whole);
            Ready = Ready with { ExamplePrivacyFlaw = Tensors.Arranged!.ExamplePrivacyFlaw };
            return values;
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException($"{_command}", $"{error.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>Has any process write tensors that do not travel to a file.</summary>
    /// <exception cref="MalformedInputException">It fails at it.</exception>
    public void Save(TrainerMessage.Part part)
    {
        try
        {
            using TrainerLease lease = Take(null, CancellationToken.None);
            lease.Process.Arrange(part);
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException($"{_command}", $"{error.Message.TrimEnd('.')}.");
        }
    }

    public string NameOf(int centre) => (_start.IsAlone ? _start.Site : null) ?? $"{new ClientId(centre)}";

    /// <summary>Logs a problem with metrics at this site, once for each text.</summary>
    /// <param name="toOutput">Whether it goes with the trainer's output if no node takes it, because no result will carry it.</param>
    internal void WarnOnce(string? problem, bool toOutput = false)
    {
        const int WarningsMax = 100;
        lock (_warned)
        {
            if (problem is not null && _warned.Count < WarningsMax && _warned.Add(problem))
            {
                (Troubled ?? (toOutput ? Output.Heard : null))?.Invoke(problem);
            }
        }
    }

    internal void Failed(TrainerException error)
    {
        if (error.IsOver)
        {
            _failures.Add(error);
        }
    }

    /// <summary>What is said of a task without a result beyond this site.</summary>
    internal string Tell(string what, TrainerException error)
    {
        Failed(error);
        if (Troubled is not { } troubled)
        {
            return $"{what}: {error.Message.TrimEnd('.')}.";
        }

        troubled($"{what}: {error.Message}");
        return $"{what}: {error.Told?.TrimEnd('.') ?? "the node's own log says why"}.";
    }

    /// <summary>A process for one piece of work, which has the examples.</summary>
    /// <param name="examples">What it needs; null where it has its own.</param>
    /// <param name="cancellation">Ends the waiting for a process that is free.</param>
    /// <param name="centre">Whose work it is; negative for nobody's.</param>
    /// <param name="trains">Whether the work may leave state in the process.</param>
    /// <exception cref="TrainerException">None can be started.</exception>
    internal TrainerLease Take(ExampleSet? examples, CancellationToken cancellation, int centre = -1, bool trains = false)
    {
        int? site = !SeparatesSites ? null : centre >= 0 ? centre : Ready.IsOfSite ? _start.Centre : null;
        SemaphoreSlim? turn = site is { } number ? _turns.GetOrAdd(number, _ => new SemaphoreSlim(1, 1)) : null;
        turn?.Wait(cancellation);
        (TrainerProcess? process, bool hasPlace) = (null, false);
        try
        {
            _places.Wait(cancellation);
            hasPlace = true;
            bool isOwn = false;
            lock (_resting)
            {
                ObjectDisposedException.ThrowIf(_isOver, this);
                if (site is not null && _own.Remove(site.Value, out (TrainerProcess Process, long Bytes) own))
                {
                    (process, isOwn) = (own.Process, true);
                }
                else if (site is null || !(Ready.IsOfSite || (trains && Ready.Forks)))
                {
                    // Who has the examples already need not get them again, and the others need not hold them.
                    process = _resting.Find(each => examples is null || each.Has(examples)) ?? _resting.LastOrDefault();
                    _resting.Remove(process!);
                }
            }

            if (process is null)
            {
                _failures.Check();
                RequireRoom();
                process = SeparatesSites && Ready.Forks ? Fork(site) : Begin(site);
            }

            return new TrainerLease(this, process, examples is null ? 0 : process.SetOf(examples, _examplesBytesMax))
            {
                Site = site, IsOwn = isOwn || (site is not null && Ready.IsOfSite), Trains = trains,
            };
        }
        catch
        {
            process?.Dispose();
            _ = hasPlace ? _places.Release() : 0;
            turn?.Release();
            throw;
        }
    }

    /// <summary>What a model answers to examples that are asked about once, and then forgotten: a row for each, as <see cref="TrainerMessage.Evaluated"/> says.</summary>
    /// <exception cref="MalformedInputException">A process fails at it.</exception>
    public float[] Answer(ExampleSet examples, ReadOnlySpan<float> model)
    {
        try
        {
            using TrainerLease lease = Take(null, CancellationToken.None);
            lease.Process.Take(Passing, examples);
            return lease.Process.Evaluate(new TrainerMessage.Evaluate { Set = Passing, Centre = 0, WantsAnswers = true }, model).Answers;
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException($"{_command}", $"{error.Message.TrimEnd('.')}.");
        }
    }

    internal void Succeeded()
    {
        _failures.End();
        Output.AllowRepeats();
    }

    internal void Return(TrainerLease lease)
    {
        TrainerProcess process = lease.Process;
        bool hasTrained = lease is { Site: not null, Trains: true }, isKept = lease.IsOwn || (hasTrained && !lease.IsStateless);

        // A new fork costs little, and cannot have state that the trainer has overlooked.
        bool isOver = process.IsBusy || (hasTrained && !isKept && Ready.Forks);
        long bytes = isKept && !isOver ? process.MemoryOwned : 0;
        lock (_resting)
        {
            isOver |= _isOver;
            if (!isOver && isKept)
            {
                _own[lease.Site!.Value] = (process, bytes);
            }
            else if (!isOver)
            {
                _resting.Add(process);
            }
        }

        if (isOver)
        {
            process.Dispose();
        }

        _places.Release();
        _ = lease.Site is { } site ? _turns[site].Release() : 0;
    }

    /// <summary>Ends all processes that rest, and the others after what they have in hand.</summary>
    public void Dispose()
    {
        TrainerProcess[] resting;
        lock (_resting)
        {
            _isOver = true;
            resting = [.. _resting, .. _own.Values.Select(own => own.Process)];
            _resting.Clear();
            _own.Clear();
        }

        foreach (TrainerProcess process in resting)
        {
            process.Dispose();
        }

        lock (_forking)
        {
            _origin?.Dispose();
            _origin = null;
        }
    }

    /// <summary>Ending a site's process to make room would lose its state, and results would depend on the machine.</summary>
    private void RequireRoom()
    {
        lock (_resting)
        {
            if (_own.Values.Sum(own => own.Bytes) is var held && held > _command.MemoryBytesMax)
            {
                string flaw = $"the processes of {_own.Count} simulated sites hold {held >> 20} MB, more than trainer.memory-max. A site keeps "
                    + "its process if the script changes something that it made before its loop, such as an optimizer. Make that inside "
                    + "the loop, or keep it in task.state";
                throw new TrainerException(flaw, isOver: false, told: flaw);
            }
        }
    }

    private TrainerProcess Fork(int? site)
    {
        lock (_forking)
        {
            ObjectDisposedException.ThrowIf(_isOver, this);
            if (_origin is { IsBusy: true })
            {
                _origin.Dispose();
                _origin = null;
            }

            _origin ??= Begin();
            return Begin(site, _origin.Ready.Forks ? _origin : null);
        }
    }

    private TrainerProcess Begin(int? site = null, TrainerProcess? origin = null)
    {
        int number = Interlocked.Increment(ref _started);
        TrainerMessage.Start start = _start with { Centre = site ?? _start.Centre, Site = NameOf(site ?? _start.Centre), IsTrial = _start.IsTrial && _whole is null };
        var process = new TrainerProcess(_command, start, line => Output.Say(number, line), _time, keepsFirst: _whole is null, origin);
        try
        {
            if (_whole is { } known && ModelDescription.ShapeOf(process.Ready) is var found && !found.Equals(known))
            {
                string flaw = $"the trainer process has other parameters than when the run began: {found} in the place of {known}";
                throw new TrainerException(flaw, isOver: true, told: flaw);
            }

            if (origin is null)
            {
                Tensors?.Prepare(process);
            }

            return process;
        }
        catch
        {
            process.Dispose();
            throw;
        }
    }
}

/// <summary>A process while it works for one task.</summary>
/// <param name="set">The number of the examples that were asked for; 0 for its own.</param>
internal sealed class TrainerLease(TrainerProcesses owner, TrainerProcess process, int set) : IDisposable
{
    public TrainerProcess Process => process;

    /// <summary>The number of the examples that were asked for; 0 for its own.</summary>
    public int Set => set;

    /// <summary>The site that it works for; null if sites need not be separated.</summary>
    public int? Site { get; init; }

    /// <summary>Whether the process belonged to that site before.</summary>
    public bool IsOwn { get; init; }

    public bool Trains { get; init; }

    /// <summary>Whether the trainer has said that the task left nothing in the process.</summary>
    public bool IsStateless { get; set; }

    public void Dispose() => owner.Return(this);
}
