namespace FedActors.Learning.Processes;

/// <summary>
/// The pool of trainer processes of one run. Processes are reused across tasks. If a process fails, its task fails and the next
/// task gets a new process. Examples are sent to a process when it first needs them, so that a site's data is never copied to a
/// file. A script can keep state in its variables, so a process with state from one simulated site never serves another site.
/// </summary>
internal sealed class TrainerProcesses : IDisposable
{
    /// <summary>The index that stands for the examples of all sites together.</summary>
    public const int AllSites = -1;

    /// <summary>The identifying number of the temporary example set. Each temporary set replaces the previous one.</summary>
    public const int Passing = int.MaxValue;

    private readonly TrainerCommand _command;
    private readonly TrainerMessage.Start _start;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _places;
    private readonly List<TrainerWorker> _resting = [];
    private readonly Dictionary<int, (TrainerWorker Process, long Bytes)> _own = [];
    private readonly ConcurrentDictionary<int, SemaphoreSlim> _turns = new();
    private readonly Lock _forking = new(), _finishing = new();
    private readonly long _examplesBytesMax;
    private readonly ModelShape? _whole;
    private readonly HashSet<string> _warned = [];
    private readonly FailureStreak _failures;
    private readonly CancellationTokenSource _ended;
    private float[] _first;

    // The process from which the other trainer processes are forked. It never trains.
    private TrainerWorker? _origin;
    private int _started;
    private bool _isOver;

    /// <summary>Starts the first process and reads its model description.</summary>
    /// <exception cref="MalformedInputException">The process does not start, or its model has no trainable tensors.</exception>
    public TrainerProcesses(TrainerCommand command, TrainerMessage.Start start, int processesMax, TimeProvider time)
    {
        _ended = CancellationTokenSource.CreateLinkedTokenSource(command.Confinement?.Ended ?? CancellationToken.None);
        (_command, _start) = command.Confinement is { } needs
            ? (command with { Confinement = needs with { Ended = _ended.Token } }, start)
            : (command, start with { Parent = Environment.ProcessId });
        (_time, _failures, Output) = (time, new FailureStreak(time), new(command.IsCarried ? new MinuteCounter(time) : null));
        _places = new SemaphoreSlim(processesMax, processesMax);
        Scoring = new ScoringBatch(start.BatchSize);
        Limits = new BatchLimits(WarnOfLimit);
        SavedModel = new SavedModelCheck(this);

        // Every process may end up holding every site's examples, so limit each process's examples to a fraction of the total
        // memory limit.
        _examplesBytesMax = command.MemoryBytesMax / 4 / processesMax;
        try
        {
            TrainerWorker first = Begin();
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
            string advice = error.Message.Contains("No module named", StringComparison.Ordinal) ?
                " Install the module, or set trainer.python to a Python interpreter that has it installed." : "";
            throw new MalformedInputException($"{command}", $"{error.Message}.{advice}") { Data = { [typeof(TrainerProcesses)] = error } };
        }

        if (ModelDescription.Validate(Ready, _first, start) is { } flaw)
        {
            Dispose();
            var invalid = new MalformedInputException($"{command}", flaw);
            if (IsCarried)
            {
                invalid.Data[typeof(TrainerProcesses)] = TrainerException.OfModel(flaw);
            }

            throw invalid;
        }
    }

    public TrainerMessage.Ready Ready { get; private set; }

    public TrainerTensors Tensors { get; }

    public ScoringBatch Scoring { get; }

    public BatchLimits Limits { get; }

    public SavedModelCheck SavedModel { get; }

    /// <summary>Read it only after <see cref="Arrange"/>.</summary>
    public LayerLimits Layers =>
        LazyInitializer.EnsureInitialized(ref field, () => new LayerLimits(Ready.ParameterOrder, Tensors));

    /// <summary>The latest training result, for a caller that runs one task at a time.</summary>
    public TrainerMessage.Trained? LastTrained { get; set; }

    public ModelShape Shape => Tensors.Shape;

    public int Centres => _start.Centres;

    /// <summary>
    /// The maximum number of examples that a task may report; null to use the size of the site's data set as the limit.
    /// </summary>
    public long? ExamplesMax { get => field ?? (Ready.CountsLater ? Core.Protocol.UpdateNote.ExamplesOpen : null); init; }

