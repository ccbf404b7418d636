namespace FedActors.Seed.Scheduling;

/// <summary>Performs the life cycle's effects on the store, the lanes and the log. Only the leader's actor uses it.</summary>
internal sealed class OfferedRuns(LeaderTerm term, LaneFactory lanes, Action<LifecycleInput> tell)
{
    // How long an ended run keeps its named address, to notify nodes of its end and to receive their evaluations.
    private static readonly TimeSpan LaneAfterEnd = TimeSpan.FromMinutes(1);

    private readonly SeedServices _seed = term.Seed;
    private readonly ILogger _log = lanes.Default.Log;
    private OpenRun? _lastClosed;
    private bool _isDefaultUsed, _hasEnded, _hasLastQueuedFailed, _hasConcurrentFailed;

    public void Store(LoadedRun run, RunRecord record)
    {
        if (record.End is { } end && (end.Reason.IsCutShort() || end.ListRevoked() is not null))
        {
            // A refit is registered before the end is stored, so that nobody takes the federation for idle in between.
            run.Conclusion ??= run.Record.End ?? _seed.Results.Conclude(record, run.Plan.Options);
            record = record with { State = run.Conclusion };
        }

        // A new leader begins with the first step, so a mere change of step is not worth a flush to disk.
        RunRecord before = run.Record;
        if ((before.State, record.State) is not (LifecycleState.Running, LifecycleState.Running)
            || record with { State = before.State, Since = before.Since } != before)
        {
            term.Save(record);
            SeedAudit.WriteChanges(_seed.Store, before, record, run.Open?.Context.Progress.Decisions?.Accepted);
        }

        run.Record = record;
        if (record is { IsConcurrent: true, Address: RunAddress.None, End: null } && _seed.State.Find(record.Name) is null)
        {
            // The status lists every concurrent run, even before its turn.
            term.WhileLeading(() => _seed.State.Add(run.Plan.Options, record).Resume(term.Epoch, null, run.Command.Wish));
        }

        (run.Open?.Context.Progress ?? (record.IsConcurrent ? _seed.State.Find(record.Name) : null))?.Record = record;
        term.NotifyChanged();
        if (record.ShortStart is { } start && start != before.ShortStart)
        {
            string sentence = new Finding.BeganWithout(start.Missing).Describe();
            _log.Event(LogLevel.Warning, "began-without", $"run {record.Name}: {sentence}", ("run", record.Name),
                ("without", string.Join(", ", start.Missing)));
        }

        if (record.State is LifecycleState.Waiting wait && wait.For != (before.State as LifecycleState.Waiting)?.For)
        {
            _log.Event(LogLevel.Information, wait.For == WaitReason.PrivacyBudget ? "waiting" : "run-waiting",
                $"run {record.Name} is waiting for {LifecycleText.NameAwaited(wait)}", ("run", record.Name),
                ("for", RunFilter.WordFor(wait.For)),
                ("after", string.Join(", ", wait.Parties)), ("population", run.Plan.Options.Run.Privacy?.Population));
        }
    }

    public void Open(LoadedRun run) => Open(
        run, run.Record.Project is { } name ? new Subject(true, StoredProjects.Find(_seed.Store, name)) : new Subject());

    private void Open(LoadedRun run, Subject subject) => term.WhileLeading(() =>
    {
        (string name, string? by, bool isDefault) = (run.Record.Name, run.Record.Owner, run.Record.Address == RunAddress.Default);
        try
        {
            run.Open = new OpenRun(term, isDefault ? lanes.Default : lanes.Named(name), run.Plan, run.Record, tell, subject);
        }
        catch (Exception error) when (error is not StoreException)
        {
            run.Failure = HostFailure.MessageOf(error);
            _seed.State.Forget(name);
            return;
        }

        if (!isDefault)
        {
            _seed.Router.Add(name, run.Open.Lane.Sessions);
        }

        _isDefaultUsed |= isDefault;
        run.Open.Steering.Change(run.Command.Quorum);
        if (by is not null && run.Record.End is null)
        {
            run.Open.Lane.Log.Event(
                LogLevel.Information, "next-run", $"starting run {name}, requested by {by}", ("run", name), ("by", by));
        }
    });

    public void Steer(LoadedRun run, LifecycleEffect.Steer steer)
    {
        run.Open?.Steering.Steer(steer);
        ListWaiting();
    }

