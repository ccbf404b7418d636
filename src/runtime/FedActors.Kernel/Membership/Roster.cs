namespace FedActors.Core.Selection;

/// <summary>
/// The current members, with one compact entry per client number. Candidates for selection are ordered by client number, so the
/// join order does not affect a run.
/// </summary>
internal sealed class Roster
{
    /// <summary>The maximum number of members in a roster: about sixteen million, at 40 bytes each.</summary>
    public const int PopulationMax = 1 << 24;

    private Entry[] _entries = [];

    // One bit for each entry, so that a search for members passes quickly over a large fleet that is mostly off.
    private ulong[] _members = [];
    private readonly List<int> _available = [];
    private int _overdue;
    private bool _availableIsStale;

    public int Count { get; private set; }

    public int Busy { get; private set; }

    /// <summary>The number of busy members that the run is still waiting for, that is, excluding overdue members.</summary>
    public int Awaited => Busy - _overdue;

    /// <summary>Records a heartbeat from a new or existing member.</summary>
    /// <param name="examples">The member's number of training examples. Negative values count as zero.</param>
    public JoinOutcome Greet(ClientId client, Incarnation incarnation, long examples, Instant now)
    {
        ref Entry entry = ref EntryOf(client);
        bool isMember = Has(client);
        JoinOutcome outcome = !isMember ? JoinOutcome.Joined
            : incarnation.Value > entry.Incarnation.Value ? JoinOutcome.Restarted
            : incarnation.Value < entry.Incarnation.Value ? JoinOutcome.Superseded
            : JoinOutcome.StillHere;
        if (outcome == JoinOutcome.Superseded || incarnation.Value < entry.Incarnation.Value)
        {
            // A removed member may rejoin, but never with an older incarnation.
            return JoinOutcome.Superseded;
        }

        if (outcome == JoinOutcome.StillHere)
        {
            if (!entry.IsAway)
            {
                entry.Rhythm.Observe(now - entry.HeardAt);
            }
        }
        else
        {
            Count += outcome == JoinOutcome.Joined ? 1 : 0;
            Busy -= isMember && entry.IsBusy ? 1 : 0;
            _overdue -= isMember && entry.IsOverdue ? 1 : 0;
            entry = new Entry { Incarnation = incarnation };
            _members[client.Value / 64] |= 1UL << client.Value;
            _availableIsStale = true;
        }

        // Only members with at least one example can be selected, so the list of available members becomes stale if a member's
        // example count changes to or from zero.
        _availableIsStale |= (entry.Examples > 0) != (examples > 0);
        entry.Examples = Math.Max(examples, 0);
        entry.HeardAt = now;
        return outcome;
    }

    /// <summary>Records that a message other than a heartbeat arrived from a member.</summary>
    public bool Hear(ClientId client, Incarnation incarnation, Instant now)
    {
        if (!IsMember(client, incarnation))
        {
            return false;
        }

        _entries[client.Value].HeardAt = now;
        return true;
    }

    public bool IsMember(ClientId client, Incarnation incarnation) =>
        Has(client) && _entries[client.Value].Incarnation == incarnation;

    /// <summary>Whether the client can be given a task, even if it is still busy with an earlier one.</summary>
    internal bool IsPresent(ClientId client) =>
        Has(client) && _entries[client.Value] is { IsAway: false, IsUnfit: false, Examples: > 0 };

    internal IEnumerable<ClientId> List()
    {
        for (int id = FindMember(0); id >= 0; id = FindMember(id + 1))
        {
            yield return new ClientId(id);
        }
    }

    internal ClientId[] ListPresent() => [.. List().Where(IsPresent)];

    /// <summary>Returns the members that have no examples or are unfit for the tasks.</summary>
    internal IEnumerable<ClientId> ListUnable() =>
        List().Where(client => _entries[client.Value] is { IsUnfit: true } or { Examples: 0 });

    public Incarnation IncarnationOf(ClientId client) =>
        (uint)client.Value < (uint)_entries.Length ? _entries[client.Value].Incarnation : default;

    public long ExamplesOf(ClientId client) => _entries[client.Value].Examples;

    public bool Remove(ClientId client, Incarnation incarnation)
    {
        if (!IsMember(client, incarnation))
        {
            return false;
        }

        _members[client.Value / 64] &= ~(1UL << client.Value);
        Busy -= _entries[client.Value].IsBusy ? 1 : 0;
        _overdue -= _entries[client.Value].IsOverdue ? 1 : 0;
        _entries[client.Value].IsOverdue = false;
        _availableIsStale = true;
        Count--;
        return true;
    }

    /// <summary>Marks a member as busy or free. Busy members are not selected.</summary>
    public void SetBusy(ClientId client, bool busy)
    {
        if ((uint)client.Value < (uint)_entries.Length && _entries[client.Value].IsBusy != busy)
        {
            _entries[client.Value].IsBusy = busy;
            Busy += !Has(client) ? 0 : busy ? 1 : -1;
            _overdue -= _entries[client.Value].IsOverdue ? 1 : 0;
            _entries[client.Value].IsOverdue = false;
            _availableIsStale = true;
        }
    }

    /// <summary>
    /// Marks all busy members as overdue. They stay busy and their updates are still accepted, but the run no longer waits for
    /// them.
    /// </summary>
    public void SetOverdue()
    {
        for (int id = FindMember(0); id >= 0; id = FindMember(id + 1))
        {
            _entries[id].IsOverdue = _entries[id].IsBusy;
        }

        _overdue = Busy;
    }

