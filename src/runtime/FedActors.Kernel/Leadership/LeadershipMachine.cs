namespace FedActors.Core.Leadership;

/// <summary>
/// The leader election state machine of one seed node. It claims and renews the lease, steps down before the lease expires,
/// follows another leader, and takes over if that leader fails. The machine is pure: the time, store replies and timer events
/// arrive as inputs. Safety comes from fencing in the store, so this machine affects only the failover time.
/// </summary>
internal sealed class LeadershipMachine
{
    private static readonly TimeSpan ExpiryMargin = TimeSpan.FromMilliseconds(1);

    private readonly SeedIncarnation _self;
    private readonly LeadershipOptions _options;
    private readonly SeededRandom _jitter;
    private readonly FalseDeaths _falselyGone = new();

    // The start time of the pending store request, if any. At all times, either a request is pending or the claim timer is set,
    // so the next request is always triggered by an answer, a failure or the timer.
    private Instant? _asked;
    private Epoch? _askedOver;
    private bool _onlyLooked;
    private Epoch? _over;
    private Epoch _seen;
    private Epoch _led;
    private Instant _ledSince;
    private LeaseView? _followed;
    private Instant? _overlongSince;
    private Instant? _waitUntil;
    private int _resignations;
    private int _failures;
    private Instant _failingSince;
    private bool _isUnconfirmed;

    /// <summary>Creates a machine that is idle until it receives <see cref="LeadershipInput.Start"/>.</summary>
    public LeadershipMachine(SeedIncarnation self, LeadershipOptions options)
    {
        _self = self;
        _options = options.Validated();
        _jitter = new SeededRandom(options.JitterSeed, 0, 0, RandomPurpose.Jitter);
    }

    public LeadershipState State { get; private set; }

    /// <summary>The highest epoch that this seed node has seen, or 0 if it has seen none.</summary>
    public Epoch Epoch => _seen;

    /// <summary>
    /// The time, on the local monotonic clock, at which this leader steps down unless it renews the lease; null if this seed
    /// node is not the leader.
    /// </summary>
    public Instant? LeadsUntil { get; private set; }

    public Instant? StoreLostSince => _failures > 0 ? _failingSince : null;

    /// <summary>Processes one input and appends the resulting effects to <paramref name="effects"/>.</summary>
    public void Step(Instant now, LeadershipInput input, List<LeadershipEffect> effects)
    {
        if (LeadsUntil is { } deadline && now >= deadline)
        {
            // Check the deadline first: a process that was suspended must not act on queued inputs as the leader.
            Expire(effects);
        }

        switch (input)
        {
            case LeadershipInput.StoreAnswered answer: OnAnswered(now, answer, effects); break;
            case LeadershipInput.StoreFailed failed: OnFailed(now, failed, effects); break;
            case var _ when State == LeadershipState.Stopped: break;
            case LeadershipInput.Start or LeadershipInput.TimerDue { Timer: LeadershipTimer.Claim }: Ask(now, effects); break;
            case LeadershipInput.TimerDue { Timer: LeadershipTimer.Demote }: SetDemoteTimer(now, effects); break;
            case LeadershipInput.LeaderGone gone: OnLeaderGone(gone.Epoch, effects); break;
            case LeadershipInput.LeaderResigned gone: OnLeaderResigned(gone.Epoch, effects); break;
            case LeadershipInput.Resigned resigned: OnResigned(now, resigned, effects); break;
            case LeadershipInput.Stop: OnStop(effects); break;
            default: throw new InvariantBrokenException($"The leadership machine cannot handle {input.GetType().Name}.");
        }
    }

    private void Ask(Instant now, List<LeadershipEffect> effects)
    {
        if (_asked is not null)
        {
            return;
        }

        _asked = now;
        _askedOver = null;
        _waitUntil = _waitUntil is { } until && now < until ? until : null;

        // After a store failure, read the lease instead of claiming it. If a claim succeeded but its answer were lost, the
        // unused lease would block the other seed nodes.
        _onlyLooked = _waitUntil is not null || (_failures > 0 && State != LeadershipState.Leader);
        if (_onlyLooked)
        {
            effects.Add(new LeadershipEffect.Look());
            return;
        }

        _askedOver = _over == _seen ? _over : null;
        effects.Add(new LeadershipEffect.Claim(_askedOver));
    }

