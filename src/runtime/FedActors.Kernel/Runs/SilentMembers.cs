namespace FedActors.Core.Runs;

/// <summary>
/// Decides how long a silent member keeps its task. Silence does not show that a process has ended, so the run weighs the wait
/// against the work that it would lose. The round's deadline applies regardless. Decision record 43 gives the reasons.
/// </summary>
internal sealed class SilentMembers(RoundOptions options, Roster roster)
{
    /// <summary>The wait for a task that has just begun. It covers a short cut and a new connection afterwards.</summary>
    public static readonly TimeSpan PatienceMin = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<ClientId, (Instant Since, Instant Until)> _silent = [];
    private readonly Dictionary<ClientId, (RoundNumber Round, Instant Since)> _working = [];
    private readonly Dictionary<ClientId, Instant> _heardLateAt = [];

    public int Count => _silent.Count;

    public bool Contains(ClientId client) => _silent.ContainsKey(client);

    /// <summary>Notes a sign of life from a member. Call it before the roster notes it.</summary>
    /// <returns>Whether the member was silent.</returns>
    public bool Hear(Instant now, ClientId client, List<RoundEffect> effects)
    {
        if (options.ToleratesSilence && roster.IsLate(client, now, options.HeartbeatInterval))
        {
            _heardLateAt[client] = now;
        }

        if (!_silent.Remove(client, out (Instant Since, Instant Until) silence))
        {
            return false;
        }

        effects.Add(new RoundEffect.Report(new RunEvent.MemberHeard(client, now - silence.Since)));
        return true;
    }

    /// <summary>Notes the task that a heartbeat names. The attempts at one round share their work.</summary>
    public void NoteTask(Instant now, ClientId client, TaskKey? working)
    {
        if (working is not { Round: var round })
        {
            _working.Remove(client);
        }
        else if (options.ToleratesSilence && _working.GetValueOrDefault(client).Round != round)
        {
            _working[client] = (round, now);
        }
    }

    /// <summary>Begins to wait for a member, which is not selected meanwhile.</summary>
    /// <param name="waitMax">Shortens the wait, even if it has already begun.</param>
    /// <param name="isBeforeRounds">Whether the member is awaited although it has had no task yet.</param>
    public void Await(Instant now, ClientId client, TimeSpan? waitMax, List<RoundEffect> effects, bool isBeforeRounds = false)
    {
        Instant heard = roster.HeardAt(client);
        bool hasWorked = _working.TryGetValue(client, out (RoundNumber, Instant Since) task) && task.Since < heard;
        TimeSpan work = hasWorked ? heard - task.Since : default;
        bool isNew = !Contains(client);
        Instant until = isNew ? heard + PatienceMin + work : _silent[client].Until;
        until = waitMax is { } wait && now + wait < until ? now + wait : until;
        _silent[client] = (heard, until);
        if (isNew)
        {
            roster.SetAway(client, true);
            effects.Add(new RoundEffect.Report(new RunEvent.MemberSilent(client, until - now) { IsBeforeRounds = isBeforeRounds }));
        }
    }

    /// <summary>Whether a session has ended because of its link, so that the node is probably reconnecting.</summary>
    public bool IsLinkFault(Instant now, ClientId client, SessionEnd end) => end switch
    {
        SessionEnd.Dropped => false,

        // After a cut, the delayed heartbeats arrive just ahead of the close.
        SessionEnd.Closed => Contains(client) || roster.IsLate(client, now, options.HeartbeatInterval)
            || (_heardLateAt.TryGetValue(client, out Instant late) && now - late < options.HeartbeatInterval),
        _ => true,
    };

    /// <summary>Returns the silent members whose time is up, or whose work can no longer count.</summary>
    public IEnumerable<LostMember> Expired(Instant now, Func<ClientId, bool> hasWork) => _silent
        .Where(member => now >= member.Value.Until || !hasWork(member.Key))
        .Select(member => new LostMember(
            member.Key, roster.IncarnationOf(member.Key), $"silent for {(now - member.Value.Since).TotalSeconds:0.0} s",
            Departure.Silent));

    public void Postpone(TimeSpan delay)
    {
        foreach ((ClientId client, (Instant since, Instant until)) in _silent.ToArray())
        {
            _silent[client] = (since, until + delay);
        }

        foreach ((ClientId client, (RoundNumber round, Instant since)) in _working.ToArray())
        {
            _working[client] = (round, since + delay);
        }
    }

    public void Forget(ClientId client)
    {
        _silent.Remove(client);
        _working.Remove(client);
        _heardLateAt.Remove(client);
    }
}
