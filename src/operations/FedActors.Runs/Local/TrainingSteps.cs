namespace FedActors.Runs.Local;

/// <summary>Performs the steps of a loaded training run when its life cycle asks for them: validate, train and score.</summary>
internal sealed class TrainingSteps : IDisposable
{
    private readonly RunLog _log;
    private readonly MessageSink _messages;
    private readonly LocalLifecycle _lifecycle;
    private Stage _stage = Stage.Loaded;

    // What each step leaves for the later ones.
    private Func<RunSummary, RunSummary> _addFoldScores = summary => summary;
    private UnscoredRun? _trained;
    private RunSummary? _scored;

    public TrainingSteps(TrainingBackend backend, RunLog log, MessageSink messages)
    {
        Backend = backend;
        _log = log;
        _messages = messages;
        bool validates = backend.Options.Validation is not null;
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

    /// <summary>The final model; null until the run has trained, and if it was interrupted.</summary>
    public ModelVector? Model => _trained?.Model;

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

            return _addFoldScores(_scored!) with { Outcome = _lifecycle.Outcome };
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
                _addFoldScores = FoldValidation.Run(
                    Backend.Options, Backend.Task, (fold, log) => Backend.TrainFold(fold, log, stop), _messages.Inform, stop);
                break;
            case RunStep.Train:
                _trained = Backend.Train(_log, stop);
                break;
            case RunStep.Score:
                _scored = LocalComparisons.AddTo(_trained!.Score(), _trained, Backend.Options, stop);
                break;
        }

        return _trained?.End;
    }
}
