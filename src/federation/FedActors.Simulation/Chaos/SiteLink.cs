namespace FedActors.Simulation.Chaos;

/// <summary>The network between a site and the leader, with the site's outages.</summary>
internal sealed class SiteLink(LifecycleCluster cluster, int index, int places)
{
    private const double SilenceSeconds = 3;

    private ModelledLeader? _leader;
    private int _outages;
    private bool _isWaking;

    public int Index => index;

    public string Name { get; } = LifecycleWorld.SiteName(index);

    public ModelledSteward Steward { get; } = new(cluster, index);

    /// <summary>The present process of the site's node.</summary>
    public SiteHost Node { get => field ??= new SiteHost(cluster, this, places); private set; }

    public bool IsRevoked { get; private set; }

    public bool IsOnline => _outages == 0;

    public void FindLeader() => cluster.Within(2, () =>
    {
        _leader = cluster.Leader;
        Wake();
    });

    /// <returns>Null if no leader responds.</returns>
    public ModelledLeader? Reach()
    {
        if (!IsOnline || _leader is not { IsAlive: true } leader)
        {
            return null;
        }

        if (leader.Connected.Add(Name))
        {
            leader.Poll();
        }

        return leader;
    }

    /// <summary>Answers the node's long poll for the list of runs.</summary>
    public void Wake()
    {
        cluster.Polls.NoteChange();
        if (!_isWaking && IsOnline)
        {
            _isWaking = true;
            cluster.Within(0.3, DeliverList);
        }
    }

    public void Revoke()
    {
        IsRevoked = true;
        Disconnect(null, restarts: false);
    }

    /// <param name="seconds">The length of the outage; null if the site never returns.</param>
    public void Disconnect(double? seconds, bool restarts)
    {
        _outages++;
        cluster.After(SilenceSeconds, () =>
        {
            if (!IsOnline && cluster.Leader is { } leader && leader.Connected.Remove(Name))
            {
                leader.Poll();
            }
        });
        if (restarts)
        {
            Node = new SiteHost(cluster, this, places);
        }

        if (seconds is { } length)
        {
            cluster.After(length, () =>
            {
                _outages--;
                cluster.Leader?.Poll();
                Wake();
            });
        }
    }

    private void DeliverList()
    {
        _isWaking = false;
        if (Reach() is not { } leader)
        {
            return;
        }

        Node.Take(new SiteInput.Listed(
            [.. leader.Lanes.Select(lane => lane.Address).Where(address => address.Length > 0)],
            [.. leader.Lanes.Where(lane => lane.Steer?.HoldsPlace != true).Select(lane => lane.Address)]));
        Node.RaiseChange();
    }
}
