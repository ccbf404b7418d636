using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Identity;

/// <summary>
/// The compact integer identifier of a site within a run's population. The roster maps the identifier to the site's name once,
/// so that state machines and messages carry four bytes instead of a string.
/// </summary>
/// <param name="Value">The site's number; zero or more.</param>
public readonly record struct ClientId(int Value) : IComparable<ClientId>
{
    /// <inheritdoc/>
    public int CompareTo(ClientId other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => $"client-{Value}";
}

/// <summary>
/// The generation number of a node process. A restarted node has a higher incarnation, which supersedes all lower ones.
/// </summary>
/// <param name="Value">The generation number; at least 1 for a running process.</param>
internal readonly record struct Incarnation(long Value) : IComparable<Incarnation>
{
    public int CompareTo(Incarnation other) => Value.CompareTo(other.Value);

    public override string ToString() => $"#{Value}";
}

/// <summary>A site's human-readable name, and the number that identifies the site in state machines and messages.</summary>
/// <param name="Name">The name in the site's certificate: up to 63 bytes of letters, digits and hyphens.</param>
/// <param name="Client">
/// The site's number. Like the name, it comes from the certificate, so a run's result does not depend on the order in which
/// sites join.
/// </param>
internal readonly record struct SiteName(string Name, ClientId Client)
{
    public override string ToString() => $"{Name} ({Client})";
}

/// <summary>A site that has joined at least once.</summary>
/// <param name="Incarnation">The number of times the site's node process has started, including the current start.</param>
/// <param name="FirstSeen">The time at which the site first connected.</param>
/// <param name="LastSeen">The time at which the site's current process first connected, by the store's clock.</param>
internal sealed record RegisteredSite(SiteName Site, Incarnation Incarnation, DateTimeOffset FirstSeen, DateTimeOffset LastSeen);

/// <summary>
/// Identifies one local training task. This is the idempotency key for the task, the resulting update and every reply.
/// </summary>
/// <param name="Slot">The client's zero-based position in the cohort.</param>
internal readonly record struct TaskKey([property: Range(1, int.MaxValue)] RoundNumber Round, int Attempt, int Slot) : IComparable<TaskKey>
{
    public int CompareTo(TaskKey other) => (Round.Value, Attempt, Slot).CompareTo((other.Round.Value, other.Attempt, other.Slot));

    public override string ToString() => $"round {Round} attempt {Attempt} slot {Slot}";
}

/// <summary>The number of a round within its run, starting at 1. Round 0 denotes the initial model.</summary>
/// <param name="Value">The round number; zero or more.</param>
public readonly record struct RoundNumber(int Value) : IComparable<RoundNumber>
{
    /// <summary>Round 0: the state before any round is committed.</summary>
    public static RoundNumber Initial => new(0);

    /// <summary>The round after this one.</summary>
    public RoundNumber Next => new(Value + 1);

    /// <inheritdoc/>
    public int CompareTo(RoundNumber other) => Value.CompareTo(other.Value);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

/// <summary>
/// The fencing token of an aggregator's lease. The journal refuses a commit whose epoch is older than the current epoch.
/// </summary>
/// <param name="Value">The epoch number; at least 1 once a lease has been acquired.</param>
internal readonly record struct Epoch(long Value) : IComparable<Epoch>
{
    public int CompareTo(Epoch other) => Value.CompareTo(other.Value);

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
