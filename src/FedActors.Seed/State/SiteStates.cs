namespace FedActors.Seed.State;

/// <summary>What a run's events have said about each site. Not thread-safe.</summary>
internal sealed class SiteStates
{
    private readonly Dictionary<ClientId, (Incarnation Incarnation, bool IsMember)> _known = [];
    private readonly Dictionary<ClientId, Capabilities> _stated = [];
    private readonly Dictionary<ClientId, TaskKey> _working = [];
    private readonly Dictionary<ClientId, string> _unfit = [], _empty = [];

    // When the run gives up each silent site.
    private readonly Dictionary<ClientId, Instant> _silent = [];

    // When each site last joined or left.
    private readonly Dictionary<ClientId, Instant> _changedAt = [];

    /// <summary>The number of sites in the run, or null if this seed node is not the leader.</summary>
    public int? Members { get; set; }

    /// <summary>What each connected site has said about itself.</summary>
    public IReadOnlyDictionary<ClientId, Capabilities> Stated => _stated;

    /// <summary>The task on which each working site is working.</summary>
    public IReadOnlyDictionary<ClientId, TaskKey> Working => _working;

    /// <summary>The silent sites that keep their tasks, each with the time at which the run gives it up.</summary>
    public IReadOnlyDictionary<ClientId, Instant> Silent => _silent;

    /// <summary>Whether the event can change the result of <see cref="CountAble"/>.</summary>
    public static bool ChangesCount(RunEvent happened) =>
        happened is RunEvent.MemberJoined or RunEvent.MemberLeft or RunEvent.MemberUnfit or RunEvent.MemberDescribed
            or RunEvent.MemberEmpty;

    /// <summary>Counts the members that can be selected.</summary>
    public int CountAble() => _known.Count(site => site.Value.IsMember && FindLack(site.Key) is null);

    public ClientId[] ListDeparted() => [.. _known.Where(site => !site.Value.IsMember).Select(site => site.Key)];

    public Dictionary<ClientId, RunMembership> ListMemberships(bool hasRunEnded) => _known.ToDictionary(
        site => site.Key,
        site => new RunMembership(site.Value.IsMember, _changedAt[site.Key])
        {
            IsSilent = _silent.ContainsKey(site.Key), HasRunEnded = hasRunEnded,
        });

    public (ClientId Site, string Reason)[] ListUnfit() =>
        [.. _unfit.Keys.Union(_empty.Keys).Select(site => (site, FindLack(site)!))];

    /// <summary>Returns a connected node's state, as <c>fedactors members</c> shows it; null if it merely has no task.</summary>
    public string? DescribeState(ClientId site, Incarnation incarnation)
    {
        if (!_known.TryGetValue(site, out (Incarnation Incarnation, bool IsMember) known) || known.Incarnation != incarnation)
        {
            // This incarnation has sent no heartbeat yet.
            return MemberStates.Connected;
        }

        if (!known.IsMember || _silent.ContainsKey(site))
        {
            return MemberStates.Silent;
        }

        if (_working.ContainsKey(site))
        {
            return MemberStates.Working;
        }

        return FindLack(site) is { } lack ? MemberStates.NotSelected(lack) : null;
    }

    /// <summary>Like <see cref="DescribeState"/>, but without the tasks and silences that show who was selected.</summary>
    public string? DescribeAbility(ClientId site, Incarnation incarnation) =>
        _working.ContainsKey(site) || _silent.ContainsKey(site) ? null : DescribeState(site, incarnation);

    public void Assign(ClientId site, TaskKey task) => _working[site] = task;

    public void ClearTasks() => _working.Clear();

    public void Apply(Instant now, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.MemberJoined joined:
                Members = joined.Members;
                _known[joined.Client] = (joined.Incarnation, IsMember: true);
                _changedAt[joined.Client] = now;
                _silent.Remove(joined.Client);
                break;
            case RunEvent.MemberLeft left:
                Members = left.Members;
                _known[left.Client] = (left.Incarnation, IsMember: false);
                _changedAt[left.Client] = now;
                _silent.Remove(left.Client);
                _unfit.Remove(left.Client);
                _empty.Remove(left.Client);
                _stated.Remove(left.Client);
                break;
            case RunEvent.MemberDescribed described:
                _unfit.Remove(described.Client);
                _stated[described.Client] = described.Capabilities;
                break;
            case RunEvent.MemberSilent silent: _silent[silent.Client] = now + silent.Patience; break;
            case RunEvent.MemberHeard heard: _silent.Remove(heard.Client); break;
            case RunEvent.Postponed moved: _silent.Keys.ToList().ForEach(site => _silent[site] += moved.Delay); break;
            case RunEvent.MemberUnfit unfit: _unfit[unfit.Client] = unfit.Reason; break;
            case RunEvent.MemberEmpty { Reason: { } reason } empty: _empty[empty.Client] = reason; break;
            case RunEvent.MemberEmpty filled: _empty.Remove(filled.Client); break;
            case RunEvent.RoundStarted started: StartRound(started.Plan); break;
            case RunEvent.ClientsInvited invited: AssignSlots(invited.Plan, invited.FirstSlot); break;
            case RunEvent.ClientAsked asked: Assign(asked.Client, asked.Key); break;
            case RunEvent.SlotEnded ended: _working.Remove(ended.Client); break;
        }
    }

    /// <summary>Returns why a site cannot be selected, or null if it can.</summary>
    private string? FindLack(ClientId site) => _unfit.GetValueOrDefault(site) ?? _empty.GetValueOrDefault(site);

    private void StartRound(RoundPlan plan)
    {
        // In an asynchronous run, sites keep working across model versions.
        bool isSynchronous = plan.Slots is [{ Deferred: null }, ..];
        if (isSynchronous)
        {
            ClearTasks();
        }

        AssignSlots(plan, firstSlot: 0);
    }

    private void AssignSlots(RoundPlan plan, int firstSlot)
    {
        for (int slot = firstSlot; slot < plan.Slots.Count; slot++)
        {
            Assign(plan.Slots[slot].Client, plan.KeyOf(slot));
        }
    }
}
