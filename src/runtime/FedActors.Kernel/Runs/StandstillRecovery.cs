namespace FedActors.Core.Runs;

/// <summary>
/// Keeps a standstill of the seed node from counting against the sites. The run's time limits stop from the start of the
/// standstill until every member has been heard again, or should have been. Updates still count meanwhile, but no task is given
/// out and no member is given up. Decision record 106 gives the reasons.
/// </summary>
/// <param name="postpone">Moves the instants that the run has noted.</param>
internal sealed class StandstillRecovery(RunMachine run, Action<Instant, TimeSpan> postpone)
{
    // What arrives at first was queued during the standstill, and may be followed by the end of its session.
    private static readonly TimeSpan QueueTime = TimeSpan.FromSeconds(0.5);

    private readonly Instant?[] _timers = new Instant?[Enum.GetValues<RunTimer>().Length];
    private readonly HashSet<ClientId> _unheard = [];

    // The members that are back, but whose transfer may be waiting to be retried.
    private readonly HashSet<ClientId> _transferring = [];
    private Standstill? _last;
    private Instant? _heldSince;
    private int _noted;

    public bool IsHeld => _heldSince is not null;

    /// <summary>Whether the last standstill can explain a member's lost session or missing heartbeats.</summary>
    public bool Excuses(Instant now) => now < _last?.ReturnsEnd;

    /// <summary>Begins a step. Returns whether the input needs no further handling.</summary>
    public bool TryHandle(Instant now, RunInput input)
    {
        _noted = run.Effects.Count;
        switch (input)
        {
            case RunInput.StoodStill stood:
                OnStoodStill(now, stood.Standstill);
                return true;
            case RunInput.TimerDue { Timer: not RunTimer.Budget } when IsHeld: return true;
            case RunInput.TimerDue due: _timers[(int)due.Timer] = null; break;
            case RunInput.Start { Last: { } last } when Excuses(now): Await(now, last.Cohort); break;
            case RunInput.SessionLost lost when (IsHeld || Excuses(now)) && run.Roster.IsMember(lost.Client, lost.Incarnation):
                _transferring.Remove(lost.Client);
                Await(now, [lost.Client]);
                break;
            case RunInput.FromClient heard when IsHeld: OnHeard(now, heard.Client, heard.Message); break;
        }

        return false;
    }

    /// <summary>Lets the run's time continue if nobody is awaited any more.</summary>
    public void Review(Instant now)
    {
        if (_heldSince is not { } since || run.End is not null || now < FindEnd())
        {
            return;
        }

        Postpone(now, now - since);
        _heldSince = null;
        _unheard.Clear();
        _transferring.Clear();
        foreach (RunTimer timer in Enum.GetValues<RunTimer>())
        {
            if (_timers[(int)timer] is { } due)
            {
                run.Effects.Add(new RoundEffect.SetTimer(timer, due > now ? due - now : TimeSpan.Zero));
            }
        }
    }

    public void EndStep(Instant now)
    {
        NoteTimers(now);
        if (IsHeld && run.End is null)
        {
            // The timer is set slightly late, because one that fires early would only be set again.
            run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, FindEnd() - now + TimeSpan.FromMilliseconds(5)));
        }
    }

    private Instant FindEnd() => (_transferring.Count, _unheard.Count) switch
    {
        ( > 0, _) => _last!.To + Standstill.ReturnMax,
        (_, > 0) => _last!.ReturnsEnd,
        _ => _last!.To + QueueTime,
    };

    private void OnHeard(Instant now, ClientId client, AggregatorMessage message)
    {
        // A task that is sent again states the time that it has left.
        if (now - _heldSince >= QueueTime)
        {
            Postpone(now, now - _heldSince!.Value);
            _heldSince = now;
        }

        bool mayBeOld = now < _last!.To + QueueTime && run.Options.HeartbeatInterval > TimeSpan.Zero;
        if (mayBeOld && message is not AggregatorMessage.Goodbye)
        {
            return;
        }

        bool wasAwaited = _unheard.Remove(client) | _transferring.Remove(client);
        if (wasAwaited && message is AggregatorMessage.Hello { IsTransferring: true })
        {
            _transferring.Add(client);
        }
    }

    private void OnStoodStill(Instant now, Standstill standstill)
    {
        run.Effects.Add(new RoundEffect.Report(new RunEvent.StoodStill(standstill)));
        Postpone(now, IsHeld ? now - _heldSince!.Value : standstill.Length);
        (_last, _heldSince) = (standstill, now);
        _unheard.UnionWith(run.Options.HeartbeatInterval == TimeSpan.Zero ? [] : run.Roster.List());
    }

    private void Await(Instant now, IEnumerable<ClientId> sites)
    {
        _heldSince ??= now;
        _unheard.UnionWith(sites);
    }

    private void Postpone(Instant now, TimeSpan delay)
    {
        NoteTimers(now);
        for (int timer = 0; timer < _timers.Length; timer++)
        {
            _timers[timer] += delay;
        }

        postpone(now, delay);
        run.Effects.Add(new RoundEffect.Report(new RunEvent.Postponed(delay, run.Round?.Plan)));
    }

    /// <summary>The time budget is left out, because it is a limit in real time.</summary>
    private void NoteTimers(Instant now)
    {
        for (; _noted < run.Effects.Count; _noted++)
        {
            switch (run.Effects[_noted])
            {
                case RoundEffect.SetTimer { Timer: not RunTimer.Budget } set: _timers[(int)set.Timer] = now + set.Due; break;
                case RoundEffect.CancelTimer cancel: _timers[(int)cancel.Timer] = null; break;
            }
        }
    }
}
