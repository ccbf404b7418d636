namespace FedActors.Node.Lanes;

/// <summary>
/// Asks the seeds which runs are led beside the queue, and follows each on a thread of its own until it ends. What goes wrong in
/// one of these runs stays in its lane. Safe for many threads.
/// </summary>
/// <param name="queue">The queue's lane, from which the others take what the node shares.</param>
internal sealed class ConcurrentLanes(NodeContext queue) : IDisposable
{
    // Runs that are declined or wait need a thread too, so there are more lanes than node.runs-max.
    public const int LanesMax = 512;

    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(250), AskAgainMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskOlderSeeds = TimeSpan.FromMinutes(1), QueueHeadStart = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, (StopRequest Stop, Task Ended)> _lanes = [];
    private readonly CancellationTokenSource _closing = new();
    private Task _watching = Task.CompletedTask;
    private volatile bool _hasFoundRuns;

    /// <summary>How long a lane rests after a failure.</summary>
    public static TimeSpan RetryAfterFailure { get; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether this process has ever followed a concurrent run.</summary>
    public bool HasFoundRuns => _hasFoundRuns;

    public static void LogFailure(NodeContext node, string reason) => node.Log.Event(LogLevel.Error, "run-trouble",
        $"this node has left {(node.Lane.IsQueue ? "the queue's" : "the")} run: {reason.TrimEnd('.')}. "
        + $"It tries again in {RetryAfterFailure.TotalSeconds} s, and stays in its other runs", ("reason", reason));

    public void Begin() => _watching = Task.Run(WatchAsync);

    /// <summary>Asks for the list now, and waits for it a moment at most.</summary>
    public void Refresh()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(queue.Process.Token);
        patience.CancelAfter(AskAgainMax);
        Start(AskAsync(-1, patience.Token).GetAwaiter().GetResult().List?.Runs ?? []);
    }

    /// <summary>Returns when no concurrent run is left, or the node stops.</summary>
    public void WaitForAll()
    {
        for (Refresh(); Ends() is [_, ..] ends; Refresh())
        {
            queue.Log.Event(LogLevel.Information, "runs-left",
                $"the node ends after {Figures.Count(ends.Length, "concurrent run")}");
            if (Task.WaitAny(queue.Process.Requested, Task.WhenAll(ends)) == 0)
            {
                return;
            }
        }
    }

    /// <summary>Asks all lanes to say goodbye and to keep their state; does not wait for them.</summary>
    public void Stop()
    {
        lock (_lanes)
        {
            _ = _closing.CancelAsync();
            foreach ((StopRequest stop, _) in _lanes.Values)
            {
                stop.Ask("the node stops", HostExit.Done);
            }
        }
    }

    public void Dispose()
    {
        Stop();
        Task.WaitAll([_watching, .. Ends()]);
    }

    private Task[] Ends()
    {
        lock (_lanes)
        {
            return [.. _lanes.Values.Select(lane => lane.Ended)];
        }
    }

    private async Task WatchAsync()
    {
        (int known, bool isFirst, TimeSpan pause) = (-1, true, AskAgain);
        while (!_closing.IsCancellationRequested)
        {
            (ConcurrentRunList? list, bool areSeedsOlder) = await AskAsync(known, _closing.Token);
            known = list?.Version ?? -1;
            if (list is null)
            {
                await PauseAsync(areSeedsOlder ? AskOlderSeeds : pause);
                pause = 2 * pause < AskAgainMax ? 2 * pause : AskAgainMax;
                continue;
            }

            // If not all runs have room, the queue's comes first, as at the nodes that started earlier.
            await PauseAsync(isFirst && list.Runs.Count >= queue.Options.RunsMax ? QueueHeadStart : TimeSpan.Zero);
            Start(list.Runs);
            if (isFirst)
            {
                await TidyEndedAsync(list.Runs);
            }

            (isFirst, pause) = (false, AskAgain);
        }
    }

