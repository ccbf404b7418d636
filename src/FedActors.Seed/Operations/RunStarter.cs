namespace FedActors.Seed.Operations;

/// <summary>Registers the runs that operators start, in the queue or beside it, within the limit of runs under way.</summary>
/// <param name="runsMax">The most runs under way: the concurrent ones, and the queue while it has a run.</param>
internal sealed class RunStarter(SeedState state, RunCatalog runs, int runsMax, ILogger log)
{
    // Starts in the queue and beside it compete for the last place. The store orders only the concurrent ones.
    private readonly Lock _gate = new();

    /// <summary>Registers a run; null if it is refused.</summary>
    /// <param name="isConcurrent">Whether it begins now, beside the others; else it is queued.</param>
    public RunRow? Start(string settings, string by, bool isConcurrent, out Problem? problem)
    {
        RegisteredRun run;
        try
        {
            run = StartedRuns.Check(runs.Store.Blobs, settings, by, log, new StudyStart(state, runs).Complete);
        }
        catch (MalformedInputException error)
        {
            problem = Problems.BadSettings(error.Message);
            return null;
        }

        lock (_gate)
        {
            problem = isConcurrent ? StartBeside(run) : Enqueue(run);
        }

        if (problem is not null)
        {
            return null;
        }

        string when = isConcurrent ? "it is led now, beside the others" : "it is led when those before it have ended";
        log.Event(LogLevel.Information, "run-started", $"{by} has started run {run.RunId}; {when}", ("run", run.RunId),
            ("by", by));
        return RunCatalog.RowOf(runs.Find(run.RunId)!, committed: 0) with
        {
            IsConcurrent = isConcurrent, Sites = StoredColumns.OptionsOf(run)?.Run.Sites is [_, ..] sites ? sites : null,
        };
    }

    /// <summary>Has a concurrent run that has failed led again.</summary>
    /// <returns>Why it is refused; null if it is not.</returns>
    public Problem? Restart(string run)
    {
        lock (_gate)
        {
            return Problems.NotLeading(state) ?? ProblemOf(runs.Store.ConcurrentRuns.Restart(run, ConcurrentMax()), run);
        }
    }

    /// <summary>Keeps the weights that a run is to start from.</summary>
    public Problem? Keep(Sha256Digest digest, Stream file, string by)
    {
        try
        {
            _ = SafetensorsReader.ReadHeader(file, $"the model of {by}");
            file.Position = 0;
            runs.Store.KeepUpload(digest, file.CopyTo);
            return null;
        }
        catch (MalformedInputException error)
        {
            return Problems.BadSettings(error.Message);
        }
    }

    // Only the leader knows whether the queue has a run, and a leader of an earlier release would queue this one.
    private Problem? StartBeside(RegisteredRun run) =>
        Problems.NotLeading(state) ?? ProblemOf(runs.Store.ConcurrentRuns.Start(run, ConcurrentMax()), run.RunId);

    // A run that joins an idle queue begins at once, so it needs a place too.
    private Problem? Enqueue(RegisteredRun run) => ProblemOf(
        runs.Store.ConcurrentRuns.Active().Count >= runsMax && !IsQueueBusy() ? StartOutcome.TooMany
        : runs.Store.Runs.TryAdd(run) ? StartOutcome.Started
        : StartOutcome.NameTaken,
        run.RunId);

    private int ConcurrentMax() => IsQueueBusy() ? runsMax - 1 : runsMax;

    private bool IsQueueBusy() => !state.Queue.HasEnded || runs.Queued().Count > 0;

    private Problem? ProblemOf(StartOutcome outcome, string run) => outcome switch
    {
        StartOutcome.NameTaken =>
            Problems.BadSettings($"the run: there is a run named {run} already; give this one another name."),
        StartOutcome.TooMany => TooMany(run),
        _ => null,
    };

    private Problem TooMany(string run)
    {
        bool isQueueBusy = IsQueueBusy();
        string[] underWay = [.. isQueueBusy ? [state.Queue.RunId] : (string[])[], .. runs.Store.ConcurrentRuns.Active()];
        return new Problem(
            409, Reasons.TooManyRuns,
            $"Run {run} is not started: the limit of runs under way is {runsMax} (seed-node.limits.runs-max), and it is reached by "
            + $"{string.Join(", ", underWay)}. Wait until one has ended, stop one with `fedactors stop --run NAME`, "
            + $"{(isQueueBusy ? "queue this one by leaving out --now, " : "")}or raise the limit on every seed.",
            Retryable: false);
    }
}