    /// <summary>Returns the run's total number of rounds, or null if it is not known.</summary>
    public Func<int?> Rounds { get; set; } = () => null;

    /// <inheritdoc cref="TrainerMessage.Train.Stated"/>
    public IReadOnlyList<string> Stated { get; init; } = [];

    /// <summary>The first trainer process. This property is valid only before any work has been assigned.</summary>
    private TrainerWorker First => _origin ?? _resting.LastOrDefault() ?? _own[_start.Centre].Process;

    private bool SeparatesSites => Ready.HasState && _start is { IsAlone: false, Centres: > 1 };

    public TrainerOutput Output { get; }

    /// <inheritdoc cref="Confinement.IsCarried"/>
    public bool IsCarried => _command.IsCarried;

    public bool IsConfined => _command.Confinement is not null;

    /// <summary>Receives every failure of a task or an evaluation, with the details that stay at the site.</summary>
    public Action<TrainerException>? Failing { get; set; }

    /// <summary>
    /// Called before each further process starts. Returns a reason not to start it, which may leave the site, or null.
    /// </summary>
    public Func<string?>? Objection { get; set; }

    /// <summary>Receives periodic progress messages of long tasks.</summary>
    public Action<string>? Progressed { get; set; }

    /// <summary>
    /// Receives the full reason for a task's failure. If this callback is set, the trainer's error text is kept out of the
    /// task's result, because it may quote the site's data. If the callback is null, the result contains the full reason.
    /// </summary>
    public Action<string>? Troubled { get; set; }

    /// <summary>Receives the reason why a site cannot validate, if there is no node to log it.</summary>
    internal Action<string>? ValidationFailed { get; set; }

    /// <summary>
    /// Transfers ownership of the initial model to the caller; later calls return an empty array. The pool does not keep the
    /// model, because it may take gigabytes.
    /// </summary>
    public float[] TakeFirst() => Interlocked.Exchange(ref _first, []);

    /// <summary>Selects the tensors that the run exchanges. Call this before any other request.</summary>
    /// <inheritdoc cref="TrainerTensors.Arrange"/>
    public float[] Arrange(ModelShape shape, TrainerMessage.Part part, ModelVector? whole = null)
    {
        try
        {
            float[] values = Tensors.Arrange(First, shape, part, whole);
            Ready = IsCarried ? Ready : Ready with { ExamplePrivacyFlaw = Tensors.Arranged!.ExamplePrivacyFlaw };
            return values;
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException($"{_command}", $"{error.Message.TrimEnd('.')}.")
            {
                Data = { [typeof(TrainerProcesses)] = IsCarried ? error : null },
            };
        }
    }

    /// <summary>Asks a trainer process to save the non-exchanged tensors to a file.</summary>
    /// <exception cref="MalformedInputException">The process fails.</exception>
    public void Save(TrainerMessage.Part part)
    {
        try
        {
            using TrainerLease lease = Take(null, CancellationToken.None);
            lease.Process.Save(part);
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException($"{_command}", $"{error.Message.TrimEnd('.')}.");
        }
    }

    public static string NameSite(int centre) => centre == AllSites ? "all sites" : $"{new ClientId(centre)}";

    public string NameOf(int centre) => (_start.IsAlone ? _start.Site : null) ?? NameSite(centre);

    /// <summary>Returns the number of training examples that the trainer has loaded itself.</summary>
    public long CountOwnExamples(int centre) => centre == AllSites ? Ready.Examples.Sum() : Ready.Examples[centre];

    /// <summary>Logs a warning about metrics locally, once per distinct message.</summary>
    /// <param name="toOutput">
    /// Whether to write the problem to the trainer's output if there is no node to log it. Pass true if the problem will not
    /// appear in any task result.
    /// </param>
    internal void WarnOnce(string? problem, bool toOutput = false) => WarnOnce(problem, toOutput ? Output.Heard : null);

    /// <summary>Makes the loss of a file during the run a warning in the node's log, or for the user of a local run.</summary>
    internal void WatchFiles(IEnumerable<ExampleSet> sets)
    {
        foreach (ExampleStore store in sets.SelectMany(set => set.Stored ?? []).Select(each => each.Store).Distinct())
        {
            store.Warned = problem => WarnOnce(problem, ValidationFailed ?? Output.Heard);
        }
    }

