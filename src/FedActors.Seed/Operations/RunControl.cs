namespace FedActors.Seed.Operations;

/// <summary>
/// What operators do to runs: start, pause, resume, stop, and change a quorum. It writes to the store, which the leader reads.
/// </summary>
/// <param name="parent">The address of the parent federation if this one is a region; else null.</param>
/// <param name="changed">Called after each change, so that a leader in this process need not wait for its next look.</param>
internal sealed class RunControl(
    SeedState state, RunCatalog runs, RunStarter starter, string? parent, Action changed, ILogger log)
{
    /// <summary>Where wishes are written; the store's runs unless given.</summary>
    public IRunRegistry? Registry { get; init; }

    /// <inheritdoc cref="RunStarter.Start"/>
    public RunRow? Start(string settings, string by, bool isConcurrent, out Problem? problem)
    {
        if (parent is not null)
        {
            problem = Problems.BadSettings(
                $"This federation is a region of another one, and trains what is led there: start the run at {parent}.");
            return null;
        }

        // Runs are led in the order in which the store has them.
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

            // The present run is stopped only once the new one is accepted.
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
            ? "The quorum of a region protects its sites from the run above, and cannot change during a run."
            : options.Study is not null ? new StudyStart(state, runs).QuorumRefusal(known, options, change)
            : FewerSites.Refusal(options.Run, runs.Store.Quorums.Of(run), change);
        problem = Refusal(known, RunWish.Run)
            ?? (error is null ? null : new Problem(409, Reasons.BadSettings, error, Retryable: false));
        if (problem is not null)
        {
            return true;
        }

        runs.Store.Quorums.Change(run, change);
        log.Event(LogLevel.Information, "wish", $"{by} wants run {run} to continue with {change}", ("run", run),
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
                $"This federation is a region of another one, which says when the run is over: stop it at {parent}, or pause it here to take no part.",
                Retryable: false);
            return true;
        }

        problem = Refusal(known, wish);
        if (problem is not null)
        {
            return true;
        }

        // Somebody else may stop it in between: the store keeps that wish, and this one is void.
        (Registry ?? runs.Store.Runs).SetWish(run, wish);
        known = runs.Find(run)!;
        problem = Refusal(known, wish) ?? (Restarts(known, wish) ? starter.Restart(run) : null);
        if (problem is null)
        {
            log.Event(
                LogLevel.Information, "wish", $"{by} wants run {run} to {wish.ToString().ToLowerInvariant()}",
                ("run", run), ("wish", wish.ToString()), ("by", by));
            changed();
        }

        return true;
    }

    /// <summary>
    /// A failed run of the queue continues when the leader restarts. That would disturb other runs, so a concurrent one is
    /// resumed.
    /// </summary>
    private bool Restarts(RegisteredRun run, RunWish wish) =>
        wish == RunWish.Run && run.Wish != RunWish.Stop
            && runs.Store.ConcurrentRuns.EndOf(run.RunId)?.Reason == RunEndReason.Failed;

    /// <summary>
    /// Why a wish cannot take effect, and what does; null if it can. To stop a run that has ended is no mistake.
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
            ? $"Run {run.RunId} is over: {how}. That is not taken back; give the run's configuration another name to start another run."
            : $"Run {run.RunId} {(hasFailed ? "has failed" : "is over")}: {how}. {advice}";
        string others = isOfQueue && runs.Store.ConcurrentRuns.Active() is [_, ..] active
            ? $" Under way: {string.Join(", ", active)}; name one with --run." : "";
        return new Problem(409, Reasons.RunEnded, refusal + others, Retryable: false);
    }

    /// <summary>
    /// The run of this seed's own file is not in the store while it waits for its sites; an operator's request puts it there.
    /// </summary>
    private RegisteredRun? FindOrRegister(string? run) => run is null ? null : runs.Find(run)
        ?? (parent is null && runs.OwnRun is { } own && own.Name == run
            ? runs.Store.Runs.Open(
                new RegisteredRun(run, own.Configuration, EffectiveConfiguration.Json(own), default, RunWish.Run, default))
            : null);
}