    private void OnLeaderGone(Epoch epoch, List<LeadershipEffect> effects)
    {
        if (State != LeadershipState.Follower || _followed is not { Holder: { } holder } followed || followed.Epoch != epoch || !_falselyGone.MayDeclare(holder))
        {
            return;
        }

        _falselyGone.Declare(holder, epoch);
        _over = epoch;
        Lose("the leader's process has exited", effects);
        ClaimWithin(Jitter(), effects);
    }

    private void OnLeaderResigned(Epoch epoch, List<LeadershipEffect> effects)
    {
        if (State == LeadershipState.Follower && _followed?.Epoch == epoch)
        {
            // The lease is free, so claim it without a random delay. Colliding with another seed node costs only one extra
            // request, whereas a delay stalls the whole cluster.
            Lose("the leader released the lease", effects);
            ClaimWithin(TimeSpan.Zero, effects);
        }
    }

    private void ClaimWithin(TimeSpan wait, List<LeadershipEffect> effects)
    {
        if (_asked is null)
        {
            SetClaimTimer(wait, effects);
        }
    }

    private void OnFailed(Instant now, LeadershipInput.StoreFailed failed, List<LeadershipEffect> effects)
    {
        if (!EndClaim(failed.AskedAt) || State == LeadershipState.Stopped)
        {
            return;
        }

        bool isFirst = _failures++ == 0;
        _failingSince = isFirst ? failed.AskedAt : _failingSince;
        if (isFirst || failed.IsUnconfirmed != _isUnconfirmed)
        {
            _isUnconfirmed = failed.IsUnconfirmed;
            effects.Add(new LeadershipEffect.Report(
                new LeadershipEvent.StoreLost(failed.Reason, _failingSince) { IsUnconfirmed = _isUnconfirmed }));
        }

        SetClaimTimer(Doubled(_options.RetryDelay, _failures - 1, _options.RetryDelayMax), effects);
    }

    private void OnStoreBack(List<LeadershipEffect> effects)
    {
        if (_failures > 0)
        {
            effects.Add(new LeadershipEffect.Report(new LeadershipEvent.StoreBack(_failingSince, _failures)));
            _failures = 0;
        }
    }

    private void OnStoreWentBack(LeaseView view, List<LeadershipEffect> effects)
    {
        string reason = $"the store returned epoch {view.Epoch} after epoch {_seen}: it was reset or restored from a backup";
        Demote(reason, effects);
        Lose(reason, effects);
        ReleaseIfHeld(view, effects);
        effects.Add(new LeadershipEffect.Report(new LeadershipEvent.StoreWentBack(_seen, view.Epoch)));
        SetClaimTimer(_options.RetryDelayMax, effects);
    }

    private void OnResigned(Instant now, LeadershipInput.Resigned resigned, List<LeadershipEffect> effects)
    {
        if (State != LeadershipState.Leader || resigned.Epoch != _led)
        {
            return;
        }

        _resignations = now - _ledSince >= _options.ResignedWaitMax ? 0 : _resignations;
        TimeSpan wait = Doubled(_options.ResignedWait, _resignations++, _options.ResignedWaitMax);
        _waitUntil = now + wait;
        effects.Add(new LeadershipEffect.Release(_led));
        Demote(resigned.Reason, effects);
        effects.Add(new LeadershipEffect.Report(new LeadershipEvent.Waits(wait, resigned.Reason)));
        if (_asked is null)
        {
            SetClaimTimer(Least(_options.RenewInterval, wait), effects);
        }
    }

    private void OnStop(List<LeadershipEffect> effects)
    {
        if (State == LeadershipState.Leader)
        {
            effects.Add(new LeadershipEffect.Release(_led));
            Demote("this seed node is stopping", effects);
        }

        State = LeadershipState.Stopped;
        effects.Add(new LeadershipEffect.CancelTimer(LeadershipTimer.Claim));
    }

    private void Expire(List<LeadershipEffect> effects)
    {
        Demote($"the lease was not renewed within {_options.DemoteAfter.TotalSeconds:0.##} s", effects);
        _over = _led;
    }

