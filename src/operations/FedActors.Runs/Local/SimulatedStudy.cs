using FedActors.Computations.InProcess;

namespace FedActors.Runs.Local;

/// <summary>Computes an analysis or trees with the simulated network and faults that the run file describes.</summary>
internal sealed class SimulatedStudy(LocalJob job, ConfigSection root, MessageSink messages) : LocalStudyRun(messages)
{
    private ClusterOptions? _cluster;
    private SimulatedOutcome? _simulated;

    /// <summary>The virtual time and the traffic of the run.</summary>
    public SimulatedOutcome Simulated => _simulated ?? throw new InvalidOperationException("The run has not ended.");

    protected override StudyHost Host => StudyHost.Simulation;

    protected override int Regions => _cluster!.Regions;

    protected override StudyFile LoadTables()
    {
        var file = new StudyFile(root, job.Overrides, SettingPlace.Simulate, Messages);
        _cluster = ScenarioReader.ReadForStudy(root, file.Options, Scenario.FindDirectory(job.File));

        // A program numbers its sites in its own order, and a study by their names.
        Cue Renumber(Cue cue) => cue with { Site = file.SiteNames.IndexOf(job.NameSite(new ClientId(cue.Site))) };
        _cluster = _cluster with
        {
            Cues = [.. job.Overrides.Cues.Select(cue => cue.Kind == CueKind.KillLeader ? cue : Renumber(cue))],
        };
        return file;
    }

    protected override QueryOutcome Compute(
        FederationOptions options, LocalStudy study, IQuerySource source, Action<Instant, RunEvent> observe,
        CancellationToken stop)
    {
        var computation = new SimulatedComputation(source, study.SiteCount, study.AnswererOf, study.Study.IsMasked)
        {
            Names = study.Study.Sites, RowsOf = study.RowsOf, Configuration = options.Configuration,
            HasFollowUps = Regions == 0 && study.Study.Privacy is null,
            Core = study.Study.Core?.Select(name => new ClientId(study.Study.Sites.ToList().IndexOf(name))).ToArray(),
        };
        var exported = new ExportedRun { Options = options, IsVirtualTime = true };
        using TreeProgress? progress = TreeProgress.Follow(study, exported, progressPath: null, Messages);
        if (progress is not null)
        {
            observe += progress.Observe;
        }

        _simulated = SimulatedQueries.Run(_cluster!, computation, observe, stop);
        progress?.End(_simulated.Outcome);
        return _simulated.Checkpoint is { } checkpoint
            ? _simulated.Outcome with { Result = study.Source.FinishEarly(checkpoint) }
            : _simulated.Outcome;
    }

    protected override StudyFacts CompleteFacts(StudyFacts facts) => facts with { Course = Simulated.Course };
}
