namespace FedActors.Federation.Tabular;

/// <summary>Cross-validates a trained model in a process that has the rows of all sites.</summary>
internal static class FoldValidation
{
    /// <summary>
    /// Trains a model for each fold with the run's own settings, and scores the held-out rows in the same way as the sites of a
    /// cluster.
    /// </summary>
    /// <param name="train">Runs the federation on a task, and returns the run's outcome and final model.</param>
    /// <param name="report">Receives a progress message before each fold.</param>
    /// <returns>A function that adds the scores to the run's summary.</returns>
    public static Func<RunSummary, RunSummary> Run(
        FederationOptions options, FederatedTask task, Func<FederatedTask, RunLog, (RunEnd End, ModelVector? Model)> train,
        Action<string> report, CancellationToken stop)
    {
        int count = options.Validation!.Folds;
        TableFolds table = TableFolds.Find(task.Inputs)!;
        TrainedFolds[] folds =
            [.. Enumerable.Range(0, task.Centres).Select(site => table.FoldsOf(site, new FoldTerms(count, options.Seed)))];
        List<string> notes = [.. NotesOn(options)];
        var models = new FoldModel?[count];
        for (int fold = 0; fold < count; fold++)
        {
            report($"validation: training without fold {fold + 1} of {count}");
            var log = new RunLog(() => 0);
            (RunEnd end, ModelVector? model) = train(task with { Sites = table.Without(fold, folds) }, log);
            stop.ThrowIfCancellationRequested();
            models[fold] = ModelOf(fold, end, model, log.Best?.Round.Value, notes);
        }

        (ValidationResult result, SiteComparison[] comparisons) = Score(
            folds, table.Examples.Names,
                new FoldModels(FoldModels.Pack(task.InitialModel), models, TrainingAlone.Of(options.Run)), notes, stop);
        return summary => summary with { Validation = [result], Comparisons = comparisons };
    }

    /// <summary>Returns any caveats that the run's settings imply for the scores.</summary>
    public static IEnumerable<string> NotesOn(FederationOptions options) => options.Model.From is null ? []
        : ["Training for every fold starts from the model in model.from. If that model was trained on the same data, the "
            + "validation scores are too optimistic."];

    /// <summary>Returns a fold's model. If the fold's training failed, adds a note and returns null.</summary>
    public static FoldModel? ModelOf(int fold, RunEnd end, ModelVector? model, int? bestRound, List<string> notes)
    {
        if (model is not null && end is { Reason: not (RunEndReason.Failed or RunEndReason.Stopped), CommittedRounds: > 0 }
            && !end.IsPartial)
        {
            return new FoldModel(FoldModels.Pack(model), bestRound ?? end.CommittedRounds);
        }

        notes.Add($"Fold {fold + 1} is not scored, because its training ended early: {end.Detail.TrimEnd('.')}.");
        return null;
    }

    private static (ValidationResult, SiteComparison[]) Score(
        TrainedFolds[] folds, IReadOnlyList<string>? known, FoldModels models, List<string> notes, CancellationToken stop)
    {
        string[] names = [.. known ?? folds.Select((_, site) => $"centre {site}")];
        List<SiteComparison> comparisons = [];
        IQueryAnswerer[] sites = [.. folds.Zip(names, (own, name) =>
            new TrainedScoringAnswerer(own, name, new SiteData(0, new Dictionary<string, double[]>())
        {
            Permissions = SitePermissions.TestScores | SitePermissions.FiguresBySite,
            Keep = result => comparisons.Add(new(name, result)),
        }, _ => true))];
        return (new TrainedScoring(folds[0].Target, new Study([], names), models, notes).Run(sites, stop), [.. comparisons]);
    }
}