    private void Demote(string reason, List<LeadershipEffect> effects)
    {
        if (State == LeadershipState.Leader)
        {
            State = LeadershipState.Candidate;
            LeadsUntil = null;
            effects.Add(new LeadershipEffect.CancelTimer(LeadershipTimer.Demote));
            effects.Add(new LeadershipEffect.StepDown(_led, reason));
            effects.Add(new LeadershipEffect.NoLeader(reason));
            effects.Add(new LeadershipEffect.Report(new LeadershipEvent.SteppedDown(_led, reason)));
        }
    }

    private void Lose(string reason, List<LeadershipEffect> effects)
    {
        State = LeadershipState.Candidate;
        if (_followed is { } followed)
        {
            _followed = null;
            effects.Add(new LeadershipEffect.NoLeader(reason));
            effects.Add(new LeadershipEffect.Report(new LeadershipEvent.LeaderLost(followed.Epoch, reason)));
        }
    }

    /// <summary>
    /// Marks the pending claim as complete. Returns false if the answer is a duplicate or belongs to an earlier claim.
    /// </summary>
    private bool EndClaim(Instant askedAt)
    {
        if (_asked is not { } asked || askedAt < asked)
        {
            return false;
        }

        _asked = null;
        return true;
    }

    private void ReleaseIfHeld(LeaseView view, List<LeadershipEffect> effects)
    {
        if (view.IsHeldBy(_self))
        {
            effects.Add(new LeadershipEffect.Release(view.Epoch));
        }
    }

    private void SetClaimTimer(TimeSpan due, List<LeadershipEffect> effects) =>
        effects.Add(new LeadershipEffect.SetTimer(LeadershipTimer.Claim, due > TimeSpan.Zero ? due : TimeSpan.Zero));

    private void SetDemoteTimer(Instant now, List<LeadershipEffect> effects)
    {
        if (LeadsUntil is { } deadline)
        {
            effects.Add(new LeadershipEffect.SetTimer(LeadershipTimer.Demote, deadline - now));
        }
    }

    private TimeSpan Jitter() => _options.TakeOverJitterMax * _jitter.NextDouble();

