namespace FedActors.Simulation.Cluster;

/// <summary>Performs a scenario's cues when their round or time has come.</summary>
internal sealed class CueScript
{
    private static readonly TimeSpan LeaderRestart = TimeSpan.FromSeconds(30);

    private readonly SimulatedCluster _cluster;
    private readonly List<Cue> _waiting = [];
    private readonly HashSet<int> _away = [];
    private readonly Dictionary<int, double> _slowdowns = [];

    /// <exception cref="UsageException">The world has no lasting sites of its own.</exception>
    public CueScript(SimulatedCluster cluster)
    {
        _cluster = cluster;
        if (cluster.Options is { Cues: [_, ..] } and ({ Regions: > 0 } or { OnDemand: true }))
        {
            throw new UsageException(
                "sites and leaders cannot be scripted with cluster.regions or membership.on-demand. Remove that setting.");
        }
    }

    public bool IsAway(ClientId site) => _away.Contains(site.Value);

    public double SlowdownOf(ClientId site) => _slowdowns.GetValueOrDefault(site.Value, 1);

    /// <summary>Call it before the first site starts.</summary>
    public void Begin()
    {
        foreach (Cue cue in _cluster.Options.Cues.Where(cue => cue is not { Kind: CueKind.Join, IsAtStart: true }))
        {
            if (cue.Kind == CueKind.Join)
            {
                _away.Add(cue.Site);
            }

            if (cue.Round is null)
            {
                _cluster.Loop.After(cue.At, () => Perform(cue));
            }
            else
            {
                _waiting.Add(cue);
            }
        }
    }

    /// <param name="open">The leader's round after the event, or null.</param>
    public void Hear(RunEvent happened, RoundMachine? open)
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        if (happened is RunEvent.RoundStarted started)
        {
            Schedule(cue => cue.Round <= started.Plan.Round.Value);
        }
        else if (happened is RunEvent.SlotEnded ended && open is not { Phase: RoundPhase.Collecting })
        {
            // A site arrives while the previous round closes. Earlier, it would still get that round's task.
            Schedule(cue => cue.Kind is CueKind.Join or CueKind.Return && cue.Round <= ended.Key.Round.Value + 1);
        }
    }

    private void Schedule(Predicate<Cue> isDue)
    {
        List<Cue> due = _waiting.FindAll(isDue);
        _waiting.RemoveAll(isDue);
        if (due is not [])
        {
            _cluster.Loop.After(TimeSpan.Zero, () => due.ForEach(Perform));
        }
    }

    private void Perform(Cue cue)
    {
        var site = new ClientId(cue.Site);
        switch (cue.Kind)
        {
            case CueKind.Join or CueKind.Return:
                _away.Remove(cue.Site);
                _cluster.ConnectAtOnce(site);
                break;
            case CueKind.DropOut:
                _away.Add(cue.Site);
                _cluster.YoungestOf(site)?.Crash(silently: false);
                break;
            case CueKind.SlowDown:
                _slowdowns[cue.Site] = cue.Factor;
                break;
            case CueKind.KillLeader:
                FaultScript.Strike(_cluster, new Fault(cue.At, FaultKind.AggregatorCrash, Target: 0, LeaderRestart));
                break;
        }
    }
}
