namespace FedActors.Node.Lanes;

/// <summary>
/// Asks the seeds which runs are led beside the queue, and follows each on a thread of its own. Safe for many threads.
/// </summary>
/// <param name="queue">The queue's lane, from which the others take what the node shares.</param>
internal sealed class ConcurrentLanes(NodeContext queue) : IDisposable
{
    // Runs that are declined or wait need a thread too, so there are more lanes than node.runs-max.
    public const int LanesMax = 512;

    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(250), AskAgainMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan QueueHeadStart = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, Task> _lanes = [];
    private readonly CancellationTokenSource _closing = new();
    private Task _watching = Task.CompletedTask;
    private volatile bool _hasFoundRuns;

    // Seeds of earlier releases log each question that they do not know, so they are asked again only after a change.
    private (int Misses, Uri? Leader)? _olderSeeds;

    /// <summary>Whether this process has ever followed a concurrent run.</summary>
    public bool HasFoundRuns => _hasFoundRuns;

    public void Begin() => _watching = Task.Run(WatchAsync);

    /// <summary>Asks for the list now, and waits for it a moment at most.</summary>
    public void Refresh()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(queue.Process.Token);
        patience.CancelAfter(AskAgainMax);
        Start(AskAsync(-1, patience.Token).GetAwaiter().GetResult()?.Runs ?? []);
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

    /// <returns>Null if no seed gives the list now.</returns>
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
            // The queue's lane meets the same trouble and reports it.
            queue.Log.Event(LogLevel.Debug, "runs-unknown", $"the concurrent runs are not known: {error.Message}");
            lock (_lanes)
            {
                _olderSeeds = error is ProblemException { Problem.Reason: Reasons.NotFound } ? seeds : null;
            }

            return null;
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
                _lanes[run] = Task.Factory.StartNew(
                    () => Follow(run), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            }
        }
    }

    /// <summary>After a failure the next list starts the lane again, if the run is still led.</summary>
    private void Follow(string run)
    {
        new ConcurrentLane(queue, run).Follow(_closing.Token);
        lock (_lanes)
        {
            _lanes.Remove(run);
        }
    }

    /// <summary>Removes what is left of runs that ended while the node was down.</summary>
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
            queue.Log.Event(LogLevel.Warning, "not-tidied", $"files of ended runs are left in node.state: {error.Message}");
        }
    }
}
