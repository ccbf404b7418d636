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

    /// <inheritdoc cref="LocalRunHandle.ComparesSites"/>
    public required bool ComparesSites { get; init; }

    /// <inheritdoc cref="LocalRunHandle.KeepsPersonalModels"/>
    public required bool KeepsPersonalModels { get; init; }

    /// <inheritdoc cref="LocalRunHandle.SiteModels"/>
    public LocalSiteModels? SiteModels { get; private set; }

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
                RunSummary scored = _trained!.Score();
                LocalSiteModels? combined = PrepareCombinedModels(scored);
                SiteModels = KeepsPersonalModels ? AddPersonalModels(scored, combined) : combined;
                _scored = ComparesSites ? LocalComparisons.AddTo(scored, _trained, combined, Backend.Options, stop) : scored;
                _scored = _scored with { Comparisons = _scored.Comparisons?.Where(each => !IsDead(each.Site, scored)).ToArray() };
                break;
        }

        return _trained?.End;
    }

    private bool IsDead(string site, RunSummary run) =>
        DeadSites.Contains(Backend.Fleet, site, TimeSpan.FromSeconds(run.VirtualSeconds));

    private ModelCard DescribeModel(RunSummary summary) => Backend.Task.Card with
    {
        Round = summary.Best?.Round ?? summary.CommittedRounds, Partial = summary.Partial,
        NeedsSiteStatistics = _log.NeedsSiteStatistics == true,
    };

    private LocalSiteModels? PrepareCombinedModels(RunSummary summary)
    {
        if (Backend.Task is not { Processes: null, Strategy.HasGlobalModel: true }
            || Backend.Task.Inputs?.Examples is not TableExamples { OwnRows: [_, ..] rows }
            || summary.CommittedRounds == 0 || AssembleModel(summary) is not { } model)
        {
            return null;
        }

        return LocalSiteModels.Combine(
            Backend.Options, model.ToBytes(),
            [.. rows.Select((own, site) => own with { Site = _trained!.NameOf?.Invoke(site) ?? own.Site })]);
    }

    private LocalSiteModels? AddPersonalModels(RunSummary summary, LocalSiteModels? combined)
    {
        if (summary.CommittedRounds == 0 || _trained?.Model is not { } model)
        {
            return null;
        }

        var digest = Sha256Digest.Parse(summary.Best?.ModelDigest ?? summary.ModelDigest);
        return new NetworkSiteModels(_trained, model, DescribeModel(summary), digest)
            .Collect(new Lazy<byte[]>(() => AssembleModel(summary)!.ToBytes()), combined);
    }
}
