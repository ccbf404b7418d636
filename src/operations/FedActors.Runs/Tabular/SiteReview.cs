namespace FedActors.Runs.Tabular;

/// <summary>Cross-validates a training run, builds each site's own model, and compares it with the run's.</summary>
internal sealed class SiteReview : ITrainingReview
{
    private Func<RunSummary, RunSummary> _addFoldScores = summary => summary;
    private LocalSiteModels? _models;

    /// <summary>
    /// Returns the sites' models of a run. Null until it has ended, and unless it keeps personalised models or has a table's
    /// built-in model.
    /// </summary>
    public static LocalSiteModels? FindModels(RunHandle run) => run switch
    {
        LocalStudyRun study => study.SiteModels,
        LocalTrainingRun { Review: SiteReview review } => review._models,
        _ => null,
    };

    public bool Validates(FederationOptions run) => run.Validation is not null;

    public void Validate(TrainingBackend backend, MessageSink messages, CancellationToken stop) =>
        _addFoldScores = FoldValidation.Run(
            backend.Options, backend.Task, (fold, log) => backend.TrainFold(fold, log, stop), messages.Inform, stop);

    public RunSummary Complete(ScoredTraining run, CancellationToken stop)
    {
        LocalSiteModels? combined = Combine(run);
        _models = run.KeepsPersonalModels ? AddPersonalModels(run, combined) : combined;
        RunSummary summary = run.ComparesSites
            ? LocalComparisons.AddTo(run.Summary, run.Trained, combined, run.Backend.Options, stop)
            : run.Summary;
        bool IsDead(string site) => DeadSites.Contains(run.Backend.Fleet, site, TimeSpan.FromSeconds(run.Summary.VirtualSeconds));
        return _addFoldScores(summary with { Comparisons = summary.Comparisons?.Where(each => !IsDead(each.Site)).ToArray() });
    }

    private static LocalSiteModels? Combine(ScoredTraining run)
    {
        if (run.Backend.Task is not { Processes: null, Strategy.HasGlobalModel: true } task
            || task.Inputs?.Examples is not TableExamples { OwnRows: [_, ..] rows }
            || run.Summary.CommittedRounds == 0 || run.AssembleModel() is not { } model)
        {
            return null;
        }

        return LocalSiteModels.Combine(
            run.Backend.Options, model.ToBytes(),
            [.. rows.Select((own, site) => own with { Site = run.Trained.NameOf?.Invoke(site) ?? own.Site })]);
    }

    private static LocalSiteModels? AddPersonalModels(ScoredTraining run, LocalSiteModels? combined)
    {
        if (run.Summary.CommittedRounds == 0 || run.Trained.Model is not { } model)
        {
            return null;
        }

        var digest = Sha256Digest.Parse(run.Summary.Best?.ModelDigest ?? run.Summary.ModelDigest);
        return new NetworkSiteModels(run.Trained, model, run.Card, digest)
            .Collect(new Lazy<byte[]>(() => run.AssembleModel()!.ToBytes()), combined);
    }
}
