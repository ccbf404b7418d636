namespace FedActors.Seed.Tabular;

/// <summary>A run that adds the sites' answers to queries: analyses, trees, a contest or a private model.</summary>
internal sealed class StudyKind : IRunKind
{
    public bool Handles(FederationOptions run) => run is StudyOptions;

    public void CheckOwnRun(FederationOptions run, ILogger log)
    {
        InstalledMethods.NeedsOf((StudyOptions)run);
        if (run.Data.IsTable)
        {
            log.Event(LogLevel.Warning, "setting", "a seed node does not read a table for analyses, and does not send the "
                + "data.csv or data.sql settings to the sites. Set table options such as \"categorical\", \"missing\", "
                + "\"spellings\" and \"group\" in each node's configuration file; they have no effect here.");
        }
    }

    public IReadOnlyList<RunStep> ListSteps(FederationOptions run) => RunPlan.OfAnalysis;

    public Func<RunStep, IRunStep> Open(StepContext run)
    {
        (var options, var tables) = ((StudyOptions)run.Options, new RunTables(run));
        return step => step == RunStep.FixCohort
            ? new FixCohortStep(run, tables, options) : new ComputeStep(run, tables, options);
    }

    public RunDelivery Deliver(StepContext run, RunEnd end)
    {
        TreeSummary? trees = FindTrees(run.Store, run.Options, end);
        return new RunDelivery(trees?.Model ?? end.Model)
        {
            Scores = trees?.Measured,
            LastIteration = trees?.WithPooledScores(trees.Final(run.Options.Model.Trees.Count)),
            Clause = end.Reason == RunEndReason.TargetReached ? "`fedactors results` shows the results" : null,
            Models = ((StudyOptions)run.Options).Plan.ListModels().Length,
        };
    }

    public void Delete(FederationStore store, string run) => Newcomer.Delete(store, run);

    /// <summary>Returns the summary of finished trees; null for other runs, or if the store is unavailable.</summary>
    private static TreeSummary? FindTrees(FederationStore store, FederationOptions options, RunEnd end)
    {
        try
        {
            return options is { Kind: RunKind.Trees, Run.IsRegion: false } && end.Reason == RunEndReason.TargetReached
                && StoredColumns.Read(store, end.Model) is { } blob ? TreeSummary.Of(QueryBlob.Unpack(blob)) : null;
        }
        catch (Exception error) when (error is IOException or MalformedInputException or JsonException)
        {
            return null;
        }
    }
}
