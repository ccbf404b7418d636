namespace FedActors.Seed.Operations;

/// <summary>
/// Lists every site that has ever joined the federation, with the site's state in a given run and the concurrent runs that the
/// site takes part in.
/// </summary>
internal sealed class MemberList(SeedState state, RunCatalog runs, ParticipationBooks participation, SitePresence presence)
{
    /// <param name="run">The run, or null for the queue's current run.</param>
    /// <param name="cluster">The members of the Akka.NET cluster.</param>
    /// <param name="sees">Whether another run may be named.</param>
    /// <returns>The sites, or null if the run does not exist.</returns>
    public IReadOnlyList<MemberRow>? Of(string? run, IEnumerable<ClusterRow> cluster, Func<string, bool> sees)
    {
        RunProgress current = state.Current;
        run ??= current.RunId;
        Lane[] lanes = [.. state.Runs.Where(led => !led.HasEnded || led.RunId == run).Prepend(current).Distinct()
            .Select(led => new Lane(led, (led.Sessions?.Sessions ?? []).ToDictionary(row => row.Client)))];
        Lane? asked = lanes.FirstOrDefault(lane => lane.Progress.RunId == run);
        if (asked is null && runs.Find(run) is null)
        {
            return null;
        }

        Dictionary<string, string> members = cluster.Where(member => member.Role == MemberName.CentreRole)
            .ToDictionary(member => member.Name, member => member.Status);
        Dictionary<ClientId, string> objections = (asked?.Progress.Sessions?.Objections ?? []).Where(each => each.RunId == run)
            .ToDictionary(each => each.Client, each => each.Reason);
        Dictionary<string, SeenNode> seen = presence.Nodes.ToDictionary(node => node.Site.Name);
        Dictionary<string, SeenNode> outdated = presence.Outdated.ToDictionary(node => node.Site.Name);

        // The store registers a site only with its first session.
        IEnumerable<RegisteredSite> sites = runs.Store.Sites.All()
            .UnionBy(seen.Values.Concat(outdated.Values)
                    .Select(node => new RegisteredSite(node.Site, default, node.FirstSeen, node.FirstSeen)),
                site => site.Site.Client)
            .OrderBy(site => site.Site.Client);
        SiteDecisions? decisions = asked?.Progress is { HasEnded: false } active ? active.Decisions : null;
        HashSet<string> declining = [.. decisions?.With(Acceptance.Declined) ?? []],
            undecided = [.. decisions?.With(Acceptance.Waiting) ?? []];
        bool isOpen = participation.IsOpen(run);
        return participation.Read(run, book => sites.Select(site =>
        {
            Participation? part = isOpen ? book.Of(site.Site.Client.Value) : null;
            string? status = members.GetValueOrDefault(site.Site.Name);
            string outside = site.Site.Name switch
            {
                var name when outdated.ContainsKey(name) => MemberStates.Outdated,
                var name when declining.Contains(name) => MemberStates.NotSelected("it has declined the run"),
                var name when undecided.Contains(name) => MemberStates.NotSelected("it has not approved the run yet"),
                var name => StateBetweenRuns(seen.GetValueOrDefault(name), status),
            };
            MemberRow row = Row(site, asked, lanes, part, outside, sees);
            return row with { Cluster = status, Objection = objections.GetValueOrDefault(site.Site.Client) };
        }).ToArray());
    }

    /// <summary>Lists the sites without their part in any run.</summary>
    public IReadOnlyList<MemberRow> WithoutRun(IEnumerable<ClusterRow> cluster) =>
    [
        .. Of(null, cluster, _ => false)!.Select(site => site with
        {
            State = MemberStates.IsMissing(site.State) || site.State == MemberStates.Reconnecting
                ? site.State : MemberStates.Connected,
            Examples = null, Task = null, Since = null, Asked = null, Counted = null,
        }),
    ];

    /// <summary>Returns what a new run would find of a site. Nodes ask only the leader for runs.</summary>
    private string StateBetweenRuns(SeenNode? node, string? clusterStatus)
    {
        if (!state.IsLeading || node is null)
        {
            return clusterStatus == "up" ? MemberStates.Connected : MemberStates.Away;
        }

        if (!node.IsConnected || clusterStatus == "away")
        {
            return state.MayBeReconnecting(node.Absence) ? MemberStates.Reconnecting : MemberStates.Away;
        }

        return node.AsksForRuns ? MemberStates.Connected : MemberStates.Silent;
    }

    private static MemberRow Row(
        RegisteredSite site, Lane? asked, Lane[] lanes, Participation? part, string betweenRuns, Func<string, bool> sees)
    {
        ClientId client = site.Site.Client;
        SessionRow? session = asked?.Sessions.GetValueOrDefault(client);
        SessionRow? anySession = session
            ?? lanes.Select(lane => lane.Sessions.GetValueOrDefault(client)).OfType<SessionRow>().FirstOrDefault();
        SessionHub? hub = (asked ?? lanes[0]).Progress.Sessions;
        Lane? holding = asked?.Progress.HasEnded != false ? null
            : lanes.FirstOrDefault(lane => lane.Progress.Sessions?.IsOnlyLaneOf(client) == true);
        string doing = asked?.StateOf(client) ?? (holding?.Progress.RunId is { } other
            ? MemberStates.Busy(sees(other) ? $"run {other}" : "another run")
            : anySession is not null ? MemberStates.Connected : betweenRuns);
        long? examples = ChooseExamples(session?.Examples, part?.Examples);
        (long refused, string? reason) = hub?.RefusedOf(client) ?? default;
        MemberRun[] concurrent =
        [
            .. lanes.Where(lane => lane.Progress.Record?.Address == RunAddress.Named && lane.Sessions.ContainsKey(client))
                .Select(lane => new MemberRun(lane.Progress.RunId, lane.StateOf(client)!)),
        ];
        return new MemberRow(
            client.Value, site.Site.Name, site.Incarnation.Value, doing, examples, asked?.Progress.TaskOf(client)?.ToString(),
            anySession?.Software, site.FirstSeen, anySession?.ConnectedAt ?? hub?.LeftAt(client), part?.Asked, part?.Counted,
            Cluster: null, refused > 0 ? refused : null, reason, anySession?.Centres ?? hub?.CentresOf(client))
        {
            SilentSince = doing == MemberStates.Silent ? session?.HeardAt : null,
            ConcurrentRuns = concurrent.Length > 0 ? concurrent : null,
        };
    }

    /// <summary>The session of a sum of scores states a weight of 1, which must not replace the rows that have trained.</summary>
    private static long? ChooseExamples(long? told, long? counted) => (told, counted) switch
    {
        (null or 1 or UpdateNote.ExamplesOpen, > 0) => counted,
        (UpdateNote.ExamplesOpen, _) => null,
        _ => told,
    };

    /// <summary>An active run with a snapshot of its sessions.</summary>
    private sealed record Lane(RunProgress Progress, Dictionary<ClientId, SessionRow> Sessions)
    {
        /// <summary>Returns the site's session state, or null if the site has no session in this run.</summary>
        public string? StateOf(ClientId client) =>
            Sessions.TryGetValue(client, out SessionRow? session) ? Progress.StateOf(client, session.Incarnation) : null;
    }
}
