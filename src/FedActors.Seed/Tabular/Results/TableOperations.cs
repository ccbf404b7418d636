namespace FedActors.Seed.Tabular.Results;

/// <summary>The members of <see cref="IRunOperations"/> that are the same for all runs on the sites' tables.</summary>
internal abstract class TableOperations : IRunOperations
{
    private readonly TableEvidence _evidence = new();

    public abstract bool Handles(FederationOptions run);

    public void RequireProject(SeedView view, FederationOptions run) =>
        ProjectRuns.Require(view.Catalog.Store, run, view.State.Time.GetUtcNow());

    public IEnumerable<Finding> ListRefusals(FederationStore store, string run) =>
        [.. Newcomer.ListRefusals(store, run), .. RefusedWords.Load(store, run).Select(site => site.Refusal!)];

    public CentresSummary AddScores(StoredResult result, CentresSummary sites) => _evidence.AddScores(result, sites);

    public RunVerdict? FindVerdict(SeedView view, string run) => new SuccessorLines(view).FindVerdict(run);

    /// <summary>The columns of earlier runs are compared only for a caller who may see all of those runs.</summary>
    /// <param name="analysed">The columns that the run's analyses name.</param>
    protected static AdmittedRun AddWarnings(
        SeedView view, FederationOptions run, ChangeForecast changes, IEnumerable<string> analysed) => new(
        run, [.. view.Caller.SeesAll ? ColumnWarnings.List(run, view.Sites, analysed) : [], .. changes.ListWarnings(run)]);
}
