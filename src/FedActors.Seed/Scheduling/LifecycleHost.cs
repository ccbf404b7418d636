using FedActors.Actors;

namespace FedActors.Seed.Scheduling;

/// <summary>
/// Connects the <see cref="RunScheduler"/> to a cluster for one leadership term: it feeds it the stored runs, the operators'
/// commands and the roster, and passes its effects to <see cref="OfferedRuns"/>. All state belongs to the queue's thread.
/// </summary>
internal sealed class LifecycleHost : IRunKeeper
{
    private const int DeletedAtOnceMax = 20;
    private static readonly TimeSpan SweepAfter = TimeSpan.FromMinutes(1), CloseMax = TimeSpan.FromSeconds(5);

    private readonly LeaderTerm _term;
    private readonly SeedServices _seed;
    private readonly ILogger _log;
    private readonly StopRequest _stop;
    private readonly RunPlanner _planner;
    private readonly LeaderQueue _queue;
    private readonly OfferedRuns _offered;
    private readonly RunInbox<LifecycleInput> _scheduler;
    private readonly ConcurrentDictionary<string, LoadedRun> _runs = new(StringComparer.Ordinal);
    private SiteRoster _roster = SiteRoster.Empty;
    private volatile Alarm? _ofStore, _ofFile;

    public LifecycleHost(LeaderTerm term, LaneFactory lanes, SeedTask? ownTask, StopRequest stop)
    {
        (_term, _seed, _log, _stop, _queue) = (term, term.Seed, lanes.Default.Log, stop, new LeaderQueue(term));
        (_planner, _offered) = (new RunPlanner(term, ownTask, _log), new OfferedRuns(term, lanes, Tell));
        _scheduler = _seed.Tree.StartScheduler(
            new RunScheduler(_seed.Options.Limits.RunsMax), _seed.Options.WaitClock ?? _seed.Clock,
            effect => _queue.Post(() => Perform(effect)), Fail);
        _queue.Post(Load);
    }

    public IEnumerable<Alarm> Alarms => ((Alarm?[])[_ofStore, _ofFile]).OfType<Alarm>();

    private FederationStore Store => _seed.Store;

    private bool IsRegion => _seed.Options.Upstream.Count > 0;

    /// <returns>A task that completes when the term is over and its runs have no pending store operations.</returns>
    public async Task RunAsync()
    {
        Task sweeping = SweepAsync();
        try
        {
            await Task.Factory.StartNew(
                () => _queue.Run(Poll, OnTrouble), CancellationToken.None, TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
        }
        catch (Exception error)
        {
            Fail(error);
        }

        await Task.WhenAll([_scheduler.StopAsync(CloseMax), sweeping, .. _term.Runs.Select(run => run.DrainAsync())])
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public void PollNow() => _queue.PollNow();

    public bool Resume(string run, string by) => WhenClosed(run, record => _planner.Reopen(record, ReopenCause.Resumed, by));

    public void EndWait(string run, string by)
    {
        if (_runs.GetValueOrDefault(run) is { } loaded)
        {
            Tell(new LifecycleInput.WaitEnded(run, by));
            loaded.Closed.Task.Wait(CloseMax);
        }
    }

    public bool Delete(string run, string by) => WhenClosed(run, record => Delete(record, by));

    /// <summary>Leads a run of a region's parent, which replaces the region's earlier runs.</summary>
    /// <returns>The run, once it is closed.</returns>
    public Task<RunScope?> LeadAsync(PlannedRun plan)
    {
        var run = new LoadedRun(plan);
        _queue.Post(() =>
        {
            (string name, Instant now) = (plan.Options.Name, _seed.Clock());
            LifecycleState.Ended left =
                LifecycleState.Ended.Of(RunEndReason.Stopped, "the parent federation has moved on to another run");
            foreach (RunRecord other in Store.Records.Active().Where(other => other.Name != name)
                .Select(other => Store.Records.Find(other.Name)!))
            {
                _term.Archive(other.End is null ? other with { State = left, Since = now } : other);
            }

            RunRecord? known = Store.Records.Find(name);
            RunRecord record = known is { End: null } ? known
                : known?.Reopen(ReopenCause.ParentContinues, by: null, now) ?? StartedRuns.RecordOf(plan.Options, _roster, now);
            _term.Save(run.Record = record with { Address = RunAddress.Default });
            run.Command = Store.Records.Active().Single();
            Submit([run]);
        });
        return run.Closed.Task.WaitAsync(_term.Over);
    }

    private void Load()
    {
        _seed.Sites.Load(Store);
        EarlierRuns.Adopt(_term, _planner.Own?.Name);
        _planner.SubmitOwn();
        if ((_ofFile = _planner.ChangedFile()) is { } alarm)
        {
            _log.Event(LogLevel.Error, alarm.Event, alarm.Cause, ("reason", alarm.Cause));
        }

        Poll();

        // Admit nodes only after the scheduler has offered the stored runs, because nodes discard the files of an unknown run.
        if (!_scheduler.Ask(new CatchUp()))
        {
            return;
        }

        _queue.Post(() =>
        {
            _offered.Admit(
                IsRegion ? null : () => Store.Records.LastArchived() is { End: not null } last ? _planner.Load(last) : null);
            _queue.PollNow();
        });
    }

    private void Poll()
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
            else if (!IsRegion && _planner.Load(Store.Records.Find(active.Name)!) is var (plan, record))
            {
                found.Add(new LoadedRun(plan) { Command = active, Record = record });
            }
        }

        Submit(found);
        if (_seed.State.IsLoaded)
        {
            Maintain();
        }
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
        bool hasRounds = run.HasRounds || run.Scope?.Progress.HasRounds == true;
        bool needsMoreToBegin = run.Plan.Options.Run is { SelectsAll: true } or { MembersExpected: not null };
        if (command != run.Command || (hasRounds != run.HasRounds && needsMoreToBegin))
        {
            (run.Command, run.HasRounds) = (command, hasRounds);
            run.Scope?.Change(command.Quorum);
            Tell(new LifecycleInput.CommandGiven(
                command.Name, command.Wish, run.Plan.SitesMin(command.Quorum, hasRounds), run.Plan.CountFewest(command.Quorum)));
        }

        run.Scope?.Stalls.Refresh();
        run.Scope?.Aggregator.RefreshTurns(_roster);
        run.Scope?.Progress.Meter?.Save();
        _ = run.Scope?.Progress.Timeline?.SaveAsync();
    }

