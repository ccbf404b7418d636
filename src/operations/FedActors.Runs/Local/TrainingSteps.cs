namespace FedActors.Runs.Local;

/// <summary>Performs the steps of a loaded training run when its life cycle asks for them: validate, train and score.</summary>
internal sealed class TrainingSteps : IDisposable
{
    private readonly ITrainingReview? _review;
    private readonly RunLog _log;
    private readonly MessageSink _messages;
    private readonly LocalLifecycle _lifecycle;
    private Stage _stage = Stage.Loaded;

    // What each step leaves for the later ones.
    private UnscoredRun? _trained;
    private RunSummary? _scored;

    public TrainingSteps(TrainingBackend backend, ITrainingReview? review, RunLog log, MessageSink messages)
    {
        Backend = backend;
        _review = review;
        _log = log;
        _messages = messages;
        bool validates = review?.Validates(backend.Options) == true;
        var plan = new RunPlan(RunPlan.OfTraining(agreesOnColumns: false, validates, scores: true));
        _lifecycle = new LocalLifecycle(backend.Options.Name, RunKind.Training, plan);
    }

    private enum Stage
    {
        Loaded,
        Validated,

        /// <summary>The backend's store and processes are closed.</summary>
        Released,
    }

    public TrainingBackend Backend { get; }

    /// <inheritdoc cref="LocalRunHandle.ComparesSites"/>
    public required bool ComparesSites { get; init; }

    /// <inheritdoc cref="LocalRunHandle.KeepsPersonalModels"/>
    public required bool KeepsPersonalModels { get; init; }

    /// <summary>Returns the final model's file; null until the run has trained, and if it was interrupted.</summary>
    public TensorFile? AssembleModel(RunSummary summary)
    {
        ModelRest untrained = Backend.Task.Rest ?? new ModelRest(() => []);
        return _trained?.Model is { } model ? untrained.Join(TensorFile.Of(model), DescribeModel(summary).ToNotes()) : null;
    }

    /// <summary>Performs the steps before training, unless they are done.</summary>
    public void Validate(CancellationToken stop)
    {
        if (_stage == Stage.Loaded)
        {
            _lifecycle.Perform(step => Execute(step, stop), until: RunStep.Train);
            _stage = Stage.Validated;
        }
    }

    /// <summary>Performs the remaining steps, and releases the backend.</summary>
    public RunSummary TrainAndScore(CancellationToken stop)
    {
        try
        {
            _lifecycle.Perform(step => Execute(step, stop));
            if (!stop.IsCancellationRequested)
            {
                Backend.Finish();
            }

            return _scored! with { Outcome = _lifecycle.Outcome };
        }
        finally
        {
            Dispose();
        }
    }

    public void Dispose()
    {
        if (_stage != Stage.Released)
        {
            _stage = Stage.Released;
            Backend.Dispose();
        }
    }

    /// <returns>How the rounds have ended, from which the life cycle derives the outcome; null before they have run.</returns>
    private RunEnd? Execute(RunStep step, CancellationToken stop)
    {
        switch (step)
        {
            case RunStep.Validate:
                _review!.Validate(Backend, _messages, stop);
                break;
            case RunStep.Train:
                _trained = Backend.Train(_log, stop);
                break;
            case RunStep.Score:
                _scored = Score(_trained!, stop);
                break;
        }

        return _trained?.End;
    }

    private RunSummary Score(UnscoredRun trained, CancellationToken stop)
    {
        if (Backend.Task.Rest is { } rest && trained.Model is { } model)
        {
            _messages.WarnAll(rest.ListDisputes(TensorFile.Of(model)));
        }

        RunSummary summary = trained.Score();
        summary.Quality?.RequireAnswers(summary.Scenario);
        var scored = new ScoredTraining(Backend, trained, summary, DescribeModel(summary), () => AssembleModel(summary))
        {
            ComparesSites = ComparesSites, KeepsPersonalModels = KeepsPersonalModels,
        };
        return _review?.Complete(scored, stop) ?? summary;
    }

    private ModelCard DescribeModel(RunSummary summary) => Backend.Task.Card with
    {
        Round = summary.Best?.Round ?? summary.CommittedRounds, Partial = summary.Partial,
        NeedsSiteStatistics = _log.NeedsSiteStatistics == true,
    };
}
