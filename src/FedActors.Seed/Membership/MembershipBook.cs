namespace FedActors.Seed.Membership;

/// <summary>
/// Concludes which nodes have arrived, departed or returned, whether or not there is a run. A run logs the changes of its own
/// members, so the book leaves those out. It is pure: every review brings the time and the facts. Not thread-safe.
/// </summary>
internal sealed class MembershipBook
{
    /// <summary>The time that an active run gets to report a change first.</summary>
    public static readonly TimeSpan RunPrecedence = TimeSpan.FromSeconds(10);

    // A node that is stopping can still begin a request.
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(3);

    // The time and the facts of a review are not read at the same moment.
    private static readonly TimeSpan ReadingsApart = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ClientId, Known> _known = [];

    /// <summary>The number of nodes that were last reported as present.</summary>
    public int Count { get; private set; }

    /// <param name="inRuns">The last that any run has reported of each site.</param>
    /// <param name="runReadyAt">When the active runs were last preparing to take in nodes; null if no run is active.</param>
    public List<MembershipChange> Review(
        Instant now, IEnumerable<SeenNode> nodes, IReadOnlyDictionary<ClientId, RunMembership> inRuns, Instant? runReadyAt)
    {
        List<MembershipChange> changes = [];
        foreach (SeenNode node in nodes.OrderBy(node => node.FirstSeen))
        {
            _known.TryAdd(node.Site.Client, new Known());
            Known known = _known[node.Site.Client];
            RunMembership? inRun = inRuns.GetValueOrDefault(node.Site.Client);
            if (inRun is not null && !(inRun.ChangedAt <= known.ChangedAt))
            {
                Note(known, inRun.IsMember, inRun.ChangedAt);
                known.OldRequestsEnd = inRun.ChangedAt + StopMax;
            }

            if (!known.IsPresent)
            {
                ReviewAbsent(now, node, known, runReadyAt, changes);
            }

            if (known.IsPresent)
            {
                ReviewPresent(now, node, known, inRun, changes);
            }
        }

        return changes;
    }

    private void ReviewAbsent(Instant now, SeenNode node, Known known, Instant? runReadyAt, List<MembershipChange> changes)
    {
        // The connection of a frozen node outlasts its membership in a run, so only a new request shows a return.
        if (now + -node.SinceLastRequest <= known.OldRequestsEnd)
        {
            return;
        }

        known.NoticedAt ??= now;
        bool mayJoin = runReadyAt is { } ready && (now - known.NoticedAt < RunPrecedence || now - ready < RunPrecedence);
        if (mayJoin && node.Departure is null)
        {
            return;
        }

        bool isReturn = known.ChangedAt is not null;
        Note(known, isPresent: true, now);
        changes.Add(new MembershipChange(node.Site.Name, Count) { IsReturn = isReturn });
    }

    private void ReviewPresent(Instant now, SeenNode node, Known known, RunMembership? inRun, List<MembershipChange> changes)
    {
        if (node.Departure is not { } departure)
        {
            known.NoticedAt = null;
            return;
        }

        known.NoticedAt ??= now;
        if (inRun is { IsMember: true, HasRunEnded: false } && (inRun.IsSilent || now - known.NoticedAt < RunPrecedence))
        {
            return;
        }

        Note(known, isPresent: false, now);
        known.OldRequestsEnd = now + -ReadingsApart;
        changes.Add(new MembershipChange(node.Site.Name, Count) { Departure = departure });
    }

    private void Note(Known known, bool isPresent, Instant at)
    {
        Count += (isPresent ? 1 : 0) - (known.IsPresent ? 1 : 0);
        (known.IsPresent, known.ChangedAt, known.NoticedAt) = (isPresent, at, null);
    }

    private sealed class Known
    {
        public bool IsPresent { get; set; }

        /// <summary>When the last reported change happened; null if nothing has been reported.</summary>
        public Instant? ChangedAt { get; set; }

        /// <summary>A request that began before this belongs to the last presence; null if there has been none.</summary>
        public Instant? OldRequestsEnd { get; set; }

        /// <summary>When a change that has not been reported yet was noticed.</summary>
        public Instant? NoticedAt { get; set; }
    }
}

/// <summary>A node's arrival, return or departure.</summary>
/// <param name="Nodes">The number of nodes that are present after the change.</param>
internal sealed record MembershipChange(string Site, int Nodes)
{
    /// <summary>Null unless the node has departed.</summary>
    public Departure? Departure { get; init; }

    public bool IsReturn { get; init; }
}