    /// <summary>
    /// Marks a member as disconnected or connected. A disconnected member is not selected, and the outage is excluded from its
    /// heartbeat statistics.
    /// </summary>
    public void SetAway(ClientId client, bool away)
    {
        if ((uint)client.Value < (uint)_entries.Length && _entries[client.Value].IsAway != away)
        {
            _entries[client.Value].IsAway = away;
            _availableIsStale = true;
        }
    }

    /// <summary>
    /// Records whether a member's hardware is unable to run the tasks. Such a member stays in the roster but is not selected.
    /// </summary>
    public void SetUnfit(ClientId client, bool unfit)
    {
        if ((uint)client.Value < (uint)_entries.Length && _entries[client.Value].IsUnfit != unfit)
        {
            _entries[client.Value].IsUnfit = unfit;
            _availableIsStale = true;
        }
    }

    /// <summary>Returns the selectable members, ordered by client number. The span is valid until the roster changes.</summary>
    public ReadOnlySpan<int> Available()
    {
        if (_availableIsStale)
        {
            _available.Clear();
            _available.EnsureCapacity(Count);
            for (int id = FindMember(0); id >= 0; id = FindMember(id + 1))
            {
                if (_entries[id] is { IsBusy: false, IsAway: false, IsUnfit: false, Examples: > 0 })
                {
                    _available.Add(id);
                }
            }

            _availableIsStale = false;
        }

        return CollectionsMarshal.AsSpan(_available);
    }

    internal IEnumerable<long> Examples =>
        List().Where(client => _entries[client.Value] is { IsUnfit: false, Examples: > 0 }).Select(ExamplesOf);

    /// <summary>Returns the members that have sent nothing since the given time, ordered by client number.</summary>
    public IReadOnlyList<(ClientId Client, Incarnation Incarnation)> SilentSince(Instant moment)
    {
        var silent = new List<(ClientId, Incarnation)>();
        for (int id = FindMember(0); id >= 0; id = FindMember(id + 1))
        {
            if (_entries[id].HeardAt < moment)
            {
                silent.Add((new ClientId(id), _entries[id].Incarnation));
            }
        }

        return silent;
    }

    /// <summary>Returns the members that the failure detector suspects, ordered by client number.</summary>
    public IReadOnlyList<(ClientId Client, Incarnation Incarnation)> Suspects(Instant now, SuspicionOptions options, TimeSpan expected)
    {
        var suspects = new List<(ClientId, Incarnation)>();
        Instant quiet = now + -options.PauseMin;
        for (int id = FindMember(0); id >= 0; id = FindMember(id + 1))
        {
            ref readonly Entry entry = ref _entries[id];
            if (entry.HeardAt < quiet && entry.Rhythm.Phi(now - entry.HeardAt, expected, options.PauseMin) > options.PhiMax)
            {
                suspects.Add((new ClientId(id), entry.Incarnation));
            }
        }

        return suspects;
    }

    /// <summary>
    /// Compensates for a period in which the aggregator itself was stalled, so that the period does not count towards the
    /// members' heartbeat timeouts.
    /// </summary>
    public void Excuse(TimeSpan standstill, Instant now)
    {
        foreach (ref Entry entry in _entries.AsSpan())
        {
            Instant heard = entry.HeardAt + standstill;
            entry.HeardAt = heard < now ? heard : now;
        }
    }

    public Instant HeardAt(ClientId client) => _entries[client.Value].HeardAt;

    internal bool IsBusy(ClientId client) => _entries[client.Value].IsBusy;

    /// <inheritdoc cref="HeartbeatRhythm.IsLate"/>
    internal bool IsLate(ClientId client, Instant now, TimeSpan expected) =>
        _entries[client.Value].Rhythm.IsLate(now - HeardAt(client), expected);

    private bool Has(ClientId client) =>
        (uint)client.Value < (uint)_entries.Length && (_members[client.Value / 64] & (1UL << client.Value)) != 0;

    /// <summary>Returns the lowest number of a member that is at least the given one, or -1.</summary>
    private int FindMember(int from)
    {
        // A shift of a 64-bit word takes its count modulo 64.
        ulong wanted = ulong.MaxValue << from;
        for (int word = from / 64; word < _members.Length; word++)
        {
            if ((_members[word] & wanted) is not 0 and var found)
            {
                return (word * 64) + (int)ulong.TrailingZeroCount(found);
            }

            wanted = ulong.MaxValue;
        }

        return -1;
    }

    private ref Entry EntryOf(ClientId client)
    {
        if ((uint)client.Value >= PopulationMax)
        {
            throw new ArgumentOutOfRangeException(nameof(client), client.Value, "Site numbers must be from 0 to "
                + $"{PopulationMax - 1}.");
        }

        if (client.Value >= _entries.Length)
        {
            Array.Resize(ref _entries, Math.Max(client.Value + 1, Math.Max(16, _entries.Length * 2)));
            Array.Resize(ref _members, (_entries.Length / 64) + 1);
        }

        return ref _entries[client.Value];
    }

    private struct Entry
    {
        public bool IsBusy;
        public bool IsOverdue;
        public bool IsAway;
        public bool IsUnfit;
        public HeartbeatRhythm Rhythm;
        public Incarnation Incarnation;
        public long Examples;
        public Instant HeardAt;
    }
}

internal enum JoinOutcome
{
    Joined,
    StillHere,

    /// <summary>A known site joined with a newer incarnation. The older incarnation is considered lost.</summary>
    Restarted,

    /// <summary>The site's process is older than one that has already joined, so the older process must stop.</summary>
    Superseded,
}
