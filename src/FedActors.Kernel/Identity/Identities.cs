using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Identity;

/// <summary>
/// The dense number of a centre within a run's population. The roster ties it to the site's name once; machines and messages then
/// carry four bytes instead of a string.
/// </summary>
/// <param name="Value">Zero or more.</param>
public readonly record struct ClientId(int Value) : IComparable<ClientId>
{
    /// <inheritdoc/>
    public int CompareTo(ClientId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => $"client-{Value}";
}

/// <summary>Which life of a process this is: a restarted node has a greater incarnation than before, and the greatest one wins.</summary>
/// <param name="Value">One or more for a living process.</param>
public readonly record struct Incarnation(long Value) : IComparable<Incarnation>
{
    public int CompareTo(Incarnation other) => Value.CompareTo(other.Value);

    public override string ToString() => $"#{Value}";
}

/// <summary>Who a centre is: the name people know it by, and the number that machines and messages carry instead.</summary>
/// <param name="Name">1 to 63 characters of a-z, 0-9 and hyphen; what its certificate says.</param>
/// <param name="Client">Its number, from its certificate too, so that the same kits give the same run wherever they join first.</param>
public readonly record struct SiteName(string Name, ClientId Client)
{
    public override string ToString() => $"{Name} ({Client})";
}

/// <summary>A site that has joined at least once.</summary>
/// <param name="Incarnation">How many lives it has had, the present one included.</param>
/// <param name="FirstSeen">When it first joined, by the store's clock.</param>
/// <param name="LastSeen">When its present process first connected, by the store's clock.</param>
public sealed record RegisteredSite(SiteName Site, Incarnation Incarnation, DateTimeOffset FirstSeen, DateTimeOffset LastSeen);

/// <summary>Names one piece of local training: the key by which a task, its update and every answer to it are idempotent.</summary>
/// <param name="Slot">The client's place in the cohort, counted from 0.</param>
public readonly record struct TaskKey([property: Range(1, int.MaxValue)] RoundNumber Round, int Attempt, int Slot) : IComparable<TaskKey>
{
    public int CompareTo(TaskKey other) => (Round.Value, Attempt, Slot).CompareTo((other.Round.Value, other.Attempt, other.Slot));

    public override string ToString() => $"round {Round} attempt {Attempt} slot {Slot}";
}

/// <summary>The number of a round within its run, counted from 1; 0 names the initial model, before any round.</summary>
/// <param name="Value">Zero or more.</param>
public readonly record struct RoundNumber(int Value) : IComparable<RoundNumber>
{
    /// <summary>Nothing is committed yet.</summary>
    public static RoundNumber Initial => new(0);

    /// <summary>The round after this one.</summary>
    public RoundNumber Next => new(Value + 1);

    /// <inheritdoc/>
    public int CompareTo(RoundNumber other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString();
}

/// <summary>The fencing token of an aggregator's lease: a commit that carries an older epoch than the journal's is refused.</summary>
/// <param name="Value">One or more once a lease was taken.</param>
public readonly record struct Epoch(long Value) : IComparable<Epoch>
{
    public int CompareTo(Epoch other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString();
}
