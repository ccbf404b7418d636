namespace FedActors.Seed.Tabular;

/// <summary>A training whose sites may first agree on their columns and cross-validate, and afterwards score the model.</summary>
internal sealed class TableTrainingKind : TrainingKind
{
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _maskedSums = new(StringComparer.Ordinal);

    public override IReadOnlyList<RunStep> ListSteps(FederationOptions run) => run.Model.IsShapeOnly
        ? [RunStep.Describe]
        : RunPlan.OfTraining(run.SitesAgreeOnColumns, run.Validation is not null, ScoresRun.Follows(run));

    public override Func<RunStep, IRunStep> Open(StepContext run)
    {
        var tables = new RunTables(run);
        return step => step switch
        {
            RunStep.Describe => new DescribeStep(run, tables),
            RunStep.SumColumns => new SumColumnsStep(run, tables, _maskedSums),
            RunStep.Validate => new ValidateStep(run, tables),
            RunStep.Score => new ScoreStep(run, tables),
            _ => new GrowingTrainStep(run, tables),
        };
    }

    /// <remarks>Studies store the same documents.</remarks>
    public override void Delete(FederationStore store, string run)
    {
        StoredChecks.Delete(store, run);
        StoredTables.Delete(store, run);
        StoredOutlines.Delete(store, run);
        RefusedWords.Delete(store, run);
    }
}
