using System.Diagnostics;

namespace FedActors.Runs.Local;

/// <summary>Performs the steps of a training run when its life cycle asks for them: validate, train and score.</summary>
internal sealed class LocalTrainingRun : LocalRunHandle
{
    private readonly Func<TrainingBackend> _load;
    private readonly MessageSink _messages;
    private readonly Stopwatch _watch = new();
    private TrainingBackend? _backend;
    private LocalLifecycle? _lifecycle;
    private ProgressFile? _progress;
    private Func<RunSummary, RunSummary> _addValidation = summary => summary;
    private UnscoredRun? _trained;
    private RunSummary? _scored;
    private LocalTrainingResult? _result;
    private bool _isReleased;

    /// <param name="load">Reads the run's settings and data.</param>
    public LocalTrainingRun(Func<TrainingBackend> load, MessageSink messages)
    {
        (_load, _messages) = (load, messages);
        Log = new RunLog(() => _watch.Elapsed.TotalSeconds);
    }

    /// <summary>The path of a <see cref="ProgressFile"/>, or null.</summary>
    public string? ProgressPath { get; init; }

    /// <summary>Collects the run's events, for displays and reports.</summary>
    public RunLog Log { get; }

    /// <summary>
    /// Loads the data and cross-validates, unless that is done. A caller with a live display calls this before it draws,
    /// because these steps write messages.
    /// </summary>
    public TrainingBackend Prepare(CancellationToken cancellation = default)
    {
        if (_backend is not null)
        {
            return _backend;
        }

        _progress = ProgressPath is null ? null : new ProgressFile(ProgressPath, _messages);
        _backend = _load();
        _backend.Task.DataLines.ToList().ForEach(_messages.Inform);
        _backend.FleetLines.ToList().ForEach(_messages.ReportProgress);

        bool validates = _backend.Options.Validation is not null;
        var plan = new RunPlan(RunPlan.OfTraining(agreesOnColumns: false, validates, scores: true));
        _lifecycle = new LocalLifecycle(_backend.Options.Name, RunKind.Training, plan);
        using CancellationTokenSource stop = LinkToStop(cancellation);
        _lifecycle.Perform(step => Perform(step, _backend, stop.Token), until: RunStep.Train);
        return _backend;
    }

    public override LocalTrainingResult Wait(Action<RoundRow>? onRound = null, CancellationToken cancellation = default)
    {
        if (_result is not null)
        {
            return _result;
        }

        TrainingBackend backend = Prepare(cancellation);
        FederationOptions options = backend.Options;
        using CancellationTokenSource stop = LinkToStop(cancellation);
        _watch.Start();
        using IDisposable? telemetry = backend.IsVirtualTime
            ? null
            : Telemetry.Start("fedactors-run", () => options.Name, Environment.GetEnvironmentVariable);
        using var export = new RunExport(options.Export, _messages.ReportExportFailure);
        _progress?.Follow(Log, options.Run.RoundsMax);
        Log.Heard += (_, happened) => ReportRound(happened, onRound);
        RunSummary summary = export.Record(options, backend.IsVirtualTime, Log, () => TrainAndScore(backend, stop.Token));
        return _result = new LocalTrainingResult(summary);
    }

    public override ModelPlace SaveModel(string file, CancellationToken cancellation = default)
    {
        if (_result?.Summary is not { CommittedRounds: > 0 } summary)
        {
            throw RefuseMissingModel();
        }

        int round = summary.Best?.Round ?? summary.CommittedRounds;
        if (_backend!.ModelPath is { } published)
        {
            File.Copy(published, file, overwrite: true);
        }
        else
        {
            ModelVector model = _trained!.Model ?? throw RefuseMissingModel();
            ModelCard card = _backend.Task.Card with { Round = round, Partial = summary.Partial };
            ModelRest untrained = _backend.Task.Rest ?? new ModelRest(() => []);
            untrained.Join(TensorFile.Of(model), card.ToNotes()).Save(file);
        }

        string digest = summary.Best?.ModelDigest ?? summary.ModelDigest;
        return new ModelPlace(summary.Scenario, round, digest, "") { Partial = summary.Partial };
    }

    public override void Dispose()
    {
        ReleaseBackend();
        _progress?.Dispose();
    }

    private RunSummary TrainAndScore(TrainingBackend backend, CancellationToken stop)
    {
        try
        {
            _lifecycle!.Perform(step => Perform(step, backend, stop));
            if (!stop.IsCancellationRequested)
            {
                backend.Finish();
            }

            return _addValidation(_scored!) with { Outcome = _lifecycle.Outcome };
        }
        finally
        {
            ReleaseBackend();
        }
    }

    private RunEnd? Perform(RunStep step, TrainingBackend backend, CancellationToken stop)
    {
        switch (step)
        {
            case RunStep.Validate:
                _addValidation = FoldValidation.Run(
                    backend.Options, backend.Task, (fold, log) => backend.TrainFold(fold, log, stop), _messages.Inform, stop);
                break;
            case RunStep.Train:
                _trained = backend.Train(Log, stop);
                break;
            case RunStep.Score:
                _scored = LocalComparisons.AddTo(_trained!.Score(), _trained, backend.Options, stop);
                break;
        }

        return _trained?.End;
    }

    private void ReleaseBackend()
    {
        if (!_isReleased)
        {
            _isReleased = true;
            _backend?.Dispose();
        }
    }
}

internal sealed record LocalTrainingResult(RunSummary Summary)
    : RunResult(Summary.Scenario, Summary.Outcome, Summary.CommittedRounds);
