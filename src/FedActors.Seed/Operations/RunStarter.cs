namespace FedActors.Seed.Operations;

/// <summary>Registers the queued and concurrent runs that operators start, within the limit on active runs.</summary>
/// <param name="runsMax">
/// The maximum number of active runs. Each concurrent run counts as one, and so does the queue's current run.
/// </param>
internal sealed class RunStarter(SeedState state, RunCatalog runs, int runsMax, ILogger log)
{
    // Serialises all run starts. Queued and concurrent runs compete for the last free slot, but the store serialises only the
    // starts of concurrent runs.
    private readonly Lock _gate = new();

    /// <summary>Registers a run, or returns null if it is rejected.</summary>
    /// <param name="isConcurrent">True to start the run immediately, alongside other runs; false to queue it.</param>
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

        string when = isConcurrent
            ? "it is now running concurrently with the other runs"
            : "it will begin when the runs ahead of it have ended";
        log.Event(LogLevel.Information, "run-started", $"{by} has started run {run.RunId}; {when}", ("run", run.RunId),
            ("by", by));
        return RunCatalog.RowOf(runs.Find(run.RunId)!, committed: 0) with
        {
            IsConcurrent = isConcurrent, Sites = StoredColumns.OptionsOf(run)?.Run.Sites is [_, ..] sites ? sites : null,
        };
    }

    /// <summary>Restarts a failed concurrent run.</summary>
    /// <returns>The reason for rejection, or null on success.</returns>
    public Problem? Restart(string run)
    {
        lock (_gate)
        {
            return Problems.NotLeading(state) ?? ProblemOf(runs.Store.ConcurrentRuns.Restart(run, ConcurrentMax()), run);
        }
    }

    /// <summary>Stores the initial weights for a run.</summary>
    public Problem? Keep(Sha256Digest digest, Stream file, string by)
    {
        try
        {
            _ = SafetensorsReader.ReadHeader(file, $"the model uploaded by {by}");
            file.Position = 0;
            runs.Store.KeepUpload(digest, file.CopyTo);
            return null;
        }
        catch (MalformedInputException error)
        {
            return Problems.BadSettings(error.Message);
        }
    }

    // Starts a concurrent run. Only the leader may do so: no other seed node knows whether the queue is busy, and a leader of
    // an earlier release would queue the run.
    private Problem? StartBeside(RegisteredRun run) =>
        Problems.NotLeading(state) ?? ProblemOf(runs.Store.ConcurrentRuns.Start(run, ConcurrentMax()), run.RunId);

    // Queues a run. If the queue is idle, the run begins immediately, so it also needs a free slot.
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
            Problems.BadSettings($"a run named {run} already exists; give this one another name."),
        StartOutcome.TooMany => TooMany(run),
        _ => null,
    };

    private Problem TooMany(string run)
    {
        bool isQueueBusy = IsQueueBusy();
        string[] underWay = [.. isQueueBusy ? [state.Queue.RunId] : (string[])[], .. runs.Store.ConcurrentRuns.Active()];
        return new Problem(
            409, Reasons.TooManyRuns,
            $"Run {run} was not started: the limit of {runsMax} active runs (seed-node.limits.runs-max) has been reached "
            + $"({string.Join(", ", underWay)}). Wait until one has ended, stop one with `fedactors stop --run NAME`, "
            + $"{(isQueueBusy ? "queue this one by leaving out --now, " : "")}or raise the limit on every seed node.",
            Retryable: false);
    }
}
