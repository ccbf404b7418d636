namespace FedActors.Core.Pacing;

/// <summary>
/// Concludes from a run's events what has happened to each site. A missed deadline opens an incident, and the site's next sign
/// of life, its departure or its restart settles the cause. Decision 79 gives the reasons. Not thread-safe.
/// </summary>
/// <param name="stored">Each site's incidents, oldest first. The book replaces a site's list instead of changing it.</param>
/// <param name="committed">The last round that <paramref name="stored"/> includes.</param>
internal sealed class IncidentBook(Dictionary<int, IReadOnlyList<Incident>>? stored = null, int committed = 0)
{
    // A site's oldest incidents are forgotten.
    private const int IncidentsMax = 100;

    // Enough rounds to cover the wait for a node to reconnect.
    private const int StartsMax = 1000;

    private readonly Dictionary<int, IReadOnlyList<Incident>> _incidents = stored ?? [];
    private readonly Dictionary<ClientId, long> _processes = [];
    private readonly Queue<(int Round, Instant At)> _starts = [];

    // The sites that have had no task end since an outage.
    private readonly HashSet<ClientId> _recovering = [];

    // The round that is in progress or comes next.
    private int _round = committed + 1;

    /// <summary>Called when an incident that may explain a missed round begins, gets another cause or ends.</summary>
    public Action<ClientId, Incident>? Changed { get; set; }

    /// <summary>Whether a round has sent its tasks, and is not committed yet.</summary>
    public bool IsRoundOpen { get; private set; }

    /// <summary>The last round that has sent its tasks.</summary>
    private int LastBegun => IsRoundOpen ? _round : _round - 1;

    public IReadOnlyList<Incident> List(ClientId site) => _incidents.GetValueOrDefault(site.Value) ?? [];

    public Incident? FindOpen(ClientId site) => List(site) is [.., { IsOpen: true } open] ? open : null;

    /// <inheritdoc cref="Incident.ExplainOverdue"/>
    public IncidentKind ExplainOverdue(ClientId site, int round) => Incident.ExplainOverdue(List(site), round);

