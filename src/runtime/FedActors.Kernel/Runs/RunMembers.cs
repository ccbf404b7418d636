namespace FedActors.Core.Runs;

/// <summary>
/// A run's members and their reported capabilities. A client joins by sending a heartbeat, and stops being a member when it
/// leaves, fails to reconnect or times out.
/// </summary>
/// <param name="hasWork">Whether the run would lose work if it gave the member up.</param>
internal sealed class RunMembers(RoundOptions options, RoundRules rules, Func<ClientId, bool> hasWork)
{
    // The maximum number of members whose capabilities are stored. The capabilities of any additional members are unavailable
    // for display and task sizing.
    private const int CapabilitiesMax = 1 << 16;

    // If a timer fires at least this late, the aggregator is assumed to lag behind its messages.
    private static readonly TimeSpan LagMin = TimeSpan.FromSeconds(1);

    // A node reports its own time to connect, so it must not be able to hold up a round with it.
    private static readonly TimeSpan ReconnectingMax = TimeSpan.FromSeconds(14.5);

    private readonly AwayMembers _away = new();
    private readonly Dictionary<ClientId, Capabilities> _capabilities = [];
    private readonly Dictionary<ClientId, RegionSize> _regions = [];
    private readonly HashSet<ClientId> _empty = [], _overdue = [];
    private Instant _silenceDue;

    public Roster Roster { get; } = new();

    /// <summary>The members that are silent, but keep their tasks for now.</summary>
    public SilentMembers Awaited => field ??= new SilentMembers(options, Roster);

    public SmallMembers Small => field ??= new SmallMembers(Roster);

    /// <inheritdoc cref="StandstillRecovery.Excuses"/>
    public Func<Instant, bool> IsExcused { get; set; } = _ => false;

    public int Responsive => Roster.Count - Awaited.Count;

    /// <summary>
    /// A counter that increases with each heartbeat and each lost member. A region uses the counter to detect that its size may
    /// have changed.
    /// </summary>
    public long Changes { get; private set; }

    /// <summary>Returns the member's reported capabilities, or null if the member has not reported valid capabilities.</summary>
    public Capabilities? CapabilitiesOf(ClientId client) => _capabilities.GetValueOrDefault(client);

    /// <summary>Returns the number of sites in a region and their weights, or null if the member is a single site.</summary>
    public RegionSize? RegionOf(ClientId client) => _regions.GetValueOrDefault(client);

    public bool HasRegions => _regions.Count > 0;

    /// <summary>Processes a heartbeat from a new or existing member.</summary>
    /// <param name="wasAway">Whether the member had lost its session.</param>
    /// <returns>
    /// The heartbeat's effect on membership. If a site has two processes, the older one is notified that it is superseded.
    /// </returns>
    public JoinOutcome Greet(Instant now, ClientId client, Incarnation incarnation, AggregatorMessage.Hello hello,
        out bool wasAway, List<RoundEffect> effects)
    {
        ReportAlive(now, client, incarnation, effects);
        wasAway = Roster.IsMember(client, incarnation) && Awaited.Hear(now, client, effects);
        Incarnation before = Roster.IncarnationOf(client);
        JoinOutcome outcome = Roster.Greet(client, incarnation, hello.Examples, now);
        if (outcome == JoinOutcome.Superseded)
        {
            effects.Add(new RoundEffect.Send(client, incarnation, new ClientMessage.Superseded(before)));
            return outcome;
        }

        if (outcome == JoinOutcome.Restarted)
        {
            effects.Add(new RoundEffect.Send(client, before, new ClientMessage.Superseded(incarnation)));
            Awaited.Forget(client);
            _overdue.Remove(client);
        }

        Changes++;
        wasAway |= _away.Remove(client);
        Awaited.NoteTask(now, client, hello.Working);
        Roster.SetAway(client, false);
        if (outcome != JoinOutcome.StillHere)
        {
            effects.Add(new RoundEffect.Report(new RunEvent.MemberJoined(client, incarnation, Roster.Count)));
        }

        KeepCapabilities(client, incarnation, hello.Capabilities, effects);
        KeepRegion(client, incarnation, hello.Region, outcome != JoinOutcome.StillHere, effects);
        if (hello.Examples > 0 ? _empty.Remove(client) : _empty.Add(client) || outcome != JoinOutcome.StillHere)
        {
            effects.Add(new RoundEffect.Report(new RunEvent.MemberEmpty(client, hello.Examples > 0 ? null
                : hello.Region is null ? "it has no examples to train on"
                : "the region is paused or has too few sites for a round; see the region's dashboard")));
        }

        return outcome;
    }

