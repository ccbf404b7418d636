namespace FedActors.Seed.Operations;

/// <summary>Registers the queued and concurrent runs that operators start, within the limit on active runs.</summary>
/// <param name="installed">The seed node's own options, which have its strategies and methods.</param>
/// <param name="runsMax">The number of runs that may compute at once.</param>
internal sealed class RunStarter(
    SeedState state, RunCatalog runs, SiteDirectory sites, RunUploads uploads, RegisteredKinds kinds,
    FederationOptions installed, int runsMax, ILogger log)
{
    // Serialises the starts that compete for the last place.
    private readonly Lock _gate = new();

    /// <summary>Registers a run, or returns null if it is rejected.</summary>
    /// <param name="view">The view of the caller.</param>
    /// <param name="isConcurrent">True to start the run immediately, alongside other runs; false to queue it.</param>
    /// <param name="isRestart">Whether the seed node has derived the settings from a run that the caller controls.</param>
    public RunRow? Start(string settings, string by, SeedView view, bool isConcurrent, out Problem? problem, bool isRestart)
    {
        if (!state.IsLoaded)
        {
            sites.Load(runs.Store);
        }

        (Caller caller, SiteRoster roster) = (view.Caller, sites.Roster());
        AdmittedRun admitted;
        try
        {
            admitted = Admit(view, StartedRuns.Check(
                runs.Reader, runs.Store.Blobs, settings, by, log,
                caller.SeesAll ? null : digest => isRestart || uploads.MayStartFrom(digest, caller.Identity),
                installed.Strategy.Catalogue));
        }
        catch (MalformedInputException error)
        {
            problem = Problems.BadSettings(error.Message);
            return null;
        }

        FederationOptions run = admitted.Options;
        if (!caller.MayStartIn(run.Project))
        {
            problem = new Problem(
                403, Reasons.WrongRole, $"{by} is in no project named {run.Project}. Check the name, or ask an operator.",
                Retryable: false);
            return null;
        }

        if (run.Link is { } link && !isRestart && !caller.MayExtend(link))
        {
            problem = new Problem(
                403, Reasons.WrongRole, $"Only the owner of run {link.Line}, or an operator, may retrain it.", Retryable: false);
            return null;
        }

        string[] warnings = [.. StartWarnings.Of(run, sites), .. admitted.Warnings];
        lock (_gate)
        {
            SubmitOwn();

            // Only the leader starts a concurrent run, because a leader of an earlier release would queue it.
            problem = (isConcurrent ? Problems.NotLeading(state) ?? TooMany(run.Name, caller) : null)
                ?? (TryAdd(run, roster, isConcurrent)
                ? null : Problems.BadSettings($"a run named {run.Name} already exists; give this one another name."));
        }

        if (problem is not null)
        {
            return null;
        }

        new Auditing(runs, log).Start(run, by);
        bool isFirst = !isConcurrent && !runs.Active().Any(other =>
            other.Name != run.Name && other is { IsConcurrent: false, State: LifecycleState.Running or LifecycleState.Queued });
        string when = isConcurrent
            ? "it is now running concurrently with the other runs"
            : isFirst ? "it begins now"
            : "it will begin when the runs ahead of it have ended or are waiting";
        log.Event(LogLevel.Information, "run-started", $"{by} has started run {run.Name}{Auditing.CodeOf(run)}; {when}",
            ("run", run.Name), ("by", by));
        return runs.RowOf(run.Name) with
        {
            IsFirstInQueue = isFirst,
            Sites = run.Run.Sites is [] ? null : run.Run.Sites,
            Warnings = warnings is [] ? null : warnings,
        };
    }

    /// <summary>
    /// Registers the run in the seed node's settings if no leader has done so yet, because that run comes first.
    /// </summary>
    public void SubmitOwn()
    {
        if (!state.IsLoaded && runs.OwnRun is { } own && runs.Find(own.Name) is null)
        {
            TryAdd(own, sites.Roster(), isConcurrent: false);
        }
    }

    /// <exception cref="MalformedInputException">The run cannot be started.</exception>
    private AdmittedRun Admit(SeedView view, FederationOptions submitted)
    {
        // Refuse a run without steps now, and not when it reaches the front of the queue.
        _ = kinds.Plan(submitted);
        IRunOperations kind = runs.FindOperations(submitted);
        AdmittedRun admitted = kind.Admit(view, submitted);
        if (submitted is not { Project: null, SignedRequest: null } && view.Caller.MayStartIn(submitted.Project))
        {
            kind.RequireProject(view, admitted.Options);
        }

        return admitted;
    }

    private bool TryAdd(FederationOptions run, SiteRoster roster, bool isConcurrent) =>
        runs.Store.Records.TryAdd(
            StartedRuns.Registration(run), StartedRuns.RecordOf(run, roster, state.Now) with { IsConcurrent = isConcurrent });

    /// <summary>
    /// Refuses a run that cannot begin now. Waiting and paused runs hold no place, and the queued runs share one.
    /// </summary>
    private Problem? TooMany(string run, Caller caller)
    {
        string[] placed = [.. runs.Active().Where(other => other.State is LifecycleState.Running or LifecycleState.Queued)
            .DistinctBy(other => other.IsConcurrent ? other.Name : null).Select(other => other.Name)];
        string seen = string.Join(", ", placed.Select(other => caller.Sees(other) ? other : "other people's runs").Distinct());
        return placed.Length < runsMax ? null : new Problem(
            409, Reasons.TooManyRuns,
            $"Run {run} was not started: the limit of {runsMax} active runs (seed-node.limits.runs-max) has been reached "
            + $"({seen}). Wait until one has ended, stop one with `fedactors stop --run NAME --yes`, queue this "
            + "one by leaving out --now, or raise the limit on every seed node.",
            Retryable: false);
    }
}