    private void Maintain()
    {
        _seed.Sites.Save(Store);
        EarlierRuns.Adopt(_term, _planner.Own?.Name);
        foreach (RunRecord old in _seed.Options.Retention is { } kept
            ? Store.Records.EndedBefore(_seed.Clock() + -kept, DeletedAtOnceMax) : [])
        {
            Delete(old, "seed-node.retention");
            SeedAudit.Write(Store, SeedAudit.Entry(SiteLogEvent.Request, "command", old, "seed-node.retention", "delete"));
        }

        if (_seed.Options.ExitWhenRunEnds && !IsRegion && _runs.IsEmpty && !_stop.IsRequested && _offered.AwaitEnd() is { } exit)
        {
            _stop.Ask("the run has ended", _ofFile is null ? exit : HostExit.Failed);
        }
    }

    private void Perform(LifecycleEffect effect)
    {
        switch (effect)
        {
            case LifecycleEffect.Store { Record: var record }: _offered.Store(_runs[record.Name], record); break;
            case LifecycleEffect.Open { Record: var record }: _offered.Open(_runs[record.Name]); break;
            case LifecycleEffect.Steer steer: _offered.Steer(_runs[steer.Run], steer); break;
            case LifecycleEffect.BeginStep begin: _offered.Begin(_runs[begin.Run], begin.Step); break;
            case LifecycleEffect.Interrupt interrupt: _runs[interrupt.Run].Scope?.Interrupt(); break;
            case LifecycleEffect.Announce { Record: var record }: _offered.Announce(_runs[record.Name]); break;
            case LifecycleEffect.Close { Record: var record } when _runs[record.Name] is var run:
                _ = _offered.ReleaseAsync(run).ContinueWith(_ => _queue.Post(() => Archive(run)), TaskScheduler.Default);
                break;
        }
    }

    private void Archive(LoadedRun run)
    {
        _term.Archive(run.Record);
        _runs.TryRemove(run.Record.Name, out _);
        _offered.Close(run);
        Tell(new LifecycleInput.Closed(run.Record.Name));
        run.Closed.SetResult(run.Scope);
        _queue.PollNow();
    }

    /// <summary>Changes the record of an ended run, which may still be scoring its model or releasing its sites.</summary>
    private bool WhenClosed(string name, Func<RunRecord, bool> change)
    {
        _runs.GetValueOrDefault(name)?.Closed.Task.Wait(CloseMax);
        return _queue.Ask(
            () => !_runs.ContainsKey(name) && Store.Records.Find(name) is { End: not null } record && change(record));
    }

    private bool Delete(RunRecord record, string by)
    {
        StoredChecks.Delete(Store, record.Name);
        StoredTables.Delete(Store, record.Name);
        StoredOutlines.Delete(Store, record.Name);
        RefusedWords.Delete(Store, record.Name);
        Newcomer.Delete(Store, record.Name);
        _term.Archive(record = record with { IsDeleted = true });
        _seed.State.Find(record.Name)?.Record = record;
        _log.Event(LogLevel.Information, "run-deleted", $"{by} has deleted the models and results of run {record.Name}",
            ("run", record.Name), ("by", by));
        return true;
    }

    private async Task SweepAsync()
    {
        await Task.Delay(SweepAfter, _term.Over);
        if (Store.EarlierRuns.HasMark)
        {
            Store.Sweep(_seed.Self, _term.Epoch, _seed.Options.ModelsKept);
        }
    }

    private void Tell(LifecycleInput input) => _scheduler.Tell(input);

    private void OnTrouble(string? reason)
    {
        Alarm? alarm = reason is null ? null : new Alarm.RecordTrouble(reason);
        if (alarm is not null && _ofStore is null)
        {
            _log.Event(LogLevel.Warning, alarm.Event, alarm.Cause, ("reason", reason));
        }

        _ofStore = alarm;
    }

    /// <summary>Runs handle their own failures, so an exception here means that this seed node cannot lead.</summary>
    private void Fail(Exception error)
    {
        if (!_term.Over.IsCancellationRequested && HostFailure.MessageOf(error) is var reason)
        {
            _log.Event(LogLevel.Error, "aggregator-failed", $"cannot lead the runs in epoch {_term.Epoch}: {reason}",
                ("epoch", _term.Epoch.Value), ("reason", reason));
            _seed.Resign(_term.Epoch, reason);
        }
    }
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
    public RunScope? Scope { get; set; }

    /// <summary>Why the run could not be offered, or null.</summary>
    public string? Failure { get; set; }

    public TaskCompletionSource<RunScope?> Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Adds to the operators' commands what the end of the first wait has changed.</summary>
    public ActiveRun Complete(ActiveRun command) =>
        command with { Quorum = Record.ShortStart?.AddTo(command.Quorum) ?? command.Quorum };
}