    /// <summary>Processes a sign of life other than a heartbeat. Returns false if the sender is not a member.</summary>
    public bool Hear(Instant now, ClientId client, Incarnation incarnation, List<RoundEffect> effects)
    {
        ReportAlive(now, client, incarnation, effects);
        if (Roster.IsMember(client, incarnation) && Awaited.Hear(now, client, effects))
        {
            Roster.SetAway(client, _away.Contains(client));
        }

        return Roster.Hear(client, incarnation, now);
    }

    /// <summary>Watches for the next sign of life from the members that an attempt has ended without.</summary>
    public void WatchOverdue(RoundMachine ended)
    {
        if (options.HeartbeatInterval == TimeSpan.Zero)
        {
            return;
        }

        foreach (int slot in ended.Slots.Where(outcome => outcome is SlotOutcome.Straggler or SlotOutcome.DroppedOut))
        {
            PlannedSlot task = ended.Plan.Slots[slot];
            if (Roster.IsMember(task.Client, task.Incarnation))
            {
                _overdue.Add(task.Client);
            }
        }
    }

    /// <summary>Call it before the roster notes the sign of life.</summary>
    private void ReportAlive(Instant now, ClientId client, Incarnation incarnation, List<RoundEffect> effects)
    {
        if (_overdue.Count > 0 && Roster.IsMember(client, incarnation) && _overdue.Remove(client))
        {
            bool wasQuiet = Roster.IsLate(client, now, options.HeartbeatInterval) && !IsExcused(now);
            effects.Add(new RoundEffect.Report(new RunEvent.MemberAlive(client, wasQuiet)));
        }
    }

    public void KeepCapabilities(ClientId client, Incarnation incarnation, Capabilities? capabilities, List<RoundEffect> effects)
    {
        if (capabilities is null)
        {
            return;
        }

        string? error = capabilities.Validate();
        if (error is null && (_capabilities.Count < CapabilitiesMax || _capabilities.ContainsKey(client)))
        {
            _capabilities[client] = capabilities;
        }

        effects.Add(new RoundEffect.Report(new RunEvent.MemberDescribed(client, incarnation, capabilities, error)));
        string? missing = error is null ? rules.Missing(capabilities) : null;
        Roster.SetUnfit(client, missing is not null);
        if (missing is not null)
        {
            effects.Add(new RoundEffect.Report(new RunEvent.MemberUnfit(client, incarnation, missing)));
        }
    }

    private void KeepRegion(ClientId client, Incarnation incarnation, RegionSize? region, bool isNew, List<RoundEffect> effects)
    {
        _regions.Remove(client);
        if (region is null)
        {
            return;
        }

        if ((region.Validate() ?? options.RegionRefusal) is { } error)
        {
            Roster.SetUnfit(client, true);
            if (isNew)
            {
                effects.Add(new RoundEffect.Report(new RunEvent.MemberUnfit(client, incarnation, error)));
            }
        }
        else if (options.TakesRegionSums)
        {
            // Record the region's size only if the run accepts region sums. Otherwise the region acts as a single site.
            _regions[client] = region;
        }
    }

    /// <summary>Excludes a member without a session from selection, and starts its reconnect grace period.</summary>
    public void LoseSession(Instant now, RunInput.SessionLost lost, List<RoundEffect> effects)
    {
        (ClientId client, SessionEnd end) = (lost.Client, lost.End);
        bool isExcused = IsExcused(now) && !Awaited.Contains(client);
        if (!isExcused && MayAwait(client) && hasWork(client) && Awaited.IsLinkFault(now, client, end))
        {
            // A close has crossed the link, so a node that is still running can reconnect soon.
            TimeSpan? waitMax = !options.AdaptiveTimeouts.HasFlag(AdaptiveTimeouts.Reconnect) ? options.ReconnectGrace
                : end == SessionEnd.TimedOut ? null : options.SilenceMax;
            Awaited.Await(now, client, waitMax, effects);
            return;
        }

        Roster.SetAway(client, true);
        TimeSpan grace = ChooseGrace(lost.ConnectTime);
        bool isFirst = _away.Next is not { } next || now + grace < next;
        _away.Add(new AwayMember(client, lost.Incarnation, grace, now + grace));
        if (isFirst)
        {
            effects.Add(new RoundEffect.SetTimer(RunTimer.Reconnect, grace));
        }
    }

    private TimeSpan ChooseGrace(TimeSpan connectTime)
    {
        if (!options.AdaptiveTimeouts.HasFlag(AdaptiveTimeouts.Reconnect))
        {
            return options.ReconnectGrace;
        }

        // A connection takes at least two round trips. Noticing the loss, the upgrade, the welcome and the hello take three more.
        TimeSpan needed = connectTime * 3 < ReconnectingMax ? connectTime * 3 : ReconnectingMax;
        return options.ReconnectGrace + needed;
    }

