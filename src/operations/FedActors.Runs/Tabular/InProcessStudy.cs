namespace FedActors.Runs.Tabular;

/// <summary>Computes an analysis or trees with all sites in this process. A directory, if any, keeps the rounds.</summary>
internal sealed class InProcessStudy(LocalJob job, ConfigSection root, InProcessOptions? output, MessageSink messages)
    : LocalStudyRun(messages)
{
    private RunDirectory? _directory;
    private RoundRecord? _lastRecord;
    private bool _wasEmpty, _canResume;

    public RunDirectory Directory => _directory ?? throw new InvalidOperationException("The run has no directory.");

    protected override StudyHost Host => StudyHost.Process;

    public override void Dispose() => DiscardIdleLedgers();

    protected override StudyFile LoadTables()
    {
        ScenarioOverrides overrides = job.Overrides;
        if (output is not null && overrides is { Folder: not null, Ledgers: null })
        {
            // A site answers a resumed study only if it remembers its earlier answers.
            PrepareDirectory(output, StudyRun.ReadLocal(root, overrides.Sites).Name);
            _canResume = Directory.CommittedRounds > 0;
            DiscardIdleLedgers();
            overrides = overrides with { Ledgers = Directory.LedgersPath };
        }

        var file = new StudyFile(root, overrides, SettingPlace.Run, Messages, output?.Resumes == true);
        job.NoteSimulatorSettings(root, Messages);
        return file;
    }

    protected override QueryOutcome Compute(
        StudyOptions options, StudyRehearsal study, IQuerySource source, Action<Instant, RunEvent> observe,
        CancellationToken stop)
    {
        if (output is null)
        {
            return Compute(options, study, source, observe, stored: null, stop);
        }

        PrepareDirectory(output, options.Name);
        QueryOutcome outcome;
        using (StoredRun stored = Directory.Open(options, shape: null, columns: null, Messages))
        {
            _canResume = true;
            outcome = Compute(options, study, source, observe, stored, stop);
            _lastRecord = stored.Last(options.Run.RunId);
        }

        _canResume = outcome.Result is null;
        if (outcome.End.Reason == RunEndReason.Failed && _wasEmpty && output.Store is null)
        {
            // The stored rounds of a failed run would prevent the corrected run from starting.
            Directory.Delete();
        }

        if (outcome.Result is not null && Directory.CommittedRounds == outcome.End.CommittedRounds)
        {
            Messages.Warn(
                "the run had already finished, so this is its stored result. Remove --resume to analyse the current tables.");
        }

        return outcome;
    }

    protected override StudyFacts CompleteFacts(StudyFacts facts, StudyResult result) =>
        _lastRecord is null ? facts : facts with { RecordDigest = $"{_lastRecord.Hash}", Finished = DateTimeOffset.UtcNow };

    /// <summary>By default each run gets a new directory, because users typically try several formulas in a row.</summary>
    private static InProcessOptions ChooseOutput(InProcessOptions given, string name)
    {
        if (given is not { OutputDirectory: null, Store: null, Resumes: false })
        {
            return given;
        }

        string path = RunFolder.Choose(name);
        for (int number = 2; Path.Exists(path); number++)
        {
            path = RunFolder.Choose($"{name}-{number}");
        }

        return given with { OutputDirectory = path };
    }

    /// <summary>All sites answer every query. Two suffice for masks only if they sign their consent with an empty core.</summary>
    private static RunOptions PlanQueries(StudyOptions options, StudyRehearsal study)
    {
        ClientId[] sites = [.. Enumerable.Range(0, study.SiteCount).Select(site => new ClientId(site))];
        bool needsConsent = study.Study is { IsMasked: true, Core: [] } && sites.Length < SecAggSetting.CohortMin;
        return options.Run.ForQueries(
            new QueryOptions([.. sites], study.Study.IsMasked) { Names = study.Study.Sites, Core = needsConsent ? [] : null });
    }

    private void DiscardIdleLedgers()
    {
        if (!_canResume && _directory is not null && Path.Exists(_directory.LedgersPath))
        {
            SiteKits.Discard(_directory.LedgersPath);
            _directory.DeleteIfBare();
        }
    }

    private void PrepareDirectory(InProcessOptions given, string name)
    {
        if (_directory is null)
        {
            _directory = RunDirectory.Prepare(ChooseOutput(given, name), name);
            _wasEmpty = _directory.IsEmpty();
        }
    }

    private QueryOutcome Compute(
        StudyOptions options, StudyRehearsal study, IQuerySource source, Action<Instant, RunEvent> observe,
        StoredRun? stored, CancellationToken stop)
    {
        RunOptions run = PlanQueries(options, study);
        ILocalJournal journal = stored ?? (ILocalJournal)new MemoryJournal();
        var exported = new ExportedRun { Options = options, Read = (from, countMax) => journal.Read(run.RunId, from, countMax) };
        using TreeProgress? progress = TreeProgress.Follow(study, exported, output?.ProgressPath, Messages);
        if (progress is not null)
        {
            observe += progress.Observe;
        }

        QueryOutcome outcome = InProcessQueries.Run(
            run, options.Configuration, source, study.FindAnswerer, options.ThreadCount, journal,
            stored?.Models ?? new MemoryModelStore(), observe, stop, study.FindTerms, skipsPairMasks: true);
        progress?.End(outcome);
        return outcome;
    }
}
