namespace FedActors.Seed.Lanes;

/// <summary>
/// Leads all runs during one leadership term: queued runs in sequence, and concurrent runs in parallel. The runs share only the
/// lease and the store.
/// </summary>
/// <param name="region">Leads the run queue if this federation is a region.</param>
internal sealed class LaneSupervisor(LeaderTerm term, LaneFactory lanes, RunPlanner planner, RegionLane? region, StopRequest stop)
{
    // How long an ended run keeps accepting connections, in order to notify nodes that it has ended and to receive their
    // evaluations.
    private static readonly TimeSpan LaneAfterEnd = TimeSpan.FromMinutes(1);

    private readonly SeedServices _seed = term.Seed;
    private readonly Dictionary<string, Task> _concurrent = new(StringComparer.Ordinal);
    private Task? _queue;
    private volatile RunScope? _lastOfQueue;
    private volatile bool _hasFailedRun;
    private bool _isOpen;

    /// <returns>A task that completes when the term is over and its runs have no pending store operations.</returns>
    public async Task RunAsync()
    {
        try
        {
            Task changed = term.Changed;
            while (StartDueRuns() || !_seed.Options.ExitWhenRunEnds)
            {
                await LeaderTerm.WaitAsync(Task.WhenAny([changed, .. Running()]), term.Over);
                changed = term.Changed;
            }

            await (_lastOfQueue?.WaitForEvaluationsAsync() ?? Task.CompletedTask);
            bool isFailed = _hasFailedRun || _lastOfQueue?.End?.Reason == RunEndReason.Failed;
            stop.Ask("the run has ended", isFailed ? HostExit.Failed : HostExit.Done);
        }
        catch (Exception error)
        {
            // Runs handle their own failures, so an exception here means that the term has ended or that the store or seed node
            // has failed.
            if (!term.Over.IsCancellationRequested)
            {
                string reason = HostFailure.MessageOf(error);
                lanes.Queue.Log.Event(LogLevel.Error, "aggregator-failed",
                    $"cannot lead the runs in epoch {term.Epoch}: {reason}",
                    ("epoch", term.Epoch.Value), ("reason", reason));
                _seed.Resign(term.Epoch, reason);
            }
        }

        await Task.WhenAll(Running()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private IEnumerable<Task> Running() => _concurrent.Values.Append(_queue).OfType<Task>();

    /// <returns>Whether any run is active or may be waiting.</returns>
    private bool StartDueRuns()
    {
        bool hasEnded = ForgetEndedRuns();
        try
        {
            IReadOnlyList<string> active = region is null ? _seed.Store.ConcurrentRuns.Active() : [];

            // Skip the run that the seed node's configuration file defines. The leader treats it as a queued run even if it is
            // also registered as concurrent.
            IEnumerable<string> names = active.Except(_concurrent.Keys).Where(name => name != _seed.Options.Federation.Name);
            PlannedRun[] due = [.. names.Select(_seed.Store.Runs.Find).OfType<RegisteredRun>().Select(planner.Started)];
            PlannedRun? next = _queue is null && region is null ? planner.NextInQueue() : null;
            if (hasEnded || !_isOpen)
            {
                lanes.KeepSpoolsOf([.. active, .. _concurrent.Keys]);
            }

            // Open the runs in the order in which they were stored, but start resumed runs first, so that they keep their
            // position among the runs that share a privacy budget.
            List<(PlannedRun Plan, Lane Lane)> starting = [.. due.Select(plan => (plan, OpenLane(plan)))];
            starting.InsertRange(0, next is null ? [] : [(next, lanes.Queue)]);
            foreach ((PlannedRun plan, Lane lane) in starting.OrderBy(run => !run.Plan.HasBegun))
            {
                Start(plan, lane);
            }

            if (!_isOpen)
            {
                _isOpen = true;
                term.WhileLeading(_seed.Router.Open);
                _queue = region is null ? _queue : Task.Run(async () => _lastOfQueue = await region.RunAsync());
                return true;
            }

            return Running().Any();
        }
        catch (StoreException)
        {
            // Ignore the error: lease renewal detects and reports an unresponsive store, and the next iteration retries.
            return true;
        }
    }

    /// <summary>Removes the tasks of ended runs and rethrows their exceptions.</summary>
    private bool ForgetEndedRuns()
    {
        if (_queue is { IsCompleted: true } queue)
        {
            _queue = null;
            queue.GetAwaiter().GetResult();
        }

        KeyValuePair<string, Task>[] ended = [.. _concurrent.Where(lane => lane.Value.IsCompleted)];
        foreach ((string name, Task lane) in ended)
        {
            _concurrent.Remove(name);
            lane.GetAwaiter().GetResult();
        }

        return ended.Length > 0;
    }

    private Lane OpenLane(PlannedRun plan)
    {
        Lane? lane = null;
        term.WhileLeading(() =>
        {
            lane = lanes.ForConcurrent(plan.Options.Run);
            lane.ExpectRun();
            _seed.Router.Add(plan.Options.Name, lane.Sessions);
        });
        return lane!;
    }

    private void Start(PlannedRun plan, Lane lane)
    {
        (string name, string? by) = (plan.Options.Name, plan.Options.Run.StartedBy);
        if (by is not null && plan.End is null)
        {
            lane.Log.Event(LogLevel.Information, "next-run", $"starting run {name}, requested by {by}",
                ("run", name), ("by", by));
        }
        else if (by is not null && lane == lanes.Queue && plan.End!.Reason != RunEndReason.Failed)
        {
            lane.Log.Event(LogLevel.Information, "last-run", $"run {name} is over, but remains the current run because no "
                + "other run has started since",
                ("run", name), ("by", by));
        }

        var run = new RunScope(term, lane, plan);
        if (lane == lanes.Queue)
        {
            (_lastOfQueue, _queue) = (run, Task.Run(() => run.RunAsync(RunSteps.Of(plan))));
        }
        else
        {
            _concurrent[name] = Task.Run(() => LeadConcurrentAsync(run));
        }
    }

    private async Task LeadConcurrentAsync(RunScope run)
    {
        RunEnd end = await run.RunAsync(RunSteps.Of(run.Plan));
        _hasFailedRun = _hasFailedRun || end.Reason == RunEndReason.Failed;
        while (!TryRecordEnd(run.Name, end))
        {
            await LeaderTerm.WaitAsync(term.Changed, term.Over);
        }

        _seed.Router.MarkEnded(run.Name);
        _ = CloseLaterAsync(run.Lane);
        await (_seed.Options.ExitWhenRunEnds ? run.WaitForEvaluationsAsync() : Task.CompletedTask);
    }

    private bool TryRecordEnd(string run, RunEnd end)
    {
        try
        {
            return _seed.Store.ConcurrentRuns.End(run, end, _seed.Self, term.Epoch);
        }
        catch (StoreException)
        {
            return false;
        }
    }

    private async Task CloseLaterAsync(Lane lane)
    {
        await Task.Delay(LaneAfterEnd, term.Over);
        _seed.Router.Remove(lane.Sessions);
    }
}
