namespace FedActors.Cluster.Relaying;

/// <summary>
/// Tracks which members are connected to which seed nodes, and how long each disconnected member has been away. A member that
/// switches seed nodes is briefly connected to both. Thread-safe.
/// </summary>
internal sealed class ConnectedMembers(TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<MemberName, MemberName[]> _at = [];
    private readonly Dictionary<MemberName, long> _left = [];
    private readonly HashSet<MemberName> _expelled = [];

    public IReadOnlyList<MemberName> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _at.Keys];
            }
        }
    }

    /// <summary>Returns the seed node of the member's newest connection, or null if it has no connection.</summary>
    public MemberName? Of(MemberName member)
    {
        lock (_lock)
        {
            return _at.TryGetValue(member, out MemberName[]? seeds) ? seeds[^1] : null;
        }
    }

    public bool IsAt(MemberName member, MemberName seed)
    {
        lock (_lock)
        {
            return _at.TryGetValue(member, out MemberName[]? seeds) && seeds.Contains(seed);
        }
    }

    /// <summary>Whether the member's certificate was revoked and it has not reconnected.</summary>
    public bool IsExpelled(MemberName member)
    {
        lock (_lock)
        {
            return _expelled.Contains(member) && !_at.ContainsKey(member);
        }
    }

    /// <summary>
    /// Returns how long a member has been disconnected; zero if it is connected. For a member that never connected, the time is
    /// measured from the first call for that member.
    /// </summary>
    public TimeSpan AwayFor(MemberName member)
    {
        lock (_lock)
        {
            return _at.ContainsKey(member) ? TimeSpan.Zero
                : _expelled.Contains(member) ? TimeSpan.MaxValue
                : time.GetElapsedTime(_left.TryGetValue(member, out long left) ? left : _left[member] = time.GetTimestamp());
        }
    }

    /// <summary>Records that a member's certificate was revoked. The member may reconnect with a new certificate.</summary>
    public void Expel(MemberName member)
    {
        lock (_lock)
        {
            _expelled.Add(member);
        }
    }

    public void Enter(MemberName member, MemberName seed)
    {
        lock (_lock)
        {
            _at[member] = [.. Others(member, seed), seed];
            _left.Remove(member);
            _expelled.Remove(member);
        }
    }

    /// <summary>Records that a member has disconnected from one seed node. It may still be connected to another.</summary>
    public void Leave(MemberName member, MemberName seed)
    {
        lock (_lock)
        {
            if (Others(member, seed) is { Length: > 0 } others)
            {
                _at[member] = others;
            }
            else if (_at.Remove(member))
            {
                _left[member] = time.GetTimestamp();
            }
        }
    }

    /// <summary>Records that a seed node is gone, which disconnects all members that were connected to it.</summary>
    public void LeaveAll(MemberName seed)
    {
        foreach (MemberName member in All)
        {
            Leave(member, seed);
        }
    }

    private MemberName[] Others(MemberName member, MemberName seed) => [.. _at.GetValueOrDefault(member, []).Where(other => other != seed)];
}
