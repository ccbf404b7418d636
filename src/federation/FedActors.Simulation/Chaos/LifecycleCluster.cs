namespace FedActors.Simulation.Chaos;

/// <summary>
/// Simulates a <see cref="LifecycleWorld"/>. The scheduler, the sites' life cycles, their parts in the runs and their rules for
/// approvals are the real ones. The network, the store, the people and the work of the steps are modelled.
/// </summary>
internal sealed class LifecycleCluster
{
    // All faults that heal have done so after 90 seconds. The rest is enough for every run to finish in turn.
    private const long HealedMicroseconds = 90_000_000, LimitMicroseconds = 1_200_000_000;

    private readonly EventLoop _loop;
    private readonly Dictionary<string, long> _counts = [];
    private readonly SeededRandom _random;
    private long _submissions;
    private int? _effectsLeft;
    private int _version;

    private LifecycleCluster(LifecycleWorld world, Action<string>? narrate)
    {
        (World, _loop) = (world, new EventLoop(world.Seed, shuffleTies: false));
        _random = new SeededRandom(world.Seed, 0, 0, RandomPurpose.Schedule);
        Narrate = narrate is null ? null : text => narrate($"{Now}: {text}");
        Polls = new PollTimers(this);
        Runs = [.. world.Runs.Select(run => new ModelledRun(run))];
        Sites = [.. world.SitePlaces.Select((places, site) => new SiteLink(this, site, places))];
        (Checker, Approvals) = (new LifecycleChecker(this), new ApprovalChecker(this));
    }

    public LifecycleWorld World { get; }

    public ModelledRun[] Runs { get; }

    public SiteLink[] Sites { get; }

    public ModelledLeader? Leader { get; private set; }

    public LifecycleChecker Checker { get; }

    public ApprovalChecker Approvals { get; }

    public PollTimers Polls { get; }

    public Action<string>? Narrate { get; }

    public Instant Now => new(_loop.Microseconds);

    public static ChaosVerdict Simulate(LifecycleWorld world, Action<string>? narrate = null) =>
        new LifecycleCluster(world, narrate).Simulate();

    public ModelledRun RunOf(string name) => Array.Find(Runs, run => run.Name == name)!;

    public void After(TimeSpan delay, Action action) => _loop.After(delay, action);

    public void After(double seconds, Action action) => After(TimeSpan.FromSeconds(seconds), action);

    /// <summary>Runs the action after a random delay of at most the given time.</summary>
    public void Within(double seconds, Action action) => After(seconds * _random.NextDouble(), action);

    /// <summary>Returns a version for an announcement that no leader has used.</summary>
    public int NextVersion() => ++_version;

    public void WakeSites() => Array.ForEach(Sites, site => site.Wake());

    /// <summary>Returns whether the leader lives to perform its next effect.</summary>
    public bool Survives(LifecycleEffect next)
    {
        if (_effectsLeft-- != 0 || _loop.Microseconds > HealedMicroseconds)
        {
            return true;
        }

        Count($"FailoverBefore{next.GetType().Name}");
        FailOver();
        return false;
    }

    private ChaosVerdict Simulate()
    {
        Elect();
        foreach (int seconds in World.Versions.SelectMany(version => (int[])[0, version.EndSeconds]).Distinct())
        {
            After(seconds, () => Array.ForEach(Sites, site => site.Steward.Reconsider()));
        }

        Array.ForEach(Runs, run => After(run.Planned.AtSeconds, () => Submit(run)));
        foreach (LifecycleFault fault in World.Faults)
        {
            After(fault.AtSeconds, () => Inject(fault, Runs[fault.Run], Sites[fault.Site]));
        }

        try
        {
            _loop.Run(LimitMicroseconds, () => Checker.Violation is not null);
            Array.ForEach(Runs, run => new WaitChecker(this, run).Check());
        }
        catch (InvariantBrokenException error)
        {
            Checker.Require("machine-invariant", false, $"{error.Message}");
        }

        return new ChaosVerdict(
            Checker.Violation, _loop.Trace, _loop.Events, Runs.Sum(run => run.Committed), _loop.Microseconds / 1e6, _counts);
    }

    private void Submit(ModelledRun run)
    {
        run.Order = ++_submissions;
        run.Record = run.Record with { Since = Now, SitesAtSubmission = Sites.Count(site => !site.IsRevoked) };
        Notify();
    }