    public void Hear(RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundStarted started: OnStarted(started.Plan); break;
            case RunEvent.RoundCommitted commit: OnCommitted(commit.Record); break;
            case RunEvent.SlotEnded { Task.IsCalledOff: false } ended: OnTaskEnded(ended); break;
            case RunEvent.UpdateLate late: OnLateUpdate(late.Client); break;
            case RunEvent.MemberAlive alive: OnAlive(alive.Client, alive.WasQuiet); break;
            case RunEvent.MemberSilent silent: Lose(silent.Client, IncidentCause.Silence); break;
            case RunEvent.MemberHeard heard: OnAlive(heard.Client, wasQuiet: true); break;
            case RunEvent.MemberLeft left: Lose(left.Client, Explain(left.Departure), left.AwaySince); break;
            case RunEvent.MemberJoined joined: OnJoined(joined.Client, joined.Incarnation.Value); break;
        }
    }

    /// <summary>Continues after a round that an earlier leader committed, and whose events are unknown.</summary>
    public void Skip(RoundRecord record) => _round = record.Round.Value + 1;

    /// <summary>Opens an incident, or gives the open one a better cause.</summary>
    /// <param name="since">When the rounds stopped asking the site, if that was earlier.</param>
    public void Lose(ClientId site, IncidentCause cause, Instant? since = null)
    {
        if (FindOpen(site) is { } open)
        {
            ReplaceLast(site, open with { Cause = cause });
            return;
        }

        long? process = _processes.TryGetValue(site, out long known) ? known : null;
        int first = _starts.Where(start => start.At >= since).Select(start => start.Round).FirstOrDefault(_round);
        var incident = new Incident(cause, first, LastBegun) { IsOpen = true, Process = process };
        Store(site, [.. List(site).TakeLast(IncidentsMax - 1), incident]);
        Changed?.Invoke(site, incident);
    }

    /// <summary>Forgets the open incident, which has turned out not to be the site's doing.</summary>
    public void Withdraw(ClientId site)
    {
        if (FindOpen(site) is { } open)
        {
            Store(site, [.. List(site).SkipLast(1)]);
            Changed?.Invoke(site, open with { IsOpen = false });
        }
    }

    /// <summary>Adds an incident that needs no further evidence.</summary>
    public void Note(ClientId site, IncidentCause cause, int firstRound)
    {
        if (FindOpen(site) is null)
        {
            Append(site, List(site), new Incident(cause, firstRound, _round));
        }
    }

    /// <summary>Dates a join from the next round, because the round in which the site arrived has ended without it.</summary>
    public void PostponeJoin(ClientId site)
    {
        if (List(site) is [{ Cause: IncidentCause.Newcomer } first, ..] all)
        {
            Store(site, [first with { FirstRound = _round, LastRound = _round }, .. all.Skip(1)]);
        }
    }

    private static IncidentCause Explain(Departure departure) => departure switch
    {
        Departure.Goodbye => IncidentCause.Goodbye,
        Departure.Silent => IncidentCause.LongSilence,
        _ => IncidentCause.Disconnection,
    };

    private static IncidentCause ExplainReturn(Incident open, bool isSameProcess) => open.Cause switch
    {
        IncidentCause.Goodbye => IncidentCause.Goodbye,
        _ when !isSameProcess => IncidentCause.Crash,
        IncidentCause.Disconnection or IncidentCause.LongSilence => IncidentCause.Interruption,
        IncidentCause.Overdue => IncidentCause.Late,
        _ => IncidentCause.Silence,
    };

    private void OnStarted(RoundPlan plan)
    {
        (_round, IsRoundOpen) = (plan.Round.Value, true);
        _starts.Enqueue((_round, plan.StartedAt));
        if (_starts.Count > StartsMax)
        {
            _starts.Dequeue();
        }
    }

    private void OnTaskEnded(RunEvent.SlotEnded ended)
    {
        ClientId site = ended.Client;
        if (ended.Outcome is SlotOutcome.Straggler or SlotOutcome.DroppedOut)
        {
            OnMissed(site, ended.Outcome == SlotOutcome.Straggler && ended.Task.SeemsAlive);
            return;
        }

        OnAlive(site, wasQuiet: false);
        _recovering.Remove(site);
        if (ended.Outcome is SlotOutcome.Declined or SlotOutcome.Refused)
        {
            Note(site, ended.Outcome == SlotOutcome.Declined ? IncidentCause.Declined : IncidentCause.InvalidUpdate, _round);
        }
    }

    private void OnMissed(ClientId site, bool seemsAlive)
    {
        if (FindOpen(site) is { } open)
        {
            ReplaceLast(site, open with { LastRound = _round });
            return;
        }

        // The first task after an outage waits for the old task or a new session, which does not show that the site is slow.
        if (_recovering.Remove(site) && List(site) is [.., { Kind: IncidentKind.Silent or IncidentKind.Dropout } outage])
        {
            ReplaceLast(site, outage with { LastRound = _round });
            return;
        }

        bool wasStraggler = List(site) is [.., { Kind: IncidentKind.Straggler } last] && last.LastRound >= _round - 1;
        Lose(site, seemsAlive || wasStraggler ? IncidentCause.Overdue : IncidentCause.Unanswered);
    }

    private void OnAlive(ClientId site, bool wasQuiet)
    {
        // A dropout ends only when the site joins again.
        if (FindOpen(site) is not { Kind: not IncidentKind.Dropout } open)
        {
            return;
        }

        bool wasSilent = wasQuiet || open.Cause == IncidentCause.Silence;
        Close(site, open with { Cause = wasSilent ? IncidentCause.Silence : IncidentCause.Late });
    }

    /// <summary>A straggler has also missed the rounds between its deadline and its update.</summary>
    private void OnLateUpdate(ClientId site)
    {
        OnAlive(site, wasQuiet: false);
        if (List(site) is [.., { Cause: IncidentCause.Late } late] && late.LastRound < _round - 1)
        {
            ReplaceLast(site, late with { LastRound = _round - 1 });
        }
    }

    private void OnJoined(ClientId site, long process)
    {
        // A quick restart can come before the run has missed the old process.
        if (FindOpen(site) is null && _processes.TryGetValue(site, out long before) && before != process)
        {
            Lose(site, IncidentCause.Crash);
        }

        if (FindOpen(site) is { } open)
        {
            Close(site, open with { Cause = ExplainReturn(open, isSameProcess: (open.Process ?? process) == process) });
        }

        if (_processes.Count < SiteTracker.SitesMax || _processes.ContainsKey(site))
        {
            _processes[site] = process;
        }
    }

    private void OnCommitted(RoundRecord record)
    {
        int round = record.Round.Value;
        (_round, IsRoundOpen) = (round + 1, false);
        if (_incidents.Count == 0)
        {
            return;
        }

        foreach (ClientId site in record.Stragglers.Select(slot => record.Cohort[slot]))
        {
            if (List(site) is [.., var last] && last.Covers(round))
            {
                Store(site, [.. List(site).SkipLast(1), last with { OverdueRounds = last.OverdueRounds + 1 }]);
            }
        }

        // A site that is lost after it has delivered misses only the next round.
        foreach (AcceptedUpdate update in record.Accepted)
        {
            if (update.Key.Round == record.Round && FindOpen(update.Client) is { } open && open.FirstRound == round)
            {
                ReplaceLast(update.Client, open with { FirstRound = round + 1 });
            }
        }
    }

    private void Close(ClientId site, Incident open)
    {
        // A straggler that has lost its task is free again, and so misses no further round.
        int last = open.Kind == IncidentKind.Straggler ? open.LastRound : LastBegun;
        Incident closed = open with { LastRound = last, IsOpen = false, Process = null };
        Append(site, [.. List(site).SkipLast(1)], closed);
        Changed?.Invoke(site, closed);
        if (closed.Kind != IncidentKind.Straggler)
        {
            _recovering.Add(site);
        }
    }

    private void Append(ClientId site, IReadOnlyList<Incident> earlier, Incident closed)
    {
        if (closed.LastRound < closed.FirstRound)
        {
            Store(site, earlier);
            return;
        }

        bool isRepeatable = closed.Kind is IncidentKind.Straggler or IncidentKind.Declined or IncidentKind.Refused;
        if (isRepeatable && earlier is [.., var last] && last.Cause == closed.Cause && last.LastRound + 1 >= closed.FirstRound)
        {
            Incident both = last with
            {
                LastRound = Math.Max(last.LastRound, closed.LastRound), OverdueRounds = last.OverdueRounds + closed.OverdueRounds,
            };
            Store(site, [.. earlier.SkipLast(1), both]);
            return;
        }

        Store(site, [.. earlier.TakeLast(IncidentsMax - 1), closed]);
    }

    private void ReplaceLast(ClientId site, Incident incident)
    {
        Store(site, [.. List(site).SkipLast(1), incident]);
        Changed?.Invoke(site, incident);
    }

    private void Store(ClientId site, IReadOnlyList<Incident> incidents)
    {
        if (_incidents.Count < SiteTracker.SitesMax || _incidents.ContainsKey(site.Value))
        {
            _incidents[site.Value] = incidents;
        }
    }
}
