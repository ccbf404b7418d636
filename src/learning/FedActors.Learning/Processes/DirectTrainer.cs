namespace FedActors.Learning.Processes;

/// <summary>A trainer that belongs to the program which has started a local run.</summary>
/// <param name="Create">Creates the trainer for a device. It is disposed after the run if it is disposable.</param>
/// <param name="Enter">Is called before each request. Its result is disposed after the request.</param>
/// <param name="Failed">Receives each exception of a required call, before the run sees a failed task.</param>
internal sealed record CallerProgram(Func<string, ITrainerProgram> Create, Func<IDisposable> Enter, Action<Exception> Failed)
{
    /// <summary>The value of <c>training.device</c>.</summary>
    public string Device { get; init; } = "cpu";

    /// <summary>Receives the site's index and the exception of a training task, instead of <see cref="Failed"/>.</summary>
    public required Action<int, Exception> TaskFailed { get; init; }
}

/// <summary>
/// Calls a trainer on the threads of this process, so that a debugger reaches it. Nothing limits or confines it.
/// </summary>
internal sealed class DirectTrainer : TrainerWorker
{
    private readonly CallerProgram _caller;
    private readonly ITrainerProgram _program;
    private readonly TimeProvider _time;

    // Nobody reads the progress frames.
    private readonly TrainerPipe _progress = new(Stream.Null, Stream.Null);
    private float[] _model = [];

    /// <exception cref="TrainerException">The trainer cannot create its model.</exception>
    public DirectTrainer(CallerProgram caller, TrainerMessage.Start start, TimeProvider time)
    {
        (_caller, _program, _time) = (caller, caller.Create(caller.Device), time);
        (Ready, First) = Call(() => _program.Start(start));
        Ready = Ready with { Fetches = _program is IFetchingProgram };
    }

    public override TrainerMessage.Ready Ready { get; }

    public override (TrainerMessage.Taken Text, float[] Numbers) Arrange(
        TrainerMessage.Part part, ReadOnlySpan<float> whole = default)
    {
        float[] first = whole.ToArray();
        return Call(() => PartRequests.Answer(_program, part, first));
    }

    public override TrainerMessage.Trained Train(
        TrainerMessage.Train task, ReadOnlySpan<float> model, float[]? anchor, float[]? correction, Span<float> result,
        Action<int> progressed, CancellationToken cancellation, CancellationToken enough, TrainerState? state = null)
    {
        var turn = new TrainerTurn(_progress, task.StepsMax, _time) { StateBefore = state?.Before };
        void Stop() => turn.Stop(new TrainerMessage.Stop(Keep: !cancellation.IsCancellationRequested));
        using CancellationTokenRegistration shortened = enough.Register(Stop), cancelled = cancellation.Register(Stop);
        float[] start = Copy(model);
        try
        {
            using IDisposable entered = _caller.Enter();
            cancellation.ThrowIfCancellationRequested();
            TrainerMessage.Trained trained = _program.Train(task, start, anchor ?? start, correction, result, turn);
            state?.After = turn.StateAfter;
            return trained;
        }
        catch (Exception error) when (error is not OperationCanceledException || !cancellation.IsCancellationRequested)
        {
            // The site repeats such a task without freezing or with smaller batches. A mistake in the code then fails again.
            if (!task.FreezesStatistics && !error.IsLackOfMemory())
            {
                _caller.TaskFailed(task.Centre, error);
            }

            throw Wrap(error);
        }
    }

    public override (TrainerMessage.Evaluated Result, float[] Answers) Evaluate(
        TrainerMessage.Evaluate asked, ReadOnlySpan<float> model)
    {
        float[] weights = Copy(model);

        // Code that was written for a data set's test items may fail on its training items. The run then warns, as on a cluster.
        bool isForValidation =
            asked is { Rows: not null } or { WantsLabels: true } or { WantsStatistics: true } or { WantsInputsOf: not null };
        bool mayFail = isForValidation || asked.IsOptional;
        return Call(() => _program.Evaluate(asked, weights), isOptional: error => mayFail || error.IsLackOfMemory());
    }

    public override void Dispose() => (_program as IDisposable)?.Dispose();

    protected override void Send(TrainerMessage.Examples about, ReadOnlySpan<float> features, float[] answers)
    {
        if (FindFetched(about.Set) is { } stored)
        {
            ((IFetchingProgram)_program).Take(about, stored.ReadRows, answers);
            return;
        }

        _program.Take(about, features.ToArray(), answers);
    }

    private static TrainerException Wrap(Exception error) =>
        new(error.Message, isOver: false, error is ShareableException ? error.Message : null) { Cause = error };

    private float[] Copy(ReadOnlySpan<float> model)
    {
        if (_model.Length != model.Length)
        {
            _model = new float[model.Length];
        }

        model.CopyTo(_model);
        return _model;
    }

    private T Call<T>(Func<T> request, Predicate<Exception>? isOptional = null)
    {
        try
        {
            using IDisposable entered = _caller.Enter();
            return request();
        }
        catch (Exception error)
        {
            throw isOptional?.Invoke(error) == true ? Wrap(error) : Report(error);
        }
    }

    private TrainerException Report(Exception error)
    {
        _caller.Failed(error);
        return Wrap(error);
    }
}
