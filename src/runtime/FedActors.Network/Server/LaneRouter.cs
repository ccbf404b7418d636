using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Routes a node's request to the run queue or to one concurrent run; each of these targets is called a lane. <c>?run=NAME</c>
/// selects a concurrent run, and <c>?run=</c> selects the queue. A request without the parameter comes from a node that takes
/// part in one run at a time. Thread-safe.
/// </summary>
internal sealed class LaneRouter(SessionHub queue, TimeProvider time)
{
    // The long-poll timeout, which must be shorter than a node's request timeout.
    private static readonly TimeSpan ListWaitMax = TimeSpan.FromSeconds(8);

    private readonly Lock _gate = new();

    // Each process knows only the machines that were reported to it.
    private readonly int _machinesVersion = Random.Shared.Next();

    // List versions start at a random value, so that a node does not mistake another seed node's run list for the list that it
    // already has.
    private volatile Snapshot _now = new(Random.Shared.Next(1 << 30), [], QueueSince: 0, SessionHub.JustStarted);

    public SessionHub Queue => queue;

    public string[] Listed => _now.Listed;

    /// <summary>The number of runs that are offered under their names.</summary>
    public int Offered => _now.Lanes.Count(lane => lane.NeedsSites);

    /// <summary>Returns whether a run that has no session hub is known to have ended.</summary>
    public Func<string, bool> HasEnded { get; set; } = _ => false;

    /// <summary>The run queue's session hub, followed by the hubs of all concurrent runs.</summary>
    public IEnumerable<SessionHub> Hubs => _now.Lanes.Select(lane => lane.Hub).Prepend(queue);

    /// <summary>Returns the run that a request names: null if the parameter is absent, or empty for the run queue.</summary>
    public static string? RunOf(HttpRequest request) =>
        request.QueryString.HasValue && request.Query.TryGetValue(WirePaths.RunQuery, out var run) ? run.ToString() : null;

    /// <summary>Marks this seed node as the leader. Call it only after all active concurrent runs have been added.</summary>
    public void Open() => Change(now => now with { NotLeading = null, ProjectsVersion = now.Version });

    /// <summary>Makes the nodes fetch their projects again.</summary>
    public void AnnounceProjects() => Change(now => now with { ProjectsVersion = now.Version });

    /// <summary>Adds a concurrent run's session hub, replacing the hub of an earlier attempt at the run.</summary>
    public void Add(string run, SessionHub hub)
    {
        hub.Refusals = queue.Refusals;
        Change(now => now with { Lanes = [.. now.Lanes.Where(lane => lane.Run != run), new Lane(run, hub, Since: null)] });
    }

    /// <summary>Sets whether a session hub has a run that sites can take part in. Only such runs are offered to nodes.</summary>
    public void SetNeedsSites(SessionHub hub, bool needsSites) => Change(now =>
    {
        int? Since(int? before) => needsSites ? before ?? now.Version : null;
        return hub == queue ? now with { QueueSince = Since(now.QueueSince) }
            : now with { Lanes = [.. now.Lanes.Select(lane => lane.Hub == hub ? lane with { Since = Since(lane.Since) } : lane)] };
    });

    /// <summary>Sets the runs that are offered to nodes but hold no place; see <see cref="ConcurrentRunList.Waiting"/>.</summary>
    public void SetWaiting(string[] runs)
    {
        if (!runs.SequenceEqual(_now.Waiting))
        {
            Change(now => now with { Waiting = runs });
        }
    }

    /// <summary>Wakes the nodes that wait to connect again, by giving the list a new version.</summary>
    public void Announce() => Change(now => now);

    public void Remove(SessionHub hub) => Change(now => now with { Lanes = [.. now.Lanes.Where(lane => lane.Hub != hub)] });

    /// <summary>
    /// Ends all sessions with the given refusal and removes the concurrent runs. Called when this seed node is no longer the
    /// leader.
    /// </summary>
    public void StepDown(Refusal refusal)
    {
        Snapshot before = Change(now => now with { Lanes = [], QueueSince = 0, NotLeading = refusal });
        queue.StepDown(refusal);
        Array.ForEach(before.Lanes, lane => lane.Hub.StepDown(refusal));
    }

    /// <inheritdoc cref="SessionHub.Part"/>
    public void Part(Refusal refusal)
    {
        Change(now => now with { NotLeading = refusal });
        foreach (SessionHub hub in Hubs)
        {
            hub.Part(refusal);
        }
    }

