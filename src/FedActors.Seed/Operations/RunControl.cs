namespace FedActors.Seed.Operations;

/// <summary>
/// Handles operators' commands: start, pause, resume, stop and change the quorum. The commands are written to the store, from
/// which the leader reads them.
/// </summary>
/// <param name="parent">The address of the parent federation if this federation is a region; otherwise null.</param>
/// <param name="changed">Called after each change, so that a leader in this process need not wait for its next poll.</param>
internal sealed class RunControl(
    SeedState state, RunCatalog runs, RunStarter starter, string? parent, Action changed, ILogger log)
{
    /// <summary>The run registry to which runs' desired states are written. Defaults to the store's registry.</summary>
    public IRunRegistry? Registry { get; init; }

    /// <inheritdoc cref="RunStarter.Start"/>
    public RunRow? Start(string settings, string by, bool isConcurrent, out Problem? problem)
    {
        if (parent is not null)
        {
            problem = Problems.BadSettings(
                $"This federation is a region and takes part only in its parent's runs: start the run at {parent}.");
            return null;
        }

        // Register the run from the seed node's configuration file first, because runs are led in the order in which they were
        // stored.
        FindOrRegister(runs.OwnRun?.Name);
        RunRow? started = starter.Start(settings, by, isConcurrent, out problem);
        if (started is not null)
        {
            changed();
        }

        return started;
    }

    /// <inheritdoc cref="ISeedView.Restart"/>
    public RunRow? Restart(string run, IReadOnlyList<string> without, string by, out Problem? problem)
    {
        if ((problem = Problems.NotLeading(state)) is not null || FindOrRegister(run) is not { } known)
        {
            return null;
        }

        try
        {
            string settings = new StudyStart(state, runs).Without(known, without);

            // Stop the current run only after the new run is accepted.
            bool isConcurrent = runs.Store.ConcurrentRuns.All().Contains(run);
            RunRow? started = Start(settings, by, isConcurrent, out problem);
            if (started is not null && !(runs.Journal().Last(run) is { } last && QueryBlob.IsResult(last)))
            {
                SetWish(run, RunWish.Stop, by, out _);
            }

            return started;
        }
        catch (MalformedInputException error)
        {
            problem = Problems.BadSettings(error.Message);
            return null;
        }
    }

    /// <inheritdoc cref="ISeedView.Resume"/>
    public bool Resume(string run, QuorumChange change, string by, out Problem? problem)
    {
        problem = null;
        if (FindOrRegister(run) is not { } known)
        {
            return false;
        }

        FederationOptions options = FederationReader.ReadText(known.Settings, $"settings of run {run}");
        string? error = parent is not null && change.UploadsMin is not null
            ? "A region's quorum cannot change during a run, because the quorum limits what the parent run can learn about "
                + "individual sites."
            : options.Study is not null ? new StudyStart(state, runs).QuorumRefusal(known, options, change)
            : FewerSites.Refusal(options.Run, runs.Store.Quorums.Of(run), change);
        problem = Refusal(known, RunWish.Run)
            ?? (error is null ? null : new Problem(409, Reasons.BadSettings, error, Retryable: false));
        if (problem is not null)
        {
            return true;
        }

        runs.Store.Quorums.Change(run, change);
        log.Event(LogLevel.Information, "wish", $"{by} asked run {run} to continue with {change}", ("run", run),
            ("wish", $"{change}"), ("by", by));
        return SetWish(run, RunWish.Run, by, out problem);
    }

    /// <inheritdoc cref="ISeedView.SetWish"/>
    public bool SetWish(string run, RunWish wish, string by, out Problem? problem)
    {
        problem = null;
        if (FindOrRegister(run) is not { } known)
        {
            return false;
        }

        if (wish == RunWish.Stop && parent is not null)
        {
            problem = new Problem(
                409, Reasons.BadSettings,
                $"This federation is a region, so its parent decides when the run ends: stop the run at {parent}, or pause the "
                + "run here so that the region stops taking part.",
                Retryable: false);
            return true;
        }

        problem = Refusal(known, wish);
        if (problem is not null)
        {
            return true;
        }

        // Another operator may stop the run concurrently. In that case, the run stays stopped and the store ignores this
        // change.
        (Registry ?? runs.Store.Runs).SetWish(run, wish);
        known = runs.Find(run)!;
        problem = Refusal(known, wish) ?? (Restarts(known, wish) ? starter.Restart(run) : null);
        if (problem is null)
        {
            log.Event(
                LogLevel.Information, "wish", $"{by} asked run {run} to {wish.ToString().ToLowerInvariant()}",
                ("run", run), ("wish", wish.ToString()), ("by", by));
            changed();
        }

        return true;
    }

    /// <summary>
    /// Whether the request restarts a failed concurrent run. Only concurrent runs are restarted this way: a failed queued run
    /// resumes when the leader is restarted, but restarting the leader would disturb other runs.
    /// </summary>
    private bool Restarts(RegisteredRun run, RunWish wish) =>
        wish == RunWish.Run && run.Wish != RunWish.Stop
            && runs.Store.ConcurrentRuns.EndOf(run.RunId)?.Reason == RunEndReason.Failed;

    /// <summary>
    /// Returns an error with advice if the run cannot be moved to the desired state; otherwise null. Stopping an ended run is
    /// not an error.
    /// </summary>
    private Problem? Refusal(RegisteredRun run, RunWish wish)
    {
        RunEnd? end = runs.EndOf(run.RunId);
        if (wish == RunWish.Stop || (run.Wish != RunWish.Stop && end is null) || Restarts(run, wish))
        {
            return null;
        }

        bool isOfQueue = run.RunId == state.Queue.RunId, hasFailed = end?.Reason == RunEndReason.Failed;
        string? advice = run.Wish == RunWish.Stop ? null
            : hasFailed && !isOfQueue ? $"To continue, {ConcurrentAdvice.For(run.RunId, "", end)}."
            : runs.OptionsOf(run.RunId)?.Study is not null ? hasFailed ? RunNotice.Ended.StudyAgain : null
            : RunNotice.Ended.GoOn(end!, StartedRuns.IsStarted(run));
        string how = advice is null && (end is null || (run.Wish == RunWish.Stop && end.Reason != RunEndReason.Stopped))
            ? "it was stopped by an operator" : end!.Detail.TrimEnd('.');
        string refusal = advice is null
            ? $"Run {run.RunId} is over: {how}. It cannot be resumed; to start another run, change the name in the run file."
            : $"Run {run.RunId} {(hasFailed ? "has failed" : "is over")}: {how}. {advice}";
        string others = isOfQueue && runs.Store.ConcurrentRuns.Active() is [_, ..] active
            ? $" Active runs: {string.Join(", ", active)}; select one with --run." : "";
        return new Problem(409, Reasons.RunEnded, refusal + others, Retryable: false);
    }

    /// <summary>
    /// Finds a run, registering it if necessary. The run in this seed node's configuration file is not stored while it is waiting for
    /// sites.
    /// </summary>
    private RegisteredRun? FindOrRegister(string? run) => run is null ? null : runs.Find(run)
        ?? (parent is null && runs.OwnRun is { } own && own.Name == run
            ? runs.Store.Runs.Open(
                new RegisteredRun(run, own.Configuration, EffectiveConfiguration.Json(own), default, RunWish.Run, default))
            : null);
}
