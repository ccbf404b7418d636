namespace FedActors.Learning.Processes;

/// <summary>
/// The trainer processes of one run at one site. Each is used from task to task; one that breaks costs its task, and the next task gets another. Any of them can serve any centre:
/// examples are sent to a process when it first needs them, over the pipe, so that no second copy of a site's data lies in a file.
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
    private readonly long _examplesBytesMax;
    private readonly ModelShape? _whole;
    private readonly HashSet<string> _warned = [];
    private readonly FailureStreak _failures;
    private float[] _first;
    private ModelPart? _part;
    private int _started;
    private bool _isOver;

    /// <summary>Starts the first process and learns from it what is trained.</summary>
    /// <exception cref="MalformedInputException">The process does not start, or has nothing to train.</exception>
    public TrainerProcesses(TrainerCommand command, TrainerMessage.Start start, int processesMax, TimeProvider time)
    {
        (_command, _start, _time, _failures) = (command, start, time, new FailureStreak(time));
        _places = new SemaphoreSlim(processesMax, processesMax);

        // All processes together may come to hold every centre's, so that this bound has to be far below that of a single one.
        _examplesBytesMax = command.MemoryBytesMax / 4 / processesMax;
        try
        {
            TrainerProcess first = Begin();
            (Ready, _first, first.First) = (first.Ready, first.First, []);
            _resting.Add(first);
            _whole = ModelDescription.ShapeOf(Ready);
        }
        catch (TrainerException error)
        {
            Dispose();
            string advice = error.Message.Contains("No module named", StringComparison.Ordinal) ? " Install it there, or name the Python that has it in trainer.python." : "";
            throw new MalformedInputException($"{command}", $"{error.Message}.{advice}");
        }

        if (ModelDescription.Validate(Ready, _first, start) is { } flaw)
        {
            Dispose();
            throw new MalformedInputException($"{command}", flaw);
        }
    }

    public TrainerMessage.Ready Ready { get; private set; }

    public ModelShape Shape => _part?.Shape ?? _whole!;

    public int Centres => _start.Centres;

    public TrainerOutput Output { get; } = new();

    /// <summary>Told now and then how far a long task is.</summary>
    public Action<string>? Progressed { get; set; }

    /// <summary>
    /// Told why a task has no result. A process may quote the site's data where it fails: of its own words nothing goes to the seeds then. Where nobody is told, the result says it all.
    /// </summary>
    public Action<string>? Troubled { get; set; }

    /// <summary>Hands over the first model, once. It is not kept here, because it may take gigabytes.</summary>
    public float[] TakeFirst() => Interlocked.Exchange(ref _first, []);

    /// <summary>Has only a part of the model trained; before anything else is asked of the processes.</summary>
    public void TrainOnly(ModelPart part)
    {
        try
        {
            Ready = Ready with { ExamplePrivacyFlaw = _resting[^1].TrainOnly(part).ExamplePrivacyFlaw };
            _part = part;
        }
        catch (TrainerException error)
        {
            throw new MalformedInputException($"{_command}", $"{error.Message.TrimEnd('.')}.");
        }
    }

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
    /// <exception cref="TrainerException">None can be started.</exception>
    internal TrainerLease Take(ExampleSet? examples, CancellationToken cancellation)
    {
        _places.Wait(cancellation);
        TrainerProcess? process = null;
        try
        {
            lock (_resting)
            {
                ObjectDisposedException.ThrowIf(_isOver, this);

                // Who has the examples already need not get them again, and the others need not hold them.
                process = _resting.Find(each => examples is null || each.Has(examples)) ?? _resting.LastOrDefault();
                _resting.Remove(process!);
            }

            if (process is null)
            {
                _failures.Check();
                process = Begin();
            }

            return new TrainerLease(this, process, examples is null ? 0 : process.SetOf(examples, _examplesBytesMax));
        }
        catch
        {
            process?.Dispose();
            _places.Release();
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

    internal void Return(TrainerProcess process, bool isOver)
    {
        lock (_resting)
        {
            isOver |= _isOver;
            if (!isOver)
            {
                _resting.Add(process);
            }
        }

        if (isOver)
        {
            process.Dispose();
        }

        _places.Release();
    }

    /// <summary>Ends all processes that rest, and the others after what they have in hand.</summary>
    public void Dispose()
    {
        TrainerProcess[] resting;
        lock (_resting)
        {
            _isOver = true;
            resting = [.. _resting];
            _resting.Clear();
        }

        foreach (TrainerProcess process in resting)
        {
            process.Dispose();
        }
    }

    private TrainerProcess Begin()
    {
        int number = Interlocked.Increment(ref _started);
        var process = new TrainerProcess(_command, _start, line => Output.Say(number, line), _time, keepsFirst: _whole is null);
        try
        {
            if (_whole is { } known && ModelDescription.ShapeOf(process.Ready) is var found && !found.Equals(known))
            {
                string flaw = $"the trainer process has other parameters than when the run began: {found} in the place of {known}";
                throw new TrainerException(flaw, isOver: true, told: flaw);
            }

            if (_part is { } part)
            {
                process.TrainOnly(part);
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

    public void Dispose() => owner.Return(process, isOver: process.IsBusy);
}