    private async Task PauseAsync(TimeSpan time) =>
        await Task.Delay(time, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<(ConcurrentRunList? List, bool AreSeedsOlder)> AskAsync(int known, CancellationToken cancellation)
    {
        try
        {
            return (await queue.Exit.ConcurrentRunsAsync(known, cancellation), false);
        }
        catch (Exception error)
        {
            // The queue's lane meets the same trouble and reports it.
            queue.Log.Event(LogLevel.Debug, "runs-unknown", $"the concurrent runs are not known: {error.Message}");
            return (null, error is ProblemException { Problem.Reason: Reasons.NotFound });
        }
    }

    /// <summary>
    /// A lane ends when its own run says so, and never because a list lacks it: a new leader may not know all runs yet.
    /// </summary>
    private void Start(IReadOnlyList<string> runs)
    {
        lock (_lanes)
        {
            foreach (string run in runs.Where(run => run is { Length: > 0 } && !_lanes.ContainsKey(run)))
            {
                if (_closing.IsCancellationRequested || _lanes.Count == LanesMax)
                {
                    return;
                }

                _hasFoundRuns = true;
                queue.Site.Limit.TryEnter(run);
                var stop = new StopRequest();
                _lanes[run] = (stop, Task.Factory.StartNew(
                    () => Follow(run, stop), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
            }
        }
    }

    private void Follow(string run, StopRequest stop)
    {
        NodeContext node = ContextOf(run, stop);
        (string reason, HostExit exit) = FollowOnce(node);
        if (exit != HostExit.Done)
        {
            // The next list starts the lane again if the run is still led.
            LogFailure(node, reason);
            _closing.Token.WaitHandle.WaitOne(RetryAfterFailure);
        }
        else if (!_closing.IsCancellationRequested)
        {
            Close(node, reason);
        }

        queue.Training.Forget(run);
        lock (_lanes)
        {
            _lanes.Remove(run);
        }
    }

    private static (string Reason, HostExit Exit) FollowOnce(NodeContext node)
    {
        try
        {
            using var admission = new RunAdmission(node.Site, node.Lane.Name, node.Log, TimeProvider.System);
            node.Lane.CreateDirectory();
            new RunFollower(node, admission, hasServed: true).Run();
            return node.Stop.Wait();
        }
        catch (Exception error)
        {
            return (HostFailure.MessageOf(error), HostExit.Failed);
        }
    }

    private NodeContext ContextOf(string run, StopRequest stop)
    {
        ILogger log = queue.Log.ForRun(run);
        return queue with
        {
            Options = queue.Options with { ExitWhenRunEnds = true },
            Lane = queue.Lane with { Name = run }, Log = log, Stop = stop, Exit = queue.Exit.ForLane(run, log),
        };
    }

    /// <summary>Removes what is left of runs that ended while the node was down.</summary>
    private async Task TidyEndedAsync(IReadOnlyList<string> led)
    {
        try
        {
            foreach (NodeLane lane in NodeLane.Unfinished(queue.Lane.NodeState).Where(lane => !led.Contains(lane.Name)))
            {
                NodeContext node = ContextOf(lane.Name, queue.Stop);
                if (await node.Exit.AskAsync(-1, _closing.Token) is { Stage: RunStage.Ended } ended)
                {
                    Close(node, ended.Detail ?? "the run has ended");
                }
            }
        }
        catch (Exception error)
        {
            LogNotTidied(queue.Log, error);
        }
    }

    /// <summary>Removes the files of a run that has ended, and logs the end.</summary>
    private static void Close(NodeContext node, string end)
    {
        try
        {
            node.Site.Approvals.ClearCurrent(node.Lane.Name);
            node.Lane.DeleteDirectory(keepsMemory: end.Contains(RunNotice.Ended.FailureForSites, StringComparison.Ordinal));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotTidied(node.Log, error);
        }

        node.Log.Event(LogLevel.Information, "run-ended", end, ("detail", end));
    }

    private static void LogNotTidied(ILogger log, Exception error) =>
        log.Event(LogLevel.Warning, "not-tidied", $"files of an ended run are left in node.state: {error.Message}");
}