    private void Inject(LifecycleFault fault, ModelledRun run, SiteLink site)
    {
        Narrate?.Invoke($"fault at {fault}");
        Count($"{fault.Kind}");
        switch (fault.Kind)
        {
            case LifecycleFaultKind.Failover when fault.Size > 12: FailOver(); break;
            case LifecycleFaultKind.Failover: _effectsLeft = fault.Size; break;
            case LifecycleFaultKind.SiteOutage: site.Disconnect(fault.Size, restarts: false); break;
            case LifecycleFaultKind.SiteRestart: site.Disconnect(fault.Size, restarts: true); break;
            case LifecycleFaultKind.SiteDeparture: site.Disconnect(null, restarts: false); break;
            case LifecycleFaultKind.Revocation: site.Revoke(); break;
            case LifecycleFaultKind.Approval:
                Array.ForEach(Sites, each => each.Steward.Decide(run, Acceptance.Accepted, null));
                break;
            case LifecycleFaultKind.Rejection: site.Steward.Decide(run, Acceptance.Declined, DeclineCause.Rejected); break;
            case LifecycleFaultKind.ProjectApproval or LifecycleFaultKind.ProjectWithdrawal:
                bool approves = fault.Kind == LifecycleFaultKind.ProjectApproval;
                Approvals.OnDecision(fault.Site, fault.Size, approves);
                site.Steward.Decide(World.Versions[fault.Size].Project, approves);
                break;
            case LifecycleFaultKind.CodeApproval or LifecycleFaultKind.CodeWithdrawal or LifecycleFaultKind.CodeTrust:
                Approvals.OnCodeDecision(fault);
                site.Steward.DecideOnCode(fault);
                break;
            case LifecycleFaultKind.Pause when fault.Size < 4: Command(run, RunWish.Pause); break;
            case LifecycleFaultKind.Pause:
                Command(run, RunWish.Pause);
                After(fault.Size, () => Command(run, RunWish.Run));
                break;
            case LifecycleFaultKind.Resume when run.IsArchived: Reopen(run, ReopenCause.Resumed); break;
            case LifecycleFaultKind.Resume: Command(run, RunWish.Run); break;
            case LifecycleFaultKind.Stop: Command(run, RunWish.Stop); break;
            case LifecycleFaultKind.QuorumChange: run.Quorum = 1 + fault.Site; break;
            case LifecycleFaultKind.RaisedLimit when run.IsArchived: Reopen(run, ReopenCause.LimitRaised); break;
            case LifecycleFaultKind.StepCrash: run.CrashesLeft += 1 + (fault.Size / 3); break;
            case LifecycleFaultKind.StepFailure: run.FailsNext = true; break;
        }

        Notify();
    }

    private void Command(ModelledRun run, RunWish wish)
    {
        run.Wish = run.Wish == RunWish.Stop ? run.Wish : wish;
        Notify();
    }

    private void Reopen(ModelledRun run, ReopenCause cause)
    {
        if (run.Record.Reopen(cause, "operator", Now) is { } record)
        {
            bool isTaken = record.Address == RunAddress.Default
                && Runs.Any(other => other is { IsArchived: false, Record.Address: RunAddress.Default });
            Count("Reopening");
            Checker.OnStore(run, record, cause);
            (run.Record, run.IsArchived) = (isTaken ? record with { Address = RunAddress.Named } : record, false);
            (run.Wish, run.Rounds) = (RunWish.Run, run.Rounds + (cause == ReopenCause.LimitRaised ? 2 : 0));
        }
    }

    private void Notify() => Within(0.2, () => Leader?.Poll());

    private void FailOver()
    {
        if (Leader is not null)
        {
            Narrate?.Invoke("the leader fails");
            Leader.Lanes.FindAll(lane => lane.Step is not null).ForEach(lane => Count($"FailoverIn{lane.Step}"));
            Leader = null;
            Within(4, Elect);
        }
    }

    private void Elect()
    {
        Leader = new ModelledLeader(this);
        Leader.Poll();
        Array.ForEach(Sites, site => site.FindLeader());
    }

    public void Count(string fault) => _counts[fault] = _counts.GetValueOrDefault(fault) + 1;
}
