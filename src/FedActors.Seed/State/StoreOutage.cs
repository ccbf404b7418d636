namespace FedActors.Seed.State;

/// <summary>A period in which this seed node cannot use its store.</summary>
/// <param name="IsUnconfirmed">Whether the store answers, but its replica does not confirm the commits.</param>
internal sealed record StoreOutage(string Trouble, DateTimeOffset Since, bool IsUnconfirmed)
{
    public Alarm Alarm => IsUnconfirmed ? new Alarm.StoreUnconfirmed(Trouble) : new Alarm.StoreLost(Trouble);
}
