namespace FedActors.Core.Runs;

/// <summary>
/// Who takes part in a run, and what each says of itself. A greeting makes a member; goodbye, a session that does not come back,
/// and silence end it.
/// </summary>
internal sealed class RunMembers(RoundOptions options, RoundRules rules)
{
    // Of the first so many members; of the others displays miss them, and task sizing their links.
    private const int CapabilitiesMax = 1 << 16;

    // A timer that comes so much too late tells that the process stood still.
    private static readonly TimeSpan StandstillMin = TimeSpan.FromSeconds(1);

    private readonly AwayMembers _away = new();
    private readonly Dictionary<ClientId, Capabilities> _capabilities = [];
    private readonly Dictionary<ClientId, RegionSize> _regions = [];
    private readonly HashSet<ClientId> _empty = [];
    private Instant _silenceDue;

    public Roster Roster { get; } = new();

    /// <summary>Counts greetings and losses, so that a region sees when its size may have changed.</summary>
    public long Changes { get; private set; }

    /// <summary>What that member says of its machine, or null where it said nothing that could be kept.</summary>
    public Capabilities? CapabilitiesOf(ClientId client) => _capabilities.GetValueOrDefault(client);

    /// <summary>The size of a member that is a region, and null for a centre.</summary>
    public RegionSize? RegionOf(ClientId client) => _regions.GetValueOrDefault(client);

    public bool HasRegions => _regions.Count > 0;

    /// <summary>Takes a greeting or heartbeat.</summary>
    /// <param name="wasAway">Whether it had lost its session.</param>
    /// <returns>What it meant; an older life of a member is told that it is superseded.</returns>
    public JoinOutcome Greet(Instant now, ClientId client, Incarnation incarnation, AggregatorMessage.Hello hello,
        out bool wasAway, List<RoundEffect> effects)
    {
        wasAway = false;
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
        }

        Changes++;
        wasAway = _away.Remove(client);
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
                : "the region is paused, or has too few centres for a round; its own page says which")));
        }

        return outcome;
    }

    private void KeepCapabilities(ClientId client, Incarnation incarnation, Capabilities? capabilities, List<RoundEffect> effects)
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
            // Elsewhere it answers as a centre does.
            _regions[client] = region;
        }
    }

    /// <summary>A member without a session is not asked, and has some time to come back.</summary>
    public void LoseSession(Instant now, ClientId client, Incarnation incarnation, List<RoundEffect> effects)
    {
        Roster.SetAway(client, true);
        bool isFirst = _away.Next is null;
        _away.Add(client, incarnation, now + options.ReconnectGrace);
        if (isFirst)
        {
            effects.Add(new RoundEffect.SetTimer(RunTimer.Reconnect, options.ReconnectGrace));
        }
    }

    /// <summary>Those whose session has not come back in time.</summary>
    public List<LostMember> Expired(Instant now)
    {
        List<LostMember> lost = [];
        while (_away.TakeExpired(now) is { } gone)
        {
            lost.Add(new LostMember(gone.Client, gone.Incarnation,
                $"its session ended and it was not back within {options.ReconnectGrace.TotalSeconds:0.###} s"));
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

    /// <summary>Those who have been silent for too long, or for longer than their greetings let expect.</summary>
    public List<LostMember> Silent(Instant now)
    {
        if (now - _silenceDue is var standstill && standstill > StandstillMin)
        {
            // This process did not run: what its members said meanwhile is still waiting to be heard.
            Roster.Excuse(standstill, now);
        }

        List<LostMember> lost = [.. Roster.SilentSince(now + -options.SilenceMax)
            .Select(silent =>
                new LostMember(silent.Client, silent.Incarnation, $"silent for {options.SilenceMax.TotalSeconds:0.#} s"))];
        if (options.Suspects)
        {
            lost.AddRange(Roster.Suspects(now, options.Suspicion, options.HeartbeatInterval).Select(silent => new LostMember(
                silent.Client, silent.Incarnation,
                $"silent for {(now - Roster.HeardAt(silent.Client)).TotalSeconds:0.0} s, "
                    + "longer than its greetings let expect")));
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

    /// <summary>It is no member any more.</summary>
    /// <returns>False where that life of it was none.</returns>
    public bool Remove(LostMember lost, List<RoundEffect> effects)
    {
        if (!Roster.Remove(lost.Client, lost.Incarnation))
        {
            return false;
        }

        Changes++;
        _away.Remove(lost.Client);
        _capabilities.Remove(lost.Client);
        effects.Add(new RoundEffect.Report(new RunEvent.MemberLeft(lost.Client, lost.Incarnation, Roster.Count, lost.Reason)));
        return true;
    }
}