    /// <summary>Returns the session hub of the run that a request names, or a refusal if the run has no hub.</summary>
    /// <param name="run">See <see cref="RunOf"/>.</param>
    public (SessionHub? Hub, Refusal? Refusal) Find(string? run, ClientId node)
    {
        Snapshot now = _now;
        if (string.IsNullOrEmpty(run))
        {
            return (run is null ? OnlyLaneOf(node, now) : queue, null);
        }

        foreach (Lane lane in now.Lanes)
        {
            if (lane.Run == run)
            {
                return (lane.Hub, null);
            }
        }

        string shown = ShownText.OneLine(run, 200, '?');
        return (null, now.NotLeading ?? (HasEnded(run)
            ? new Refusal(Reasons.RunEnded, $"run {shown} has ended and accepts no more updates.", Retryable: false)
            : new Refusal(Reasons.UnknownRun, $"no concurrent run is named {shown}; {WirePaths.ConcurrentRuns} lists the "
                + "concurrent runs.",
                Retryable: false)));
    }

    /// <summary>
    /// Waits briefly while there is no leader. The next leader is usually ready sooner than a refused node would reconnect.
    /// </summary>
    public async Task WaitForLeaderAsync(TimeSpan patience, CancellationToken cancellation) =>
        await WaitAsync(now => now.NotLeading?.Reason == Reasons.NoLeader, patience, cancellation);

    /// <summary>
    /// Returns the concurrent runs that need sites, oldest first. Waits briefly for a version other than
    /// <paramref name="after"/>.
    /// </summary>
    public async Task<(ConcurrentRunList? List, Refusal? Refusal)> ListAsync(int after, CancellationToken cancellation)
    {
        await WaitForLeaderAsync(queue.UndecidedMax, cancellation);
        Snapshot found = await WaitAsync(now => now.NotLeading is null && now.Version == after, ListWaitMax, cancellation);
        return found.NotLeading is { } refusal ? (null, refusal)
            : (new ConcurrentRunList(found.Version, found.Listed)
            {
                Waiting = found.Waiting is [] ? null : found.Waiting, ProjectsVersion = found.ProjectsVersion,
                MachinesVersion = _machinesVersion,
            }, null);
    }

    /// <summary>
    /// Chooses the session hub for a node that names no run: the hub of the node's current session, or else that of the run that
    /// has needed sites the longest, preferring runs that have a place. Nodes that have reached their limit on concurrent runs
    /// choose in the same order, so two runs cannot deadlock by each holding nodes that the other needs.
    /// </summary>
    private SessionHub OnlyLaneOf(ClientId node, Snapshot now) => now.Lanes.Length == 0 || queue.IsOnlyLaneOf(node) ? queue
        : (Array.Find(now.Lanes, lane => lane.Hub.IsOnlyLaneOf(node))
            ?? now.Lanes.Prepend(new Lane("", queue, now.QueueSince)).Where(lane => lane.NeedsSites)
                .MinBy(lane => (now.Waiting.Contains(lane.Run), lane.Since)))?.Hub ?? queue;

    private async Task<Snapshot> WaitAsync(Func<Snapshot, bool> mustWait, TimeSpan patience, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        Snapshot now = _now;
        for (TimeSpan left = patience; mustWait(now) && left > TimeSpan.Zero; left = patience - time.GetElapsedTime(began))
        {
            await now.Replaced.Task.WaitAsync(left, time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellation.ThrowIfCancellationRequested();
            now = _now;
        }

        return now;
    }

    /// <returns>The snapshot before the change.</returns>
    private Snapshot Change(Func<Snapshot, Snapshot> change)
    {
        lock (_gate)
        {
            Snapshot before = _now;
            _now = change(before) with { Version = before.Version + 1,
                Replaced = new(TaskCreationOptions.RunContinuationsAsynchronously) };
            before.Replaced.SetResult();
            return before;
        }
    }

    /// <param name="Since">The version of the run list at which the run started to need sites; null if it needs none.</param>
    private sealed record Lane(string Run, SessionHub Hub, int? Since)
    {
        public bool NeedsSites => Since is not null;
    }

    private sealed record Snapshot(int Version, Lane[] Lanes, int? QueueSince, Refusal? NotLeading)
    {
        public string[] Listed => [.. Lanes.Where(lane => lane.NeedsSites).Select(lane => lane.Run)];

        public string[] Waiting { get; init; } = [];

        public int? ProjectsVersion { get; init; }

        public TaskCompletionSource Replaced { get; init; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
