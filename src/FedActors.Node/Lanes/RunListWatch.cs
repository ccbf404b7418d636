using FedActors.Actors;

namespace FedActors.Node.Lanes;

/// <summary>Polls the seed nodes for the runs that have named addresses, and reports them to the site's life cycle.</summary>
internal sealed class RunListWatch(NodeContext node, RunInbox<SiteInput> site, CancellationToken closing)
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(250), AskAgainMax = TimeSpan.FromSeconds(2);

    private IReadOnlyList<string> _unfinished = NodeLane.Recover(node.Lane.NodeState, node.Log);
    private volatile bool _hasFoundRuns;

    // Set if the seed nodes' release cannot list concurrent runs. Such seed nodes log every unknown request, so polling resumes
    // only after the leader changes or becomes reachable again.
    private volatile Tuple<int, Uri?>? _olderSeeds;

    /// <summary>Whether a run is listed now or was ever listed for this process.</summary>
    public bool HasFoundRuns() => _hasFoundRuns || Refresh() > 0;

    /// <summary>Requests the list immediately, with a short timeout. Returns the number of listed runs.</summary>
    public int Refresh()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(closing);
        patience.CancelAfter(AskAgainMax);
        int count = AskAsync(-1, patience.Token).GetAwaiter().GetResult()?.Runs.Count ?? 0;
        site.Ask(new CatchUp());
        return count;
    }

    public async Task WatchAsync()
    {
        (ProjectWatch projects, StatementWatch statement) = (new(node), new(node));
        for ((int known, TimeSpan pause) = (-1, AskAgain); !closing.IsCancellationRequested;)
        {
            ConcurrentRunList? list = await AskAsync(known, closing);
            await projects.RefreshAsync(list?.ProjectsVersion, closing);
            node.Settings.Refresh();
            if (list is not null)
            {
                await statement.RefreshAsync(closing);
            }

            await Task.Delay(list is null ? pause : TimeSpan.Zero, closing)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (known, pause) =
                list is not null ? (list.Version, AskAgain) : (-1, 2 * pause < AskAgainMax ? 2 * pause : AskAgainMax);
        }
    }

    /// <returns>The list, or null if no seed node currently provides it.</returns>
    private async Task<ConcurrentRunList?> AskAsync(int known, CancellationToken cancellation)
    {
        var seeds = node.Exit.SeedsSeen.ToTuple();
        if (seeds.Equals(_olderSeeds))
        {
            return null;
        }

        try
        {
            ConcurrentRunList list = await node.Exit.ConcurrentRunsAsync(known, cancellation);
            var listed = new SiteInput.Listed([.. list.Runs.Where(run => run is { Length: > 0 })], list.Waiting ?? []);
            _hasFoundRuns |= list.Runs.Count > 0;
            site.Tell(listed);
            if (Interlocked.Exchange(ref _unfinished, []) is [_, ..] unfinished)
            {
                // Following a run once removes its files if it has ended while the node was down.
                site.Tell(listed with { Addresses = [.. listed.Addresses, .. unfinished] });
                site.Tell(listed);
            }

            node.Decisions.Changed.Raise();
            return list;
        }
        catch (Exception error)
        {
            // The thread of the default address encounters the same failure and reports it.
            node.Log.Event(LogLevel.Debug, "runs-unknown", $"the list of concurrent runs is unavailable: {error.Message}");
            _olderSeeds = Reply.Classify(error) is ReplyKind.MissingRoute ? seeds : null;
            return null;
        }
    }
}
