using FedActors.Computations.InProcess;

namespace FedActors.Runs.Local;

/// <summary>Computes an analysis or trees with all sites in this process, and keeps the rounds in a directory.</summary>
internal sealed class InProcessStudy(LocalJob job, ConfigSection root, InProcessOptions output, MessageSink messages)
    : LocalStudyRun(messages)
{
    private RunDirectory? _directory;
    private RoundRecord? _lastRecord;

    public RunDirectory Directory => _directory ?? throw new InvalidOperationException("The run has not begun.");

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
        _directory = RunDirectory.Prepare(ChooseOutput(options.Name), options.Name);
        bool wasEmpty = _directory.IsEmpty();
        QueryOutcome outcome = ComputeInStore(options, study, source, observe, stop);
        if (outcome.End.Reason == RunEndReason.Failed && wasEmpty && output.Store is null)
        {
            // The stored rounds of a failed run would prevent the corrected run from starting.
            _directory.Delete();
        }

        if (outcome.Result is not null && _directory.CommittedRounds == outcome.End.CommittedRounds)
        {
            Messages.Warn(
                "the run had already finished, so this is its stored result. Remove --resume to analyse the current tables.");
        }

        return outcome;
    }

    protected override StudyFacts CompleteFacts(StudyFacts facts, StudyResult result) =>
        facts with { RecordDigest = $"{_lastRecord!.Hash}", Finished = DateTimeOffset.UtcNow };

    /// <summary>By default each run gets a new directory, because users typically try several formulas in a row.</summary>
    private InProcessOptions ChooseOutput(string name)
    {
        if (output is not { OutputDirectory: null, Store: null, Resumes: false })
        {
            return output;
        }

        string path = RunFolder.Choose(name);
        for (int number = 2; Path.Exists(path); number++)
        {
            path = RunFolder.Choose($"{name}-{number}");
        }

        return output with { OutputDirectory = path };
    }

    private QueryOutcome ComputeInStore(
        FederationOptions options, LocalStudy study, IQuerySource source, Action<Instant, RunEvent> observe,
        CancellationToken stop)
    {
        RunOptions run = PlanQueries(options, study);
        using StoredRun stored = Directory.Open(options, shape: null, columns: null, Messages);
        var exported = new ExportedRun { Options = options, Read = (from, countMax) => stored.Read(run.RunId, from, countMax) };
        using TreeProgress? progress = TreeProgress.Follow(study, exported, output.ProgressPath, Messages);
        if (progress is not null)
        {
            observe += progress.Observe;
        }

        QueryOutcome outcome = InProcessQueries.Run(
            run, options.Configuration, source, study.AnswererOf, options.ThreadCount,
            stored, stored.Models, observe, stop);
        progress?.End(outcome);
        _lastRecord = stored.Last(run.RunId);
        return outcome;
    }
}
