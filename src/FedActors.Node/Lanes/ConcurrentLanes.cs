namespace FedActors.Node.Lanes;

/// <summary>Polls the seed nodes for concurrent runs and takes part in each run on a separate thread. Thread-safe.</summary>
/// <param name="queue">The context of the run queue, which supplies the node's shared state.</param>
internal sealed class ConcurrentLanes(NodeContext queue) : IDisposable
{
    // The maximum number of concurrent runs that the node tracks. It exceeds node.runs-max, because declined and waiting runs
    // also need a thread.
    public const int LanesMax = 512;

    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(250), AskAgainMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QueueHeadStart = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Task> _lanes = [];
    private readonly CancellationTokenSource _closing = new();
    private Task _watching = Task.CompletedTask;
    private volatile bool _hasFoundRuns;

    // Set if the seed nodes' release cannot list concurrent runs. Such seed nodes log every unknown request, so polling resumes
    // only after the leader changes or becomes reachable again.
    private (int Misses, Uri? Leader)? _olderSeeds;

    /// <summary>Whether this process has ever started tracking a concurrent run.</summary>
    public bool HasFoundRuns => _hasFoundRuns;

    public void Begin() => _watching = Task.Run(WatchAsync);

    /// <summary>Requests the list of runs immediately, with a short timeout.</summary>
    public void Refresh()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(queue.Process.Token);
        patience.CancelAfter(AskAgainMax);
        Start(AskAsync(-1, patience.Token).GetAwaiter().GetResult()?.Runs ?? []);
    }

    /// <summary>Blocks until all concurrent runs have ended or the node stops.</summary>
    public void WaitForAll()
    {
        for (Refresh(); Ends() is [_, ..] ends; Refresh())
        {
            queue.Log.Event(LogLevel.Information, "runs-left",
                $"the node will exit after finishing {Figures.Count(ends.Length, "concurrent run")}");
            if (Task.WaitAny(queue.Process.Requested, Task.WhenAll(ends)) == 0)
            {
                return;
            }
        }
    }

    /// <summary>
    /// Signals the node to leave all concurrent runs without deleting their state. Does not wait for completion.
    /// </summary>
    public void Stop() => _closing.Cancel();

    public void Dispose()
    {
        Stop();
        Task.WaitAll([_watching, .. Ends()]);
    }

    private Task[] Ends()
    {
        lock (_lanes)
        {
            return [.. _lanes.Values];
        }
    }

    private async Task WatchAsync()
    {
        (int known, bool isFirst, TimeSpan pause) = (-1, true, AskAgain);
        while (!_closing.IsCancellationRequested)
        {
            ConcurrentRunList? list = await AskAsync(known, _closing.Token);
            known = list?.Version ?? -1;
            if (list is null)
            {
                await PauseAsync(pause);
                pause = 2 * pause < AskAgainMax ? 2 * pause : AskAgainMax;
                continue;
            }

            // If node.runs-max is too low for all runs, pause so that the queued run is admitted first, as on nodes that
            // started earlier.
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

    /// <returns>The list, or null if no seed node currently provides it.</returns>
    private async Task<ConcurrentRunList?> AskAsync(int known, CancellationToken cancellation)
    {
        (int Misses, Uri? Leader) seeds = queue.Exit.SeedsSeen;
        lock (_lanes)
        {
            if (_olderSeeds == seeds)
            {
                return null;
            }
        }

        try
        {
            return await queue.Exit.ConcurrentRunsAsync(known, cancellation);
        }
        catch (Exception error)
        {
            // The run queue's thread encounters the same failure and reports it.
            queue.Log.Event(LogLevel.Debug, "runs-unknown", $"the list of concurrent runs is unavailable: {error.Message}");
            lock (_lanes)
            {
                _olderSeeds = error is ProblemException { Problem.Reason: Reasons.NotFound } ? seeds : null;
            }

            return null;
        }
    }

    /// <summary>
    /// Starts tracking each new run. A run is never abandoned just because the list omits it: a new leader may not know all
    /// runs yet.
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
                _lanes[run] = Task.Factory.StartNew(
                    () => Follow(run), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }
        }
    }

    /// <summary>
    /// Takes part in a run. After a failure, the run is rejoined if the next list of runs shows that it is still active.
    /// </summary>
    private void Follow(string run)
    {
        new ConcurrentLane(queue, run).Follow(_closing.Token);
        lock (_lanes)
        {
            _lanes.Remove(run);
        }
    }

    /// <summary>Removes the files of runs that ended while the node was down.</summary>
    private async Task TidyEndedAsync(IReadOnlyList<string> led)
    {
        try
        {
            foreach (NodeLane lane in NodeLane.Unfinished(queue.Lane.NodeState).Where(lane => !led.Contains(lane.Name)))
            {
                await new ConcurrentLane(queue, lane.Name).CloseIfEndedAsync(_closing.Token);
            }
        }
        catch (Exception error)
        {
            queue.Log.Event(LogLevel.Warning, "not-tidied", "files of ended runs could not be removed from node.state: "
                + $"{error.Message}");
        }
    }
}
