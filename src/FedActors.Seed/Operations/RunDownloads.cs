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

        RunReport? report = view.Catalog.FindOperations(options).FindReport(view, options);
        report ??= view.Catalog.RecordOf(run)?.End is null ? null : new RunReport(Files: []);
        return report is { Files: not null } ? report with { Settings = NextRun.WriteRunFile(options, run) } : report;
    }
}