    internal void WarnOfValidation(string problem) => WarnOnce(problem, ValidationFailed);

    internal void WarnOfLimit(string text) => WarnOnce(text, ValidationFailed ?? Output.Heard);

    private void WarnOnce(string? problem, Action<string>? withoutNode)
    {
        const int WarningsMax = 100;
        lock (_warned)
        {
            if (problem is not null && _warned.Count < WarningsMax && _warned.Add(problem))
            {
                (Troubled ?? withoutNode)?.Invoke(problem);
            }
        }
    }

    internal void Failed(TrainerException error)
    {
        Failing?.Invoke(error);
        if (error.IsOver)
        {
            _failures.Add(error);
        }
    }

    /// <summary>Logs a task's failure and returns the message that may leave the site.</summary>
    internal string Tell(string what, TrainerException error)
    {
        Failed(error);
        if (IsCarried)
        {
            Troubled?.Invoke($"{what}: {error.Message}");
            return $"{what}: {error.Kind.Describe()}.";
        }

        if (Troubled is not { } troubled)
        {
            return $"{what}: {error.Message.TrimEnd('.')}.";
        }

        troubled($"{what}: {error.Message}");
        return $"{what}: {error.Told?.TrimEnd('.') ?? "see the node's log for the reason"}.";
    }

