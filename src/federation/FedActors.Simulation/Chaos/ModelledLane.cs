namespace FedActors.Simulation.Chaos;

/// <summary>A run that a leader has offered. Its steps need sites and take time as real ones do, but compute nothing.</summary>
internal sealed class ModelledLane(LifecycleCluster cluster, ModelledLeader leader, ModelledRun run)
{
    private const double RoundSecondsMax = 2;

    private readonly SiteVerdict?[] _verdicts = new SiteVerdict?[cluster.Sites.Length];
    private readonly bool[] _hasDescribed = new bool[cluster.Sites.Length];
    private string[]? _reported;
    private bool _isBusy;
    private int _work;

    public ModelledRun Run => run;

    public string Address { get; } = run.Record.Address == RunAddress.Default ? "" : run.Name;

    /// <summary>The digest of the run's description, which changes when the sites have agreed on the columns.</summary>
    public Sha256Digest? Description => run.StepsDone.Contains(RunStep.Describe) ? default(Sha256Digest) : null;

    public RunStep? Step
    {
        get;
        private set
        {
            field = value;
            leader.Announcer.Announce(Address);
        }
    }

    public LifecycleEffect.Steer? Steer { get; private set; }

    public bool IsInterrupted { get; private set; }

    private bool IsInRounds => Step is RunStep.Train or RunStep.Compute;

    public SiteVerdict? VerdictOf(SiteLink site) => _verdicts[site.Index];

    public bool HasDescription(SiteLink site) => _hasDescribed[site.Index];

    public void Hear(SiteLink site, SiteMessage message)
    {
        switch (message)
        {
            case SiteMessage.Ask { Known: < 0 }: _hasDescribed[site.Index] = false; break;
            case SiteMessage.Description:
                _hasDescribed[site.Index] = true;
                Hear(site.Index, new SiteVerdict(site.Name, Acceptance.Accepted));
                break;
            case SiteMessage.Decision decision when decision.Run == run: Hear(site.Index, decision.Verdict); break;
            case SiteMessage.Decision: Hear(site.Index, new SiteVerdict(site.Name, Acceptance.Considering)); break;
        }
    }

    public void Hear(int site, SiteVerdict verdict)
    {
        // A site that is reading its data again keeps its earlier refusal.
        if (verdict.Decision == Acceptance.Considering && _verdicts[site]?.Decision == Acceptance.Declined)
        {
            return;
        }

        _hasDescribed[site] &= !verdict.Objects;
        if (_verdicts[site] != verdict)
        {
            leader.Post(new LifecycleInput.SiteDecided(run.Name, _verdicts[site] = verdict));
            Advance();
        }
    }

    public void Apply(LifecycleEffect.Steer steer)
    {
        Steer = steer;
        Advance();
    }

    public void Begin(RunStep step)
    {
        Invariant.Require(Step is null && (step == RunStep.Score) == (run.Record.End is not null));
        Invariant.Require(step == RunStep.Score ? Steer?.Wish != RunWish.Stop
            : run.Plan.Steps.TakeWhile(earlier => earlier != step).All(run.StepsDone.Contains));
        (Step, _reported, IsInterrupted) = (step, null, false);
        Advance();
    }

    public void Interrupt()
    {
        IsInterrupted = true;
        if (Step is not null)
        {
            Work(0.3, () => End(null));
        }
    }

    /// <summary>Ends the step, begins its next round, or reports that it lacks sites.</summary>
    public void Advance()
    {
        if (Step is not { } step || _isBusy)
        {
            return;
        }

        if (IsInRounds ? run.Committed >= run.Rounds : run.StepsDone.Contains(step))
        {
            End(IsInRounds ? RunEndReason.RoundsDone : null);
        }
        else if (step == RunStep.Score)
        {
            Work(RoundSecondsMax, () => Commit([]));
        }
        else if (Steer!.Wish == RunWish.Stop)
        {
            End(RunEndReason.Stopped);
        }
        else if (Steer.Wish == RunWish.Run || !(IsInRounds || step == RunStep.Validate))
        {
            Gather();
        }
    }

    private void Gather()
    {
        string[] ready = [.. cluster.Sites.Where(IsReady).Select(site => site.Name)];
        string[] awaited = !run.AwaitsAll ? []
            : [.. cluster.Sites.Where(site => !site.IsRevoked && VerdictOf(site)?.IsFinal != true).Select(site => site.Name)];
        if (ready.Length >= Math.Max(run.Quorum, Steer!.Expected) && run.Required.Concat(awaited).All(ready.Contains))
        {
            (_reported, run.HasBegunRounds) = (null, run.HasBegunRounds || IsInRounds);
            leader.Post(new LifecycleInput.Progressed(run.Name));
            Work(RoundSecondsMax, () => Commit(ready));
        }
        else if (_reported?.SequenceEqual(ready) != true)
        {
            string[] all = run.AwaitsAll ? [.. cluster.Sites.Select(site => site.Name)] : [];
            var need = new SiteNeed(_reported = ready) { Required = run.Required, Awaited = all };
            leader.Post(new LifecycleInput.Stalled(run.Name, need));
        }
    }

    private bool IsReady(SiteLink site) => site.IsOnline && VerdictOf(site)?.Decision == Acceptance.Accepted
        && site.Node.FindPart(Address)?.Step.HasJoined(this) == true
        && !run.Record.Excluded.Contains(site.Name) && (run.Required.Count == 0 || run.Required.Contains(site.Name));

    private void Commit(string[] asked)
    {
        int answered = cluster.Sites.Count(site => IsReady(site) && asked.Contains(site.Name) && site.Steward.Answer(run));
        if (run.CrashesLeft > 0)
        {
            (Step, run.CrashesLeft) = (null, run.CrashesLeft - 1);
            leader.Post(new LifecycleInput.StepCrashed(run.Name, "a simulated crash", run.Committed));
        }
        else if (run.FailsNext)
        {
            run.FailsNext = false;
            End(RunEndReason.Failed);
        }
        else if (answered == asked.Length || (answered >= run.Quorum && run.Required.Count == 0))
        {
            run.Committed += IsInRounds ? 1 : 0;
            leader.Post(new LifecycleInput.RoundCommitted(run.Name));
            run.Required = Step == RunStep.FixCohort ? asked : run.Required;
            run.StepsDone.Add(Step!.Value);
            if (Step == RunStep.Describe)
            {
                Array.Clear(_verdicts);
                Array.Clear(_hasDescribed);
                leader.Announcer.Announce(Address);
                leader.Post(new LifecycleInput.Redescribed(run.Name));
                cluster.WakeSites();
            }
        }

        Advance();
    }

    private void End(RunEndReason? reason)
    {
        Step = null;
        leader.Post(new LifecycleInput.StepEnded(run.Name, reason is { } why ? LifecycleState.Ended.Of(why, "simulated") : null));
    }

    /// <summary>Replaces the work in progress.</summary>
    private void Work(double secondsMax, Action done)
    {
        int work = ++_work;
        _isBusy = true;
        cluster.Within(secondsMax, () =>
        {
            if (leader.IsAlive && work == _work)
            {
                _isBusy = false;
                done();
            }
        });
    }
}
