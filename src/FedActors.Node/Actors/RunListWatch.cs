namespace FedActors.Node.Actors;

/// <summary>Long-polls the leader for the runs with named addresses, and tells <see cref="SiteActor"/> each list.</summary>
/// <param name="unfinished">The addresses that an earlier process has not finished.</param>
internal sealed class RunListWatch(
    ISiteGuard guard, RunInbox<SiteInput> site, MachineWatch machine, IReadOnlyList<string> unfinished, ILogger log,
    TimeProvider time)
{
    private static readonly TimeSpan RetryFirst = TimeSpan.FromMilliseconds(250), RetryMax = TimeSpan.FromSeconds(2);

    private IReadOnlyList<string> _unfinished = unfinished;
    private volatile bool _hasFoundRuns;

    /// <summary>Whether a run was ever listed for this process.</summary>
    public bool HasFoundRuns => _hasFoundRuns;

    public async Task WatchAsync(CancellationToken stopping)
    {
        (int known, TimeSpan pause) = (-1, RetryFirst);
        while (!stopping.IsCancellationRequested)
        {
            ConcurrentRunList? list = await AskAsync(known, stopping);
            await guard.RefreshAsync(list, stopping);
            if (list is not null)
            {
                machine.HearLeader();
                (known, pause) = (list.Version, RetryFirst);
                continue;
            }

            await Task.Delay(pause, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (known, pause) = (-1, 2 * pause < RetryMax ? 2 * pause : RetryMax);
        }
    }

    /// <summary>Requests the list with a short time-out, and returns the number of its runs. It never faults.</summary>
    public async Task<int> CountAsync(TimeSpan delay, CancellationToken stopping)
    {
        await Task.Delay(delay, time, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        using var patience = new CancellationTokenSource(RetryMax, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, stopping);
        return (await AskAsync(-1, either.Token))?.Runs.Count ?? 0;
    }

    /// <returns>The list, or null if no seed node currently provides it.</returns>
    private async Task<ConcurrentRunList?> AskAsync(int known, CancellationToken cancellation)
    {
        try
        {
            ConcurrentRunList list = await guard.ListRunsAsync(known, cancellation);
            var listed = new SiteInput.Listed([.. list.Runs.Where(run => run is { Length: > 0 })], list.Waiting ?? []);
            _hasFoundRuns |= list.Runs.Count > 0;
            site.Tell(listed);
            if (Interlocked.Exchange(ref _unfinished, []) is [_, ..] left)
            {
                // Following a run once removes its files if it has ended while the node was down.
                site.Tell(listed with { Addresses = [.. listed.Addresses, .. left] });
                site.Tell(listed);
            }

            return list;
        }
        catch (Exception error)
        {
            // The default address encounters the same failure and reports it.
            log.Event(LogLevel.Debug, "runs-unknown", $"the list of concurrent runs is unavailable: {error.Message}");
            return null;
        }
    }
}
