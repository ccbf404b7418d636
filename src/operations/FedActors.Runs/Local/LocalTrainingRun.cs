using System.Diagnostics;

namespace FedActors.Runs.Local;

/// <summary>The handle of a training run in this process or in the simulator. It exports and reports what the steps do.</summary>
internal sealed class LocalTrainingRun : LocalRunHandle
{
    private readonly Func<TrainingBackend> _load;
    private readonly MessageSink _messages;
    private readonly Stopwatch _watch = new();
    private ProgressFile? _progress;

    // Null until the data are loaded.
    private TrainingSteps? _steps;

    // Null until the run has ended.
    private LocalTrainingResult? _result;

    /// <param name="load">Reads the run's settings and data.</param>
    public LocalTrainingRun(Func<TrainingBackend> load, ITrainingReview? review, MessageSink messages)
    {
        _load = load;
        Review = review;
        _messages = messages;
        Log = new RunLog(() => _watch.Elapsed.TotalSeconds);
    }

    /// <summary>Null without a module.</summary>
    public ITrainingReview? Review { get; }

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
        using CancellationTokenSource stop = LinkToStop(cancellation);
        return PrepareSteps(stop.Token).Backend;
    }

    public override LocalTrainingResult Wait(Action<RoundRow>? onRound = null, CancellationToken cancellation = default)
    {
        if (_result is not null)
        {
            return _result;
        }

        using CancellationTokenSource stop = LinkToStop(cancellation);
        TrainingSteps steps = PrepareSteps(stop.Token);
        FederationOptions options = steps.Backend.Options;
        bool isSimulated = steps.Backend.IsVirtualTime;

        _watch.Start();
        using IDisposable? telemetry =
            isSimulated ? null : Telemetry.Start("fedactors-run", () => options.Name, Environment.GetEnvironmentVariable);
        using var export = new RunExport(options.Export, _messages.ReportExportFailure);
        _progress?.Follow(Log, options.Run.RoundsMax);
        Log.Heard += (_, happened) => ReportRound(happened, onRound);
        Log.Changed += WarnOfSelection;
        steps.Backend.Task.Processes?.ValidationFailed = _messages.Warn;

        RunSummary summary = export.Record(options, isSimulated, Log, () => steps.TrainAndScore(stop.Token));
        _result = new LocalTrainingResult(summary);
        return _result;
    }

    public override ModelPlace SaveModel(string file, CancellationToken cancellation = default)
    {
        RunSummary summary = RequireModel();
        if (_steps!.Backend.ModelPath is { } published)
        {
            ResultFiles.Copy(published, file);
        }
        else
        {
            AssembleModel(summary).Save(file);
        }

        int round = summary.Best?.Round ?? summary.CommittedRounds;
        string digest = summary.Best?.ModelDigest ?? summary.ModelDigest;
        return new ModelPlace(summary.Scenario, round, digest, "") { Partial = summary.Partial };
    }

    public override byte[] ReadModel(CancellationToken cancellation = default) => AssembleModel(RequireModel()).ToBytes();

    /// <param name="command">The command that repeats the run, or null.</param>
    public ReportContents CollectReport(RunSummary summary, string? command)
    {
        TrainingBackend backend = _steps!.Backend;
        return ReportContents.Of(
            backend.Options.Run, Log, summary, backend.Options.Description, command, backend.IsVirtualTime, backend.PartitionSvg);
    }

    public override void Dispose()
    {
        _steps?.Dispose();
        _progress?.Dispose();
    }

    private void WarnOfSelection(RunEvent happened)
    {
        if (happened is RunEvent.SelectionTooSmall selection)
        {
            _messages.Warn(selection.Describe());
        }
    }

    private RunSummary RequireModel() =>
        _result?.Summary is { CommittedRounds: > 0 } summary ? summary : throw RefuseMissingModel();

    private TensorFile AssembleModel(RunSummary summary) => _steps!.AssembleModel(summary) ?? throw RefuseMissingModel();

    private TrainingSteps PrepareSteps(CancellationToken stop)
    {
        _steps ??= Load();
        _steps.Validate(stop);
        return _steps;
    }

    private TrainingSteps Load()
    {
        _progress ??= ProgressPath is null ? null : new ProgressFile(ProgressPath, _messages);
        TrainingBackend backend = _load();
        backend.Task.DataLines.ToList().ForEach(_messages.Inform);
        backend.FleetLines.ToList().ForEach(_messages.ReportProgress);
        return new TrainingSteps(backend, Review, Log, _messages)
        {
            ComparesSites = ComparesSites, KeepsPersonalModels = KeepsPersonalModels,
        };
    }
}

internal sealed record LocalTrainingResult(RunSummary Summary)
    : RunResult(Summary.Scenario, Summary.Outcome, Summary.CommittedRounds);
