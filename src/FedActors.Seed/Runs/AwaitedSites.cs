namespace FedActors.Seed.Runs;

/// <summary>
/// The sites from which an ended run expects scores: those in a session, and those of its last round that are between two
/// sessions or have yet to find a new leader.
/// </summary>
internal sealed class AwaitedSites
{
    /// <summary>How long the sites may take to find a new leader.</summary>
    public static readonly TimeSpan ReturnMax = TimeSpan.FromSeconds(10);

    private readonly StepContext _run;
    private readonly long _openedAt;

    // A new leader's sessions do not know the name of a site that has not returned.
    private readonly Dictionary<ClientId, string> _names;

    /// <param name="openedAt">When this leader offered the run to the sites.</param>
    public AwaitedSites(StepContext run, RoundRecord last, long openedAt)
    {
        (_run, _openedAt) = (run, openedAt);
        _names = run.Store.Sites.All().ToDictionary(each => each.Site.Client, each => each.Site.Name);
        FollowsFailover = last.Epoch != run.Lease.Epoch;
        LastRound = last.ClosedAt - last.StartedAt;
        IEnumerable<ClientId> trained = last.Accepted.Select(update => update.Client)
            .Where(site => !run.Record.Excluded.Contains(NameOf(site)));
        All = [.. run.Sites.InSession.Union(KeepReachable(trained))];
    }

    public IReadOnlyList<ClientId> All { get; }

    /// <summary>Whether an earlier leader committed the last round.</summary>
    public bool FollowsFailover { get; }

    /// <summary>The last round's duration, which bounds the time to download the model.</summary>
    public TimeSpan LastRound { get; }

    public string NameOf(ClientId site) => _names.GetValueOrDefault(site) ?? _run.Sites.NameOf(site);

    /// <summary>Returns those of the sites whose answers can still arrive.</summary>
    public IEnumerable<ClientId> KeepReachable(IEnumerable<ClientId> sites)
    {
        if (FollowsFailover && _run.Time.GetElapsedTime(_openedAt) < ReturnMax)
        {
            return sites;
        }

        IEnumerable<ClientId> present =
            _run.Sites.Directory.Presence.Nodes.Where(node => node.IsPresent).Select(node => node.Site.Client);
        return sites.Intersect(present).Where(site => !_run.Progress.IsSilent(site));
    }
}