    /// <summary>Leases a process that holds the given examples, for one request.</summary>
    /// <param name="examples">The examples that the process needs; null if the process loads its own data.</param>
    /// <param name="cancellation">Cancels the wait for a free process.</param>
    /// <param name="centre">The index of the site that the work is for; negative for no particular site.</param>
    /// <param name="trains">Whether the work may leave state in the process.</param>
    /// <exception cref="TrainerException">No process can be started.</exception>
    internal TrainerLease Take(ExampleSet? examples, CancellationToken cancellation, int centre = -1, bool trains = false)
    {
        int? site = !SeparatesSites ? null : centre >= 0 ? centre : Ready.IsOfSite ? _start.Centre : null;
        SemaphoreSlim? turn = site is { } number ? _turns.GetOrAdd(number, _ => new SemaphoreSlim(1, 1)) : null;
        turn?.Wait(cancellation);
        (TrainerWorker? process, bool hasPlace) = (null, false);
        try
        {
            _places.Wait(cancellation);
            hasPlace = true;
            bool isOwn = false;
            lock (_resting)
            {
                ObjectDisposedException.ThrowIf(_isOver, this);
                if (site is not null && _own.Remove(site.Value, out (TrainerWorker Process, long Bytes) own))
                {
                    (process, isOwn) = (own.Process, true);
                }
                else if (site is null || !(Ready.IsOfSite || (trains && Ready.Forks)))
                {
                    // Prefer a process that already holds the examples, to avoid sending and storing them again.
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

    /// <summary>
    /// Returns a model's predictions for a temporary set of examples, one row per example, in the format of
    /// <see cref="TrainerMessage.Evaluated"/>.
    /// </summary>
    /// <exception cref="MalformedInputException">The process fails.</exception>
    public float[] Answer(ExampleSet examples, ReadOnlySpan<float> model)
    {
        try
        {
            using TrainerLease lease = Take(null, CancellationToken.None);
            lease.Process.Take(Passing, examples);
            return lease.Process.Evaluate(lease.CreateQuestion(0) with { Set = Passing, WantsAnswers = true }, model).Answers;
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
        TrainerWorker process = lease.Process;
        bool hasTrained = lease is { Site: not null, Trains: true }, isKept = lease.IsOwn || (hasTrained && !lease.IsStateless);

        // Discard a forked process after training. Forking again is cheap, and guarantees that no unreported state carries over
        // to the next task.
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

    /// <summary>
    /// Lets each idle script run the code after its loop, one at a time because simulated sites share a directory. A process that
    /// has not trained is skipped, because it would save untrained weights. Failures are logged and do not fail the run.
    /// </summary>
    public void Finish()
    {
        lock (_finishing)
        {
            while (Ready.Finishes && TakeTrained() is { } process)
            {
                try
                {
                    process.Finish();
                }
                catch (TrainerException error)
                {
                    Failing?.Invoke(error);
                    WarnOnce($"The code after the script's loop did not finish: {error.Message}.", toOutput: true);
                }

                process.Dispose();
            }
        }
    }

    /// <summary>Terminates idle and confined processes immediately, and others when their current work finishes.</summary>
    public void Dispose()
    {
        TrainerWorker[] resting;
        lock (_resting)
        {
            _isOver = true;
            resting = [.. _resting, .. _own.Values.Select(own => own.Process)];
            _resting.Clear();
            _own.Clear();
        }

        foreach (TrainerWorker process in resting)
        {
            process.Dispose();
        }

        _ended.Cancel();
        lock (_forking)
        {
            _origin?.Dispose();
            _origin = null;
        }
    }

    /// <summary>
    /// Throws if the combined memory use of the sites' processes exceeds the limit. A site's process cannot be evicted instead,
    /// because its state would be lost and results would depend on the machine's memory.
    /// </summary>
    private void RequireRoom()
    {
        lock (_resting)
        {
            if (_own.Values.Sum(own => own.Bytes) is var held && held > _command.MemoryBytesMax)
            {
                string flaw =
                    $"the processes of {_own.Count} simulated sites use {held >> 20} MB, more than trainer.memory-max. Each "
                    + "site needs a separate process if the script modifies an object, such as an optimizer, that was created "
                    + "before the task loop. Create that object inside the loop, or keep it in task.state";
                throw new TrainerException(flaw, isOver: false, told: flaw);
            }
        }
    }

    private TrainerWorker? TakeTrained()
    {
        lock (_resting)
        {
            foreach (int site in _own.Keys.Order())
            {
                if (_own[site].Process is { HasTrained: true } own)
                {
                    _own.Remove(site);
                    return own;
                }
            }

            TrainerWorker? process = _resting.Find(each => each.HasTrained);
            _resting.Remove(process!);
            return process;
        }
    }

    private TrainerWorker Fork(int? site)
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

    private TrainerWorker Begin(int? site = null, TrainerWorker? origin = null)
    {
        if (Objection?.Invoke() is { } reason)
        {
            throw new TrainerException(reason, isOver: true, told: reason);
        }

        int number = Interlocked.Increment(ref _started);
        TrainerMessage.Start start = _start with { Centre = site ?? _start.Centre, Site = NameOf(site ?? _start.Centre), IsTrial = _start.IsTrial && _whole is null };
        TrainerWorker process = _command.Caller is { } caller
            ? new DirectTrainer(caller, start, _time)
            : new TrainerProcess(
                _command, start, line => Output.Say(number, line), _time, keepsFirst: _whole is null, origin as TrainerProcess);
        try
        {
            if (_whole is { } known && ModelDescription.ShapeOf(process.Ready) is var found && !found.Equals(known))
            {
                string flaw =
                    $"the new trainer process has the parameters {found}, but the run started with {known}";
                throw new TrainerException(flaw, isOver: true, told: flaw) { Kind = TrainerFailure.Model };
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

/// <summary>A lease on a trainer process for the duration of one request.</summary>
/// <param name="set">The number that identifies the requested example set; 0 for examples that the process loads itself.</param>
internal sealed class TrainerLease(TrainerProcesses owner, TrainerWorker process, int set) : IDisposable
{
    public TrainerWorker Process => process;

    /// <summary>The number that identifies the requested example set; 0 for examples that the process loads itself.</summary>
    public int Set => set;

    /// <summary>The index of the site that the process is assigned to; null if sites may share processes.</summary>
    public int? Site { get; init; }

    /// <summary>Whether the process was already assigned to the site before this lease.</summary>
    public bool IsOwn { get; init; }

    public bool Trains { get; init; }

    /// <summary>Whether the trainer reported that the task left no state in the process.</summary>
    public bool IsStateless { get; set; }

    /// <summary>Returns a request to evaluate on the lease's examples.</summary>
    public TrainerMessage.Evaluate CreateQuestion(int centre) =>
        new() { Set = set, Centre = centre, BatchSize = owner.Limits.Apply(centre, owner.Scoring.CountRows(centre)) };

    public void Dispose() => owner.Return(this);
}
