using FedActors.Actors;

namespace FedActors.Seed.Scheduling;

/// <summary>
/// Feeds the <see cref="RunScheduler"/> the stored runs, the operators' commands and the roster, and archives the runs that have
/// ended. Only the work of the <see cref="LeaderActor"/> changes it.
/// </summary>
internal sealed class LoadedRuns(Leader leader, RunPlanner planner)
{
    private const int DeletedAtOnceMax = 20;

    private readonly LeaderTerm _term = leader.Term;
    private readonly SeedServices _seed = leader.Term.Seed;
    private readonly ILogger _log = leader.DefaultLane.Log;

    // Operators' requests look runs up, to wait until they have closed.
    private readonly ConcurrentDictionary<string, LoadedRun> _runs = new(StringComparer.Ordinal);
    private SiteRoster _roster = SiteRoster.Empty;

    /// <inheritdoc cref="RunPlanner.ChangedFile"/>
    public Alarm? ChangedFile { get; private set; }

    private FederationStore Store => _seed.Store;

    private bool IsRegion => _seed.Options.Upstream.Count > 0;

    public LoadedRun this[string name] => _runs[name];

    public LoadedRun? Find(string name) => _runs.GetValueOrDefault(name);

    public async Task LoadAsync()
    {
        _seed.Sites.Load(Store);
        EarlierRuns.Adopt(_term, planner.Own?.Name);
        planner.SubmitOwn();
        if ((ChangedFile = planner.ChangedFile()) is { } alarm)
        {
            _log.Event(LogLevel.Error, alarm.Event, alarm.Cause, ("reason", alarm.Cause));
        }

        ReadChanges();

        // Admit nodes only after the scheduler has offered the stored runs, because nodes discard the files of an unknown run.
        if (await leader.Scheduler.AskAsync(new CatchUp()))
        {
            leader.Inbox.Tell(new LeaderWork.Admit());
        }
    }

    public void Admit()
    {
        leader.Offered.Admit(
            IsRegion ? null : () => Store.Records.LastArchived() is { End: not null } last ? planner.Load(last) : null);
        leader.PollNow();
    }

    public async Task PollAsync()
    {
        ReadChanges();
        if (!_seed.State.IsLoaded)
        {
            return;
        }

        Maintain();
        if (_seed.Options.ExitWhenRunEnds && !IsRegion && _runs.IsEmpty && !leader.Stop.IsRequested
            && await leader.Offered.AwaitEndAsync() is { } exit)
        {
            leader.Stop.Ask("the run has ended", ChangedFile is null ? exit : HostExit.Failed);
        }
    }

    /// <inheritdoc cref="Leader.LeadAsync" path="/summary"/>
    public void Adopt(LoadedRun run)
    {
        (string name, Instant now) = (run.Plan.Options.Name, _seed.Clock());
        var left = LifecycleState.Ended.Of(RunEndReason.Stopped, "the parent federation has moved on to another run");
        foreach (RunRecord other in Store.Records.Active().Where(other => other.Name != name)
            .Select(other => Store.Records.Find(other.Name)!))
        {
            _term.Archive(other.End is null ? other with { State = left, Since = now } : other);
        }

        RunRecord? known = Store.Records.Find(name);
        RunRecord record = known is { End: null } ? known
            : known?.Reopen(ReopenCause.ParentContinues, by: null, now) ?? StartedRuns.RecordOf(run.Plan.Options, _roster, now);
        _term.Save(run.Record = record with { Address = RunAddress.Default });
        run.Command = Store.Records.Active().Single();
        Submit([run]);
    }

    public void Archive(LoadedRun run)
    {
        _term.Archive(run.Record);
        _runs.TryRemove(run.Record.Name, out _);
        leader.Offered.Close(run);
        Tell(new LifecycleInput.Closed(run.Record.Name));
        run.Closed.SetResult(run.Open);
        leader.PollNow();
    }

    public void Change(LeaderWork.Change change)
    {
        try
        {
            change.Reply.SetResult(!_runs.ContainsKey(change.Run)
                && Store.Records.Find(change.Run) is { End: not null } record && change.Apply(record));
        }
        catch (Exception error)
        {
            change.Reply.SetException(error);
        }
    }

    public bool Resume(RunRecord record, string by) => planner.Reopen(record, ReopenCause.Resumed, by);

