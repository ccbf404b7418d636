namespace FedActors.Core.Membership;

/// <summary>
/// Members that have lost their session, ordered by the end of their reconnect grace period. Only the latest entry of each
/// member is valid.
/// </summary>
internal sealed class AwayMembers
{
    private readonly PriorityQueue<AwayMember, (Instant Until, long Arrival)> _order = new();
    private readonly Dictionary<ClientId, Instant> _until = [];
    private long _arrivals;

    /// <summary>The time at which the next grace period ends, or null if no member is disconnected.</summary>
    public Instant? Next
    {
        get
        {
            while (_order.TryPeek(out AwayMember first, out _))
            {
                if (IsAway(first.Client, first.Until))
                {
                    return first.Until;
                }

                _order.Dequeue();
            }

            return null;
        }
    }

    public void Add(AwayMember member)
    {
        _until[member.Client] = member.Until;
        _order.Enqueue(member, (member.Until, _arrivals++));
    }

    /// <summary>Extends every grace period.</summary>
    public void Postpone(TimeSpan delay)
    {
        AwayMember[] members = [.. _order.UnorderedItems.OrderBy(item => item.Priority).Select(item => item.Element)
            .Where(member => IsAway(member.Client, member.Until))];
        _order.Clear();
        Array.ForEach(members, member => Add(member with { Grace = member.Grace + delay, Until = member.Until + delay }));
    }

    public bool Contains(ClientId client) => _until.ContainsKey(client);

    /// <summary>Stops tracking a member that has reconnected or has been declared lost for another reason.</summary>
    public bool Remove(ClientId client) => _until.Remove(client);

    /// <summary>Removes and returns a member whose grace period has expired. Returns null if there is none.</summary>
    public AwayMember? TakeExpired(Instant now)
    {
        if (Next is not { } until || until > now)
        {
            return null;
        }

        AwayMember member = _order.Dequeue();
        _until.Remove(member.Client);
        return member;
    }

    private bool IsAway(ClientId client, Instant until) => _until.TryGetValue(client, out Instant known) && known == until;
}

internal readonly record struct AwayMember(ClientId Client, Incarnation Incarnation, TimeSpan Grace, Instant Until);