    public void Announce(LoadedRun run)
    {
        if (run.Open is { Abandoned: null } open)
        {
            open.Ending.Report();
            return;
        }

        run.Open?.Context.Progress.Exports.End(ExportOutcome.Stopped, model: "");
        _seed.State.Forget(run.Record.Name);
        (RunRecord record, LifecycleState.Ended end) = (run.Record, run.Record.End!);
        RunEnd last = StoredEnds.AtLastRound(_seed.Store, record.Name, end.Reason, LifecycleText.ExplainEnd(end));
        _log.Event(end.IsResumable ? LogLevel.Error : LogLevel.Information,
            end.Outcome == RunOutcome.Stopped && !record.IsConcurrent ? "run-dropped" : "run-ended",
            $"run {record.Name}: {LifecycleText.DescribeOutcome(record, last.CommittedRounds)}",
            ("run", record.Name), ("rounds", last.CommittedRounds),
            ("model", $"{last.Model}"), ("reason", $"{end.Reason}"), ("detail", last.Detail), ("outcome", RunFilter.WordFor(end)));
    }

    /// <summary>Releases a run's sites. The task completes when the run has its scores and no pending store operations.</summary>
    public Task ReleaseAsync(LoadedRun run)
    {
        Task scored = run.Open is { Abandoned: null } open ? open.Ending.ReleaseAndAwaitScoresAsync() : Task.CompletedTask;
        return Task.Run(async () =>
        {
            await (run.Open?.DrainAsync() ?? Task.CompletedTask);
            if (run is { Open.Context.End: not null, Record: { Kind: RunKind.Training, End.Delivers: true } })
            {
                _seed.Results.SayEnded(run.Record.Name);
            }

            await scored;
        });
    }

    public void Close(LoadedRun run)
    {
        (_hasEnded, bool isFailed) = (true, run.Record.End!.IsResumable);
        _hasConcurrentFailed |= isFailed && run.Record.IsConcurrent;
        _hasLastQueuedFailed = run.Record.IsConcurrent ? _hasLastQueuedFailed : isFailed;
        if (run.Open is not { } open)
        {
            return;
        }

        term.Remove(_lastClosed = open);
        ListWaiting();
        if (open.Lane != lanes.Default)
        {
            lanes.KeepSpoolsOf([.. term.Runs.Select(other => other.Name)]);
            _ = RemoveLaterAsync(open.Lane.Sessions);
            if (!_isDefaultUsed)
            {
                // Nodes that exit when the run ends listen at the default address.
                term.WhileLeading(() => lanes.Default.AnnounceEnd(open.Name, run.Record.End));
            }
        }
    }

    /// <summary>Admits nodes. If no run has the default address, the last queued run remains the current one.</summary>
    /// <param name="last">Loads that run. Null in a region, whose parent supplies the runs.</param>
    public void Admit(Func<(PlannedRun Plan, RunRecord Record)?>? last)
    {
        if (!_isDefaultUsed && last?.Invoke() is var (plan, record))
        {
            var run = new LoadedRun(plan) { Record = record with { Address = RunAddress.Default } };
            if (record.Owner is { } by)
            {
                _log.Event(LogLevel.Information, "last-run", $"run {record.Name} is over, but remains the current run because no "
                    + "other run has started since", ("run", record.Name), ("by", by));
            }

            Open(run);
            try
            {
                Announce(run);
            }
            finally
            {
                run.Open?.Ending.Release();
                Close(run);
            }
        }

        lanes.KeepSpoolsOf([.. term.Runs.Select(run => run.Name)]);
        term.WhileLeading(() =>
        {
            if (!_isDefaultUsed && last is not null)
            {
                _seed.Router.SetNeedsSites(lanes.Default.Sessions, false);
                lanes.Default.AnnounceIdle();
            }

            _seed.Router.Open();
            _seed.State.IsLoaded = true;
        });
    }

    /// <summary>
    /// Waits until the sites have evaluated the last model, and returns the exit code. Null if no run has ended.
    /// </summary>
    public async Task<HostExit?> AwaitEndAsync()
    {
        if (!_hasEnded)
        {
            return null;
        }

        await (_lastClosed?.Ending.AwaitSitesAsync() ?? Task.CompletedTask);
        return _hasLastQueuedFailed || _hasConcurrentFailed ? HostExit.Failed : HostExit.Done;
    }

    private void ListWaiting() => term.WhileLeading(() =>
        _seed.Router.SetWaiting(
            [.. term.Runs.Where(run => !run.Steering.HoldsPlace).Select(run => run.Lane == lanes.Default ? "" : run.Name)]));

    private async Task RemoveLaterAsync(SessionHub sessions)
    {
        await Task.Delay(LaneAfterEnd, term.Over);
        _seed.Router.Remove(sessions);
    }
}
