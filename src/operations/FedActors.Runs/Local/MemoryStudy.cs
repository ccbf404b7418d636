using FedActors.Computations.InProcess;

namespace FedActors.Runs.Local;

/// <summary>Computes an analysis or trees with all sites in this process, and stores nothing.</summary>
internal sealed class MemoryStudy(LocalJob job, ConfigSection root, MessageSink messages) : LocalStudyRun(messages)
{
    protected override StudyHost Host => StudyHost.Process;

    protected override StudyFile LoadTables()
    {
        var file = new StudyFile(root, job.Overrides, SettingPlace.Run, Messages);
        job.NoteSimulatorSettings(root, Messages);
        return file;
    }

    protected override QueryOutcome Compute(
        FederationOptions options, LocalStudy study, IQuerySource source, Action<Instant, RunEvent> observe,
        CancellationToken stop)
    {
        using TreeProgress? progress = TreeProgress.Follow(study, new() { Options = options }, progressPath: null, Messages);
        if (progress is not null)
        {
            observe += progress.Observe;
        }

        QueryOutcome outcome = InProcessQueries.Run(
            PlanQueries(options, study), options.Configuration, source, study.AnswererOf, options.ThreadCount,
            new MemoryJournal(),
            new MemoryModelStore(), observe, stop);
        progress?.End(outcome);
        return outcome;
    }
}
