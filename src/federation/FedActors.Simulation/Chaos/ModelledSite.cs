using FedActors.Core.Projects;

namespace FedActors.Simulation.Chaos;

/// <summary>A node around a real <see cref="SiteLifecycle"/>. It polls only when the answer could change something.</summary>
internal sealed class ModelledSite(LifecycleCluster cluster, int index, int places)
{
    private const double SilenceSeconds = 3;

    // The followed addresses, each with its latest review.
    private readonly SortedDictionary<string, Review?> _followed = new(StringComparer.Ordinal);
    private readonly List<ProjectDecision> _decisions = [];
    private readonly CodeApprovals<LifecycleFault> _code = new();
    private SiteLifecycle _machine = new(places);
    private ModelledLeader? _leader;
    private int _outages;
    private bool _isWaking, _isRetrying;
    private Instant? _timerDue;

    public int Index => index;

    public string Name { get; } = LifecycleWorld.SiteName(index);

    public bool IsRevoked { get; private set; }

    public bool IsOnline => _outages == 0;

    public void FindLeader() => cluster.Within(2, () =>
    {
        _leader = cluster.Leader;
        Wake();
    });

    public void Wake()
    {
        if (!_isWaking && IsOnline)
        {
            _isWaking = true;
            cluster.Within(0.3, Poll);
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
            _machine = new SiteLifecycle(places);
            _followed.Clear();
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

    /// <summary>A person at the site approves or rejects the run, or fixes what kept the site from taking part.</summary>
    public void Decide(ModelledRun run, Acceptance decision, DeclineCause? cause)
    {
        run.OwnStances[index] = new SiteVerdict(Name, decision, cause);
        Reconsider(run);
    }

    public void Decide(Project version, bool approves)
    {
        _decisions.Add(new ProjectDecision($"{version.Digest()}", version, approves));
        Reconsider();
    }

    public void DecideOnCode(LifecycleFault decision)
    {
        if (decision.Kind == LifecycleFaultKind.CodeTrust)
        {
            _code.Trust(PlannedVersion.Name, [.. CodeWorlds.People.Where((_, i) => (decision.Size & (1 << i)) != 0)], decision);
        }
        else
        {
            _code.Decide($"{decision.Size}", decision.Kind == LifecycleFaultKind.CodeApproval, decision);
        }

        Reconsider();
    }

    public void Reconsider() => Array.ForEach(cluster.Runs, Reconsider);

    /// <summary>Returns whether a finished answer leaves the site. The leader may not have heard of a withdrawal yet.</summary>
    public bool Answer(ModelledRun run)
    {
        bool isAnswered = ApprovalOf(run) == ApprovalState.Approved;
        if (run.Planned.Version is { } version)
        {
            cluster.Approvals.OnTask(index, run.Name, version, isAnswered);
        }

        if (isAnswered && run.Planned.Code is { } code)
        {
            isAnswered = Admits(code);
            cluster.Approvals.OnCodeTask(index, run.Name, code, isAnswered);
        }

        if (!isAnswered)
        {
            cluster.Count("AnswerWithheld");
        }

        return isAnswered;
    }

    private bool Admits(PlannedCode code) => _code.Admitting(
        $"{code.Digest}", code.Signer is { } person ? new(PlannedVersion.Name, CodeWorlds.People[person]) : null) is not null;

    private ApprovalState ApprovalOf(ModelledRun run) => run.Planned.Version is not { } version ? ApprovalState.Approved
        : new ProjectApprovals(_decisions).StateOf(cluster.World.Versions[version].Project, PlannedVersion.DateAt(cluster.Now));

    private void Reconsider(ModelledRun run)
    {
        SiteVerdict stance = ApprovalOf(run) switch
        {
            ApprovalState.Approved when run.Planned.Code is { } code && !Admits(code) => _code.LatestOn($"{code.Digest}") is null
                ? new(Name, Acceptance.Waiting) : new(Name, Acceptance.Declined, DeclineCause.Rejected),
            ApprovalState.Approved => run.OwnStances[index],
            ApprovalState.Undecided => new(Name, Acceptance.Waiting),
            _ => new(Name, Acceptance.Declined, DeclineCause.Rejected),
        };
        if (run.Stances[index] != stance && run.Stances[index].Cause != DeclineCause.NotListed)
        {
            run.Stances[index] = stance;
            foreach (string address in _followed.Keys.Where(address => _followed[address]?.Run == run).ToArray())
            {
                Take(new SiteInput.Decided(address, Acceptance.Considering));
            }

            Wake();
        }
    }

    private void Poll()
    {
        _isWaking = false;
        if (!IsOnline || _leader is not { IsAlive: true } leader)
        {
            return;
        }

        if (leader.Connected.Add(Name))
        {
            leader.Poll();
        }

        Take(new SiteInput.Listed(
            [.. leader.Lanes.Select(lane => lane.Address).Where(address => address.Length > 0)],
            [.. leader.Lanes.Where(lane => lane.Steer?.HoldsPlace != true).Select(lane => lane.Address)]));
        foreach (string address in _followed.Keys.ToArray())
        {
            Poll(address, leader.Lanes.Find(lane => lane.Address == address));
        }

        if (!_isRetrying && _followed.Values.Any(review => review?.Verdict.Cause == DeclineCause.Busy))
        {
            _isRetrying = true;
            cluster.After(1, () =>
            {
                _isRetrying = false;
                Wake();
            });
        }
    }

    private void Poll(string address, ModelledLane? lane)
    {
        if (lane is not null)
        {
            Take(new SiteInput.Offered(address, lane.Run.Name, lane.Description), lane.Run);
            lane.Hear(index, _followed[address]!.Verdict);
            if (lane.Step is not null && _machine.StageAt(address) == SiteStage.Accepted)
            {
                Take(new SiteInput.Joined(address));
            }
        }
        else if (address.Length > 0)
        {
            _followed.Remove(address);
            Take(new SiteInput.Left(address, HasFailed: false));
        }
        else if (_followed[address] is not null)
        {
            _followed[address] = null;
            Take(new SiteInput.RunEnded(address));
        }
    }

    private void Take(SiteInput input, ModelledRun? offered = null)
    {
        List<SiteEffect> effects = [];
        _machine.Take(cluster.Now, input, effects);
        foreach (SiteEffect effect in effects)
        {
            switch (effect)
            {
                case SiteEffect.Follow follow:
                    _followed[follow.Address] = null;
                    Wake();
                    break;
                case SiteEffect.Review review: Begin(review, offered!); break;
                case SiteEffect.Yield yielded:
                    _followed[yielded.Address] = _followed[yielded.Address]! with { Verdict = Busy() };
                    Wake();
                    break;
                case SiteEffect.StartTimer timer when cluster.Now + timer.Due != _timerDue:
                    _timerDue = cluster.Now + timer.Due;
                    cluster.After(timer.Due, () => Take(new SiteInput.TimerFired()));
                    break;
            }
        }
    }

    private void Begin(SiteEffect.Review order, ModelledRun run)
    {
        // A site keeps reporting its objection while it checks whether the cause has passed.
        SiteVerdict? earlier =
            _followed[order.Address] is { Verdict.Objects: true } last && last.Run == run ? last.Verdict : null;
        SiteVerdict verdict = order.HasPlace || run.Stances[index].Objects ? run.Stances[index] : Busy();
        bool hangs = verdict.Decision == Acceptance.Considering;
        var review = new Review(run, hangs ? verdict : earlier ?? new SiteVerdict(Name, Acceptance.Considering));
        _followed[order.Address] = review;
        cluster.Within(0.3, () =>
        {
            if (!hangs && ReferenceEquals(_followed.GetValueOrDefault(order.Address), review)
                && _machine.StageAt(order.Address) == SiteStage.UnderReview)
            {
                _followed[order.Address] = review with { Verdict = verdict };
                Take(new SiteInput.Decided(order.Address, verdict.Decision, verdict.Cause));
                Wake();
            }
        });
    }

    private SiteVerdict Busy() => new(Name, Acceptance.Declined, DeclineCause.Busy);

    private sealed record Review(ModelledRun Run, SiteVerdict Verdict);
}