    public bool Delete(RunRecord record, string by)
    {
        foreach (IRunKind kind in _seed.Kinds.All)
        {
            kind.Delete(Store, record.Name);
        }

        _term.Archive(record = record with { IsDeleted = true });
        _seed.State.Find(record.Name)?.Record = record;
        _log.Event(LogLevel.Information, "run-deleted", $"{by} has deleted the models and results of run {record.Name}",
            ("run", record.Name), ("by", by));
        return true;
    }

    private void ReadChanges()
    {
        if (_seed.Sites.Roster() is var roster && !roster.IsSameAs(_roster))
        {
            Tell(new LifecycleInput.RosterChanged(_roster = roster));
        }

        List<LoadedRun> found = [];
        foreach (ActiveRun active in Store.Records.Active())
        {
            if (_runs.TryGetValue(active.Name, out LoadedRun? run))
            {
                Refresh(run, run.Complete(active));
            }
            else if (!IsRegion && planner.Load(Store.Records.Find(active.Name)!) is var (plan, record))
            {
                found.Add(new LoadedRun(plan) { Command = active, Record = record });
            }
        }

        Submit(found);
    }

    private void Submit(List<LoadedRun> found)
    {
        found.ForEach(run => run.Command = run.Complete(run.Command));
        SubmittedRun[] runs = [.. found.Select(run => new SubmittedRun(
            run.Command.Order, run.Record,
            run.Plan.ToPlan(run.Command.Quorum, run.HasRounds = Store.LastEntry(run.Record.Name) is not null),
            run.Command.Wish))];
        found.ForEach(run => _runs[run.Record.Name] = run);
        if (runs.Length > 0)
        {
            Tell(new LifecycleInput.Submitted(runs));
        }
    }

    private void Refresh(LoadedRun run, ActiveRun command)
    {
        StepContext? offered = run.Open?.Context;
        bool hasRounds = run.HasRounds || offered?.Progress.HasRounds == true;
        bool needsMoreToBegin = run.Plan.Options.Run is { SelectsAll: true } or { MembersExpected: not null };
        if (command != run.Command || (hasRounds != run.HasRounds && needsMoreToBegin))
        {
            (run.Command, run.HasRounds) = (command, hasRounds);
            run.Open?.Steering.Change(command.Quorum);
            Tell(new LifecycleInput.CommandGiven(
                command.Name, command.Wish, run.Plan.SitesMin(command.Quorum, hasRounds), run.Plan.CountFewest(command.Quorum)));
        }

        run.Open?.Stalls.Refresh();
        offered?.Rounds.RefreshTurns(_roster);
        offered?.Progress.Meter?.Save();
        _ = offered?.Progress.Timeline?.SaveAsync();
    }

    private void Maintain()
    {
        _seed.Sites.Save(Store);
        EarlierRuns.Adopt(_term, planner.Own?.Name);
        foreach (RunRecord old in _seed.Options.Retention is { } kept
            ? Store.Records.EndedBefore(_seed.Clock() + -kept, DeletedAtOnceMax) : [])
        {
            Delete(old, "seed-node.retention");
            SeedAudit.WriteCommand(Store, old, "seed-node.retention", "delete");
        }
    }

    private void Tell(LifecycleInput input) => leader.Scheduler.Tell(input);
}

/// <summary>A run that the scheduler knows.</summary>
internal sealed class LoadedRun(PlannedRun plan)
{
    public PlannedRun Plan => plan;

    public ActiveRun Command { get; set; } = new(plan.Options.Name, 0, RunWish.Run, Steering.None);

    public RunRecord Record { get; set; } = null!;

    public bool HasRounds { get; set; }

    /// <summary>The result of <see cref="IRunResults.Conclude"/>, which must not start a second refit.</summary>
    public LifecycleState.Ended? Conclusion { get; set; }

    /// <summary>Null until the run is offered to sites.</summary>
    public OpenRun? Open { get; set; }

    /// <summary>Why the run could not be offered, or null.</summary>
    public string? Failure { get; set; }

    public TaskCompletionSource<OpenRun?> Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Adds to the operators' commands what the end of the first wait has changed.</summary>
    public ActiveRun Complete(ActiveRun command) =>
        command with { Quorum = Record.ShortStart?.AddTo(command.Quorum) ?? command.Quorum };
}
