using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;

namespace FedActors.Seed.Tabular.Results;

/// <summary>Starts, steers and delivers analyses, trees, contests and private models.</summary>
internal sealed class StudyOperations : TableOperations, IRunOperations
{
    public override bool Handles(FederationOptions run) => run is StudyOptions;

    public AdmittedRun Admit(SeedView view, FederationOptions run)
    {
        var (stated, changes) = ((StudyOptions)run, new ChangeForecast(view.Catalog.Store, view.Sites));
        StudyOptions study = changes.LeaveOutNewcomers(
            stated, new StudyStart(view.Catalog, view.Sites.Roster()).Complete(stated with { Methods = view.Installed.Methods }));
        return AddWarnings(view, study, changes, InstalledMethods.NeedsOf(study).Columns);
    }

    public string? FindRefusal(SeedView view, SteeringCheck check) =>
        new StudyStart(view.Catalog, view.Sites.Roster()).FindRefusal(check);

    public FederationOptions ChangeSites(SeedView view, RunRestart restart)
    {
        var (study, statements) = ((StudyOptions)restart.Options, new StoredStatements(view.Catalog.Store, view.Sites));
        return restart.Order.With is { } added
            ? new RestartWith(view.Catalog, statements).WidenStudy(study, restart.Run, added, restart.Led)
            : new StudyStart(view.Catalog, restart.Roster).Without(study, restart, statements);
    }

    public LifecycleState.Ended Conclude(SeedView view, RunRecord record, FederationOptions run) =>
        new CutShortStudies(view).Conclude(record, run);

    public CentresSummary AddAccount(SeedView view, string run, CentresSummary sites)
    {
        StudyResult? study = new StudyResults(view).FindModel(run);
        sites = view.Measured.AddAccount(run, sites, site => study?.Attendance?.MeasureWork(site));
        return study is { Analyses: [var model] } ? StudyEvidence.AddScores(sites, model) : sites;
    }

    public RunReport? FindReport(SeedView view, FederationOptions run)
    {
        var studies = new StudyResults(view);
        if (studies.Find(run.Name) is not { } found)
        {
            return null;
        }

        (StudyResult result, StudyFacts facts) = studies.AddTables(found);
        bool hasOneModel = StudyModels.Find(result) is not null
            || FittedModelFile.Models(facts.Plan ?? new StudyPlan([]), result, run.Name).Count == 1;
        return new RunReport(StudyReport.Files(result, facts).ToDictionary()) { IsOfStudy = true, HasModel = hasOneModel };
    }

    public (OutgoingModel? File, Problem? Problem) FindModelFile(SeedView view, ModelOrder request) =>
        new StudyModelFiles(view).Find(request);
}
