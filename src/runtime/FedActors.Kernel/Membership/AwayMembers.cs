namespace FedActors.Core.Membership;

/// <summary>
/// Members that have lost their session, ordered by the end of their reconnect grace period. Only the latest entry of each
/// member is valid.
/// </summary>
internal sealed class AwayMembers
{
    private readonly Queue<(ClientId Client, Incarnation Incarnation, Instant Until)> _order = new();
    private readonly Dictionary<ClientId, Instant> _until = [];

    /// <summary>The time at which the next grace period ends, or null if no member is disconnected.</summary>
    public Instant? Next
    {
        get
        {
            while (_order.TryPeek(out (ClientId Client, Incarnation Incarnation, Instant Until) first))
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

    public void Add(ClientId client, Incarnation incarnation, Instant until)
    {
        _until[client] = until;
        _order.Enqueue((client, incarnation, until));
    }

    public bool Contains(ClientId client) => _until.ContainsKey(client);

    /// <summary>Stops tracking a member that has reconnected or has been declared lost for another reason.</summary>
    public bool Remove(ClientId client) => _until.Remove(client);

    /// <summary>Removes and returns a member whose grace period has expired. Returns null if there is none.</summary>
    public (ClientId Client, Incarnation Incarnation)? TakeExpired(Instant now)
    {
        if (Next is not { } until || until > now)
        {
            return null;
        }

        (ClientId client, Incarnation incarnation, _) = _order.Dequeue();
        _until.Remove(client);
        return (client, incarnation);
    }

    private bool IsAway(ClientId client, Instant until) => _until.TryGetValue(client, out Instant known) && known == until;
}
