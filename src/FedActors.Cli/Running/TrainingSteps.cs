namespace FedActors.Cli.Running;

/// <summary>Performs the steps of a training job when its life cycle asks for them.</summary>
/// <param name="report">Receives the progress of the cross-validation.</param>
internal sealed class TrainingSteps(TrainingJob job, RunLog log, Action<string> report, CancellationToken stop)
{
    private readonly LocalLifecycle _run = new(job.Name, RunKind.Training,
        new RunPlan(RunPlan.OfTraining(agreesOnColumns: false, validates: job.Options.Validation is not null, scores: true)));

    private Func<RunSummary, RunSummary> _addValidation = summary => summary;
    private UnscoredRun? _trained;
    private RunSummary? _scored;

    /// <summary>Performs the steps before training. They print lines, which would corrupt the progress display.</summary>
    public void Prepare() => _run.Perform(Perform, until: RunStep.Train);

    public RunSummary Complete()
    {
        using (job.Trainers)
        using (job.Store)
        {
            _run.Perform(Perform);
            if (!stop.IsCancellationRequested)
            {
                job.Trainers?.Finish();
            }

            return _addValidation(_scored!) with { Outcome = _run.Outcome };
        }
    }

    private RunEnd? Perform(RunStep step)
    {
        switch (step)
        {
            case RunStep.Validate: _addValidation = job.Validate(report, stop); break;
            case RunStep.Train: _trained = job.Train(log, stop); break;
            case RunStep.Score: _scored = LocalComparisons.AddTo(_trained!.Score(), _trained, job.Options, stop); break;
        }

        return _trained?.End;
    }
}
