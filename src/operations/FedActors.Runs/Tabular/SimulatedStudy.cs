namespace FedActors.Runs.Tabular;

/// <summary>Computes an analysis or trees with the simulated network and faults that the run file describes.</summary>
internal sealed class SimulatedStudy(LocalJob job, ConfigSection root, MessageSink messages) : LocalStudyRun(messages)
{
    private ClusterOptions? _cluster;
    private SimulatedOutcome? _simulated;
    private Gathering? _gathering;
    private List<string> _names = [];

    /// <summary>The virtual time and the traffic of the run.</summary>
    public SimulatedOutcome Simulated => _simulated ?? throw new InvalidOperationException("The run has not ended.");

    protected override StudyHost Host => StudyHost.Simulation;

    private int Regions => _cluster!.Regions;

    /// <summary>Returns the sites as cues number them. A program has its own order, whereas a study sorts them by name.</summary>
    public static string[] ListCueSites(LocalJob job, StudyFile file) =>
        job.Overrides.Sites is [] ? [.. file.SiteNames] : [.. job.Overrides.Sites.Select(site => site.Name)];

    /// <summary>Reads the machines and all stated faults.</summary>
    public static ClusterOptions ReadWorld(LocalJob job, StudyFile file) =>
        ScenarioReader.ReadForQueries(file.Root, file.Options, Scenario.FindDirectory(job.File))
            with { Cues = job.Overrides.Cues };

    /// <inheritdoc cref="ClusterOptions.ListEvents" path="/summary"/>
    public FaultEvent[] ListEvents() =>
        _cluster!.ListEvents(site => _names[site], round => PolicyTrials.FindStart(Simulated.Log, round));

    protected override StudyFile LoadTables()
    {
        var file = new StudyFile(root, job.Overrides, SettingPlace.Simulate, Messages);
        try
        {
            string[] sites = ListCueSites(job, file);
            Cue Renumber(Cue cue) =>
                cue.Kind == CueKind.KillLeader ? cue : cue with { Site = file.SiteNames.IndexOf(sites[cue.Site]) };
            ClusterOptions world = job.Overrides.ChooseFaults(ReadWorld(job, file));
            _names = file.SiteNames;
            _cluster = FleetReader.KeepAway(world, file.Declining) with { Cues = [.. world.Cues.Select(Renumber)] };
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    protected override StudyRehearsal Agree(StudyFile file, CancellationToken stop)
    {
        if (!file.Options.Run.SelectsAll || Regions > 0)
        {
            return file.Agree();
        }

        List<string> names = file.SiteNames;
        string[] accepting = [.. names.Except(file.Declining)];
        bool isMasked = names.Count >= SecAggSetting.CohortMin && file.IsMasked;
        _gathering = Gathering.Play(_cluster!, names, isMasked, stop);
        while (_gathering is { Sites: var first } && first.Count < accepting.Length
            && file.CountWithOneClass(first) == first.Count)
        {
            _cluster = _cluster! with { Run = _cluster.Run with { MembersMin = first.Count + 1 } };
            _gathering = Gathering.Play(_cluster, names, isMasked, stop);
        }

        string[] late = [.. accepting.Except(_gathering?.Sites.Select(site => names[site.Value]) ?? names)];
        return file.Agree(late is [] ? null : new LateSites(late, WereExpected: _gathering!.ExpiredAt is not null));
    }

    protected override QueryOutcome Compute(
        StudyOptions options, StudyRehearsal study, IQuerySource source, Action<Instant, RunEvent> observe,
        CancellationToken stop)
    {
        ClientId[] Number(IEnumerable<string> sites) =>
            [.. sites.Select(site => new ClientId(study.Names.ToList().IndexOf(site)))];
        bool lacksSites = study.Study.Sites.Count < study.Names.Count;
        var computation = new SimulatedComputation(source, study.SiteCount, study.FindAnswerer, study.Study.IsMasked)
        {
            Names = study.Names, RowsOf = study.CountRows, FindTerms = study.FindTerms, Configuration = options.Configuration,
            HasFollowUps = Regions == 0 && study.Study.Privacy is null,
            Core = study.Study.Core is { } core ? Number(core) : null,
            Founders = lacksSites ? Number(study.Study.Sites) : null,
            Newcomers = Number(study.Newcomers),
            ShortStartAt = lacksSites ? _gathering?.ExpiredAt : null,
        };
        var exported = new ExportedRun { Options = options, IsVirtualTime = true };
        using TreeProgress? progress = TreeProgress.Follow(study, exported, progressPath: null, Messages);
        if (progress is not null)
        {
            observe += progress.Observe;
        }

        _simulated = SimulatedQueries.Run(_cluster! with { SkipsPairMasks = true }, computation, observe, stop);
        progress?.End(_simulated.Outcome);
        return _simulated.Checkpoint is { } checkpoint
            ? _simulated.Outcome with { Result = study.Source.FinishEarly(checkpoint) }
            : _simulated.Outcome;
    }

    protected override bool IsDead(string site) => DeadSites.Contains(_cluster!.Fleet.Sites, site, Simulated.Elapsed);

    protected override StudyFacts CompleteFacts(StudyFacts facts, StudyResult result)
    {
        SiteShare[]? shares = Simulated.MeasureShares(site => result.Attendance?.MeasureWork(site));
        var course = StudyCourse.Create(shares, Simulated.Log.Timeline.Snapshot(default(Instant) + Simulated.Elapsed));
        return facts with { Course = course?.AddTables(Simulated.Log) };
    }
}
