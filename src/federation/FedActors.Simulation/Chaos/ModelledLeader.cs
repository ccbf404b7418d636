namespace FedActors.Simulation.Chaos;

/// <summary>One term of a leader. It feeds a real <see cref="RunScheduler"/> and can fail before any of its effects.</summary>
internal sealed class ModelledLeader(LifecycleCluster cluster)
{
    // Inputs keep their order but take time, so that they can cross the effects that are meant for their sender.
    private const double MailboxSeconds = 0.02;

    private readonly RunScheduler _scheduler = new(cluster.World.Places);
    private readonly List<LifecycleEffect> _effects = [];
    private readonly Dictionary<ModelledRun, (RunWish, int)> _loaded = [];
    private SiteRoster _roster = SiteRoster.Empty;
    private Instant? _timerDue;

    /// <summary>The runs that are offered to the sites, in the order of submission.</summary>
    public List<ModelledLane> Lanes { get; } = [];

    public ModelledAnnouncer Announcer => field ??= new ModelledAnnouncer(cluster, this);

    public HashSet<string> Connected { get; } = [];

    /// <summary>The archived runs that the scheduler has not been told about yet. They may still hold places.</summary>
    public List<string> Closing { get; } = [];

    public bool IsAlive => cluster.Leader == this;

    public void Post(LifecycleInput input) => cluster.After(MailboxSeconds, () => Take(input));

    /// <summary>Reports the changes in the roster and the store to the scheduler.</summary>
    public void Poll()
    {
        var roster = new SiteRoster(cluster.Sites.Select(site => site.Name).ToHashSet(), Connected.ToHashSet(),
            cluster.Sites.Where(site => site.IsRevoked).Select(site => site.Name).ToHashSet());
        if (!roster.IsSameAs(_roster))
        {
            Post(new LifecycleInput.RosterChanged(_roster = roster));
        }

        List<SubmittedRun> found = [];
        foreach (ModelledRun run in cluster.Runs.Where(run => run is { Order: > 0, IsArchived: false }))
        {
            if (!_loaded.TryGetValue(run, out (RunWish, int) known))
            {
                RunPlan plan = run.Plan with { SitesMin = run.Quorum, HasRounds = run.Committed > 0 };
                found.Add(new SubmittedRun(run.Order, run.Record, plan, run.Wish));
            }
            else if (known != (run.Wish, run.Quorum))
            {
                Post(new LifecycleInput.CommandGiven(run.Name, run.Wish, run.Quorum));
            }

            _loaded[run] = (run.Wish, run.Quorum);
        }

        if (found.Count > 0)
        {
            Post(new LifecycleInput.Submitted(found));
        }

        Lanes.ForEach(lane => lane.Advance());
    }

    public ModelledLane? LaneOf(string run) => Lanes.Find(lane => lane.Run.Name == run);

    public ModelledLane? LaneAt(string address) => Lanes.Find(lane => lane.Address == address);

    private void Take(LifecycleInput input)
    {
        if (!IsAlive)
        {
            return;
        }

        cluster.Narrate?.Invoke(input is LifecycleInput.RosterChanged changed
            ? $"connected: {string.Join(' ', changed.Roster.Connected)}"
            : $"{input.GetType().Name} {(input as LifecycleInput.OfRun)?.Run} {(input as LifecycleInput.SiteDecided)?.Verdict}");
        cluster.Polls.NoteChange();
        cluster.Checker.Before(input);
        _effects.Clear();
        _scheduler.Take(cluster.Now, input, _effects);
        foreach (LifecycleEffect effect in _effects.TakeWhile(cluster.Survives))
        {
            Perform(effect);
        }

        if (IsAlive)
        {
            cluster.Checker.After(input, this);
        }
    }

    private void Perform(LifecycleEffect effect)
    {
        cluster.Narrate?.Invoke(effect switch
        {
            LifecycleEffect.Store store => $"  Store {LifecycleChecker.Text(store.Record)}",
            LifecycleEffect.Open or LifecycleEffect.Announce or LifecycleEffect.Close => $"  {effect.GetType().Name}",
            _ => $"  {effect}",
        });
        switch (effect)
        {
            case LifecycleEffect.Store { Record: var record }:
                cluster.Checker.OnStore(cluster.RunOf(record.Name), record, cause: null);
                cluster.RunOf(record.Name).Record = record;
                LaneOf(record.Name)?.Advance();
                cluster.WakeSites();
                break;
            case LifecycleEffect.Open open:
                Lanes.Add(new ModelledLane(cluster, this, cluster.RunOf(open.Record.Name)));
                Lanes.Sort((first, second) => first.Run.Order.CompareTo(second.Run.Order));
                Announcer.Announce(LaneOf(open.Record.Name)!.Address);
                cluster.WakeSites();
                break;
            case LifecycleEffect.Steer steer: LaneOf(steer.Run)!.Apply(steer); break;
            case LifecycleEffect.BeginStep begin: LaneOf(begin.Run)!.Begin(begin.Step); break;
            case LifecycleEffect.Interrupt interrupt: LaneOf(interrupt.Run)!.Interrupt(); break;
            case LifecycleEffect.Close close: Close(cluster.RunOf(close.Record.Name)); break;
            case LifecycleEffect.StartTimer timer when cluster.Now + timer.Due != _timerDue:
                _timerDue = cluster.Now + timer.Due;
                cluster.After(timer.Due, OnTimer);
                break;
        }
    }

    private void OnTimer()
    {
        if (_timerDue == cluster.Now)
        {
            Take(new LifecycleInput.TimerFired());
        }
    }

    private void Close(ModelledRun run)
    {
        Invariant.Require(run.Record.End is not null && LaneOf(run.Name)?.Step is null);
        if (LaneOf(run.Name) is { } lane)
        {
            Lanes.Remove(lane);
            Announcer.Announce(lane.Address);
        }

        _loaded.Remove(run);
        Closing.Add(run.Name);
        run.IsArchived = true;
        cluster.WakeSites();
        cluster.Within(0.5, () =>
        {
            Closing.Remove(run.Name);
            Take(new LifecycleInput.Closed(run.Name));
        });
    }
}
