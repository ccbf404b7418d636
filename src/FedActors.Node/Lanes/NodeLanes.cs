using FedActors.Actors;

namespace FedActors.Node.Lanes;

/// <summary>Performs the effects of the site's life cycle, with one thread per followed address, until the node exits.</summary>
internal sealed class NodeLanes(NodeContext node) : IDisposable
{
    private static readonly TimeSpan LeaveMax = TimeSpan.FromSeconds(1);

    // How long a node that exits with its run goes on training the site's own model. A signal does not wait.
    private static readonly TimeSpan ComparisonMax = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, (RunAdmission Admission, Task Work)> _lanes = [];
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RunInbox<SiteInput> _site = null!;
    private RunListWatch _list = null!;
    private NodeTask? _prepared;
    private volatile bool _hasRetried;

    /// <param name="prepared">The task for the first run, if it could be prepared without knowing the run.</param>
    public HostExit Run(NodeTask? prepared)
    {
        _prepared = prepared;
        _site = node.Tree.StartSite(
            new SiteLifecycle(node.Options.RunsMax), new WallClock(TimeProvider.System).Now, Perform,
            error => _fatal.TrySetException(error));
        _list = new RunListWatch(node, _site, _closing.Token);
        _site.Tell(new SiteInput.TimerFired());
        Task watching = Task.Run(_list.WatchAsync);
        Task end = Task.WhenAny(node.Process.Requested, _fatal.Task).GetAwaiter().GetResult();
        if (!end.IsFaulted)
        {
            (string reason, HostExit exit) = node.Process.Wait();
            LogLevel level = exit == HostExit.Done ? LogLevel.Information : LogLevel.Error;
            node.Log.Event(level, "stopping", $"stopping: {reason}", ("reason", reason));
        }

        // After a fault too, the stop request's time-out must end the process if a lane hangs.
        node.Process.Ask("the node has failed", HostExit.Failed);
        _closing.Cancel();
        node.Comparisons.Dispose();
        _site.Ask(new CatchUp());
        Task.WaitAll([watching, .. _lanes.Values.Select(lane => lane.Work)]);
        _site.StopAsync(LeaveMax).GetAwaiter().GetResult();
        end.GetAwaiter().GetResult();
        node.Exit.LeaveCluster(LeaveMax);
        node.Log.Event(LogLevel.Information, "stopped", "stopped");
        return node.Process.Wait().Exit;
    }

    public void Dispose()
    {
        _prepared?.Processes?.Dispose();
        node.Decisions.Dispose();
        _closing.Dispose();
    }

    private void Perform(SiteEffect effect)
    {
        switch (effect)
        {
            case SiteEffect.Follow { Address: var address } when !_closing.IsCancellationRequested:
                NodeContext lane = node.At(address, _site);
                var work = new Task(() => Follow(lane), TaskCreationOptions.LongRunning);
                _lanes[address] = (lane.Admission, work);
                work.Start(TaskScheduler.Default);
                break;
            case SiteEffect.Yield yielded when _lanes.TryGetValue(yielded.Address, out var busy): busy.Admission.Yield(); break;
        }
    }

    private void Follow(NodeContext lane)
    {
        (string reason, HostExit exit, Exception? error) = TakePart(lane);

        // A refused request at the default address concerns the node or its certificate, not a run.
        bool exits = (lane.Lane.IsQueue && error is ProblemException)
            || (lane.EndsNode && (exit == HostExit.Done || !_list.HasFoundRuns()));
        if (error is ProblemException { Problem: { Reason: Reasons.CertificateRevoked } revoked })
        {
            node.Process.Ask($"refused ({revoked.Reason}): {revoked.Detail}", HostExit.Refused);
        }
        else if (exits && error is not null)
        {
            _fatal.TrySetException(error);
        }
        else if (exits)
        {
            WaitForOthers(exit);
            Task.WaitAny(node.Models.FinishAsync(), node.Process.Requested);
            Task.WaitAny([node.Comparisons.Idle, node.Process.Requested], ComparisonMax);
            node.Process.Ask(reason, exit);
        }
        else
        {
            Leave(lane, exit == HostExit.Done ? null : reason);
        }
    }

    private (string Reason, HostExit Exit, Exception? Error) TakePart(NodeContext lane)
    {
        using CancellationTokenRegistration link =
            _closing.Token.Register(() => lane.Stop.Ask("the node is stopping", HostExit.Done));
        using RunAdmission admission = lane.Admission;
        try
        {
            bool isNew = !lane.Lane.IsQueue && lane.Lane.CreateDirectory();
            _ = lane.Lane.IsQueue && Interlocked.Exchange(ref _prepared, null) is { } task ? SessionFollower.Run(lane, task)
                : new RunFollower(lane, hasServed: _hasRetried).Run();
            (string reason, HostExit exit) = lane.Stop.Wait();
            if (!lane.Lane.IsQueue && exit == HostExit.Done && !_closing.IsCancellationRequested)
            {
                admission.End(outcome: null);
                lane.Lane.DeleteDirectory(lane.Log);

                // An address can stay listed for a moment after its run has ended.
                if (!isNew || admission.HasReviewed)
                {
                    lane.Log.Event(LogLevel.Information, "run-ended", reason, ("detail", reason));
                }
            }

            return (reason, exit, null);
        }
        catch (Exception error)
        {
            return (HostFailure.MessageOf(error), HostExit.Failed, error);
        }
    }

    private void Leave(NodeContext lane, string? failure)
    {
        if (failure is not null)
        {
            _hasRetried = true;
            lane.LogTrouble(failure);
            node.Site.Ledgers.Release(node.Site.Options, lane.Lane.Name);
        }

        node.Training.Forget(lane.Lane.Name);
        _lanes.TryRemove(lane.Lane.Name, out _);
        _site.Tell(new SiteInput.Left(lane.Lane.Name, HasFailed: failure is not null));
    }

    /// <summary>Blocks until the runs at named addresses have ended, unless the node has failed or is stopping.</summary>
    private void WaitForOthers(HostExit exit)
    {
        while (exit == HostExit.Done && !_closing.IsCancellationRequested
            && Math.Max(_list.Refresh(), _lanes.Count - 1) is > 0 and var left)
        {
            node.Log.Event(
                LogLevel.Information, "runs-left", $"the node will exit after finishing {Figures.Count(left, "concurrent run")}");
            Task.WaitAll(
                [Task.Delay(SiteLifecycle.Rejoin), .. _lanes.Where(lane => lane.Key != "").Select(lane => lane.Value.Work)]);
        }
    }
}