    /// <summary>Takes a standstill of the seed node out of every member's silence and grace period.</summary>
    public void Postpone(Instant now, TimeSpan delay)
    {
        Roster.Excuse(delay, now);
        _silenceDue += delay;
        _away.Postpone(delay);
        Awaited.Postpone(delay);
    }

    /// <summary>Returns the members whose reconnect grace period has expired.</summary>
    public List<LostMember> Expired(Instant now)
    {
        List<LostMember> lost = [];
        while (_away.TakeExpired(now) is { } gone)
        {
            lost.Add(new LostMember(gone.Client, gone.Incarnation,
                $"its session ended and it did not reconnect within {gone.Grace.TotalSeconds:0.###} s",
                Departure.Disconnected) { AwaySince = gone.Until + -gone.Grace });
        }

        return lost;
    }

    public void WatchSessions(Instant now, List<RoundEffect> effects)
    {
        if (_away.Next is { } next)
        {
            effects.Add(new RoundEffect.SetTimer(RunTimer.Reconnect, next - now));
        }
    }

    /// <summary>Returns the silent members that the run gives up, and begins to wait for the other silent ones.</summary>
    /// <param name="isBeforeRounds">
    /// Whether the run is still gathering its members. Nodes that start together can starve each other for seconds, and no round
    /// would gain from giving them up.
    /// </param>
    public List<LostMember> Silent(Instant now, bool isBeforeRounds, List<RoundEffect> effects)
    {
        bool IsWanted(ClientId client) => isBeforeRounds || hasWork(client);

        List<LostMember> lost = [];
        foreach (LostMember suspect in Suspects(now))
        {
            if (MayAwait(suspect.Client) && IsWanted(suspect.Client))
            {
                Awaited.Await(now, suspect.Client, waitMax: null, effects, isBeforeRounds);
            }
            else
            {
                lost.Add(_away.Contains(suspect.Client) ? suspect with { Departure = Departure.Disconnected } : suspect);
            }
        }

        lost.AddRange(Awaited.Count > 0 ? Awaited.Expired(now, IsWanted) : []);
        return lost;
    }

    private bool MayAwait(ClientId client) => options.ToleratesSilence && !_away.Contains(client);

    /// <summary>Returns the members that exceeded the heartbeat timeout or that the failure detector suspects.</summary>
    private List<LostMember> Suspects(Instant now)
    {
        if (now - _silenceDue is var lag && lag > LagMin)
        {
            // The messages that the members sent in the meantime are still queued, so the lag is not their silence.
            Roster.Excuse(lag, now);
        }

        List<LostMember> lost = [.. Roster.SilentSince(now + -options.SilenceMax)
            .Select(silent => new LostMember(
                silent.Client, silent.Incarnation, $"silent for {options.SilenceMax.TotalSeconds:0.#} s", Departure.Silent))];
        if (options.Suspects)
        {
            lost.AddRange(Roster.Suspects(now, options.Suspicion, options.HeartbeatInterval).Select(silent => new LostMember(
                silent.Client, silent.Incarnation,
                $"silent for {(now - Roster.HeardAt(silent.Client)).TotalSeconds:0.0} s, longer than expected from its earlier "
                + "heartbeats", Departure.Silent)));
        }

        return lost;
    }

    public void WatchSilence(Instant now, List<RoundEffect> effects)
    {
        if (options.SilenceMax > TimeSpan.Zero)
        {
            TimeSpan wait = options.SilenceMax / 3, soon = options.Suspicion.PauseMin / 6;
            wait = options.Suspects && soon < wait ? soon : wait;
            _silenceDue = now + wait;
            effects.Add(new RoundEffect.SetTimer(RunTimer.Silence, wait));
        }
    }

    /// <summary>Removes a member.</summary>
    /// <returns>False if the given incarnation was not a member.</returns>
    public bool Remove(LostMember lost, List<RoundEffect> effects)
    {
        if (!Roster.Remove(lost.Client, lost.Incarnation))
        {
            return false;
        }

        Changes++;
        _away.Remove(lost.Client);
        _overdue.Remove(lost.Client);
        _capabilities.Remove(lost.Client);
        Awaited.Forget(lost.Client);
        effects.Add(new RoundEffect.Report(
            new RunEvent.MemberLeft(lost.Client, lost.Incarnation, Roster.Count, lost.Reason)
            {
                Departure = lost.Departure, AwaySince = lost.AwaySince,
            }));
        return true;
    }
}
