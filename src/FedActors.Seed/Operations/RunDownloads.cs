using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;

namespace FedActors.Seed.Operations;

/// <summary>Lists what an ended run offers for download: its report, its settings and its model.</summary>
internal sealed class RunDownloads(SeedView view)
{
    /// <summary>Returns null unless the run has ended and has not been deleted.</summary>
    public RunReport? Find(string run)
    {
        if (view.Catalog.OptionsOf(run) is not { } options || view.Catalog.Deleted(run) is not null)
        {
            return null;
        }

        RunReport? report = options is TrainingOptions training ? FindNetwork(training) : FindStudy(run);
        report ??= view.Catalog.RecordOf(run)?.End is null ? null : new RunReport(Files: []);
        return report is { Files: not null } ? report with { Settings = NextRun.WriteRunFile(options, run) } : report;
    }

    private RunReport? FindStudy(string run)
    {
        if (view.Studies.Find(run) is not { } found)
        {
            return null;
        }

        (StudyResult result, StudyFacts facts) = view.Studies.AddTables(found);
        bool hasOneModel = StudyModels.Find(result) is not null
            || FittedModelFile.Models(facts.Plan ?? new StudyPlan([]), result, run).Count == 1;
        return new RunReport(StudyReport.Files(result, facts).ToDictionary()) { IsOfStudy = true, HasModel = hasOneModel };
    }

    private RunReport? FindNetwork(TrainingOptions options)
    {
        string run = options.Name;
        if (view.Catalog.RecordOf(run) is not { End: not null } record || view.Catalog.Store.LastEntry(run) is null)
        {
            return null;
        }

        CentresSummary sites = view.Centres(run)!;
        return sites.IsScoring
            ? new RunReport(Files: null)
            : new RunReport(new TrainingReport(view, options, record, sites).ListFiles().ToDictionary()) { HasModel = true };
    }
}