    private static TimeSpan Least(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private static TimeSpan Doubled(TimeSpan first, int times, TimeSpan longest) => Least(first * Math.Pow(2, Math.Min(times, 20)), longest);

    // Handling of the store's answers.

    private void OnAnswered(Instant now, LeadershipInput.StoreAnswered answer, List<LeadershipEffect> effects)
    {
        LeaseView view = answer.View;
        bool isAwaited = EndClaim(answer.AskedAt);
        if (isAwaited)
        {
            OnStoreBack(effects);
        }

        if (State == LeadershipState.Stopped)
        {
            ReleaseIfHeld(view, effects);
        }
        else if (view.Epoch.CompareTo(_seen) < 0)
        {
            // An answer with an older epoch is normally stale and is ignored. If it answers the current request, however, the
            // store has lost data.
            if (isAwaited)
            {
                OnStoreWentBack(view, effects);
            }
        }
        else if (isAwaited || view.Epoch != _seen)
        {
            OnView(now, view, answer.AskedAt, isAwaited, effects);
        }
    }

    private void OnView(Instant now, LeaseView view, Instant askedAt, bool isAwaited, List<LeadershipEffect> effects)
    {
        if (view.Epoch != _seen)
        {
            Demote($"epoch {view.Epoch} was given to {view.Holder}", effects);
            _seen = view.Epoch;
            _over = null;
        }

        if (view.IsHeldBy(_self))
        {
            // An answer to an earlier claim may be too old to prove leadership. Wait for the answer to the next claim.
            if (isAwaited)
            {
                OnHeld(now, view, askedAt, effects);
            }
        }
        else
        {
            Demote("the lease was released", effects);
            OnNotHeld(now, view, effects);
        }
    }

    private void OnHeld(Instant now, LeaseView view, Instant askedAt, List<LeadershipEffect> effects)
    {
        Instant deadline = askedAt + _options.DemoteAfter;
        if (_onlyLooked && _waitUntil is null)
        {
            _over = view.Epoch.CompareTo(_led) <= 0 ? view.Epoch : _over;
            SetClaimTimer(TimeSpan.Zero, effects);
        }
        else if (_waitUntil is not null || (State != LeadershipState.Leader && deadline <= now))
        {
            // This seed node must not lead now: it is backing off after a failure, or its leadership deadline has already
            // passed. Release the lease so that another seed node can take it.
            ReleaseIfHeld(view, effects);
            SetClaimTimer(_options.RetryDelayMax, effects);
        }
        else if (State != LeadershipState.Leader && view.Epoch.CompareTo(_led) <= 0)
        {
            // This seed node has already led in this epoch and stepped down. Writes from its old aggregator may still be in
            // flight, so claim a new epoch.
            _over = view.Epoch;
            SetClaimTimer(_askedOver == view.Epoch ? _options.RetryDelay : TimeSpan.Zero, effects);
        }
        else
        {
            LeadUntil(deadline, now, view.Epoch, effects);
            SetClaimTimer(askedAt + _options.RenewInterval - now, effects);
        }
    }

    private void LeadUntil(Instant deadline, Instant now, Epoch epoch, List<LeadershipEffect> effects)
    {
        LeadsUntil = LeadsUntil is { } before && before > deadline ? before : deadline;
        if (State != LeadershipState.Leader)
        {
            State = LeadershipState.Leader;
            _followed = null;
            _led = epoch;
            _ledSince = now;
            effects.Add(new LeadershipEffect.Lead(epoch));
            effects.Add(new LeadershipEffect.Report(new LeadershipEvent.Led(epoch)));
        }

        SetDemoteTimer(now, effects);
    }

    private void OnNotHeld(Instant now, LeaseView view, List<LeadershipEffect> effects)
    {
        _falselyGone.Holds(view);
        _overlongSince = view.Left > _options.TimeToLive ? _overlongSince ?? now : null;
        if (view.Left <= TimeSpan.Zero || view.Holder is not { } holder || view.Address is not { } address)
        {
            Lose("no seed node holds the lease", effects);
            SetClaimTimer(_waitUntil is { } until && until > now ? Least(_options.RenewInterval, until - now)
                : _onlyLooked ? TimeSpan.Zero
                : _options.RetryDelay, effects);
        }
        else if (_over == view.Epoch && _askedOver != view.Epoch)
        {
            // The lease holder was found to be down while this answer was in flight.
            SetClaimTimer(Jitter(), effects);
        }
        else if (now - _overlongSince > _options.TimeToLive && _askedOver != view.Epoch)
        {
            // The lease's remaining time exceeds the lease duration. This means that the database's clock was set back and the
            // holder has not renewed the lease since then.
            _over = view.Epoch;
            SetClaimTimer(Jitter(), effects);
        }
        else if (holder.Name == _self.Name && _askedOver != view.Epoch && _falselyGone.MayDeclare(holder))
        {
            // The holder is an earlier incarnation of this seed node, so it is certainly down.
            _falselyGone.Declare(holder, view.Epoch);
            _over = view.Epoch;
            SetClaimTimer(TimeSpan.Zero, effects);
        }
        else
        {
            Follow(holder, address, view, effects);
            SetClaimTimer(Least(_options.RenewInterval, view.Left + ExpiryMargin), effects);
        }
    }

    private void Follow(SeedIncarnation holder, string address, LeaseView view, List<LeadershipEffect> effects)
    {
        State = LeadershipState.Follower;
        if (view.Epoch.CompareTo(_led) > 0)
        {
            // Another seed node has taken over since this seed node's aggregator failed, so the back-off ends.
            _waitUntil = null;
        }

        if (_followed?.Epoch != view.Epoch)
        {
            _followed = view;
            effects.Add(new LeadershipEffect.Follow(holder, address, view.Epoch));
            effects.Add(new LeadershipEffect.Report(new LeadershipEvent.Followed(holder, address, view.Epoch)));
        }
    }
}

/// <summary>A seed node's current role in its cluster.</summary>
internal enum LeadershipState
{
    /// <summary>No leader is known. The seed node claims the lease as soon as possible.</summary>
    Candidate,
    Follower,
    Leader,
    Stopped,
}
