namespace FedActors.Core.Rounds;

/// <summary>
/// A point in time on the host's monotonic clock. State machines never read a clock; every input comes with a timestamp.
/// </summary>
/// <param name="Microseconds">
/// Microseconds since 1970-01-01 UTC in real runs, or since the start of the simulation in simulated runs.
/// </param>
internal readonly record struct Instant(long Microseconds) : IComparable<Instant>
{
    /// <summary>Adds a duration to an instant.</summary>
    public static Instant operator +(Instant moment, TimeSpan span) => new(moment.Microseconds + (span.Ticks / TimeSpan.TicksPerMicrosecond));

    /// <summary>Returns the duration between two instants.</summary>
    public static TimeSpan operator -(Instant later, Instant earlier) =>
        new((later.Microseconds - earlier.Microseconds) * TimeSpan.TicksPerMicrosecond);

    /// <summary>Whether the first instant is earlier than the second.</summary>
    public static bool operator <(Instant first, Instant second) => first.Microseconds < second.Microseconds;

    /// <summary>Whether the first instant is later than the second.</summary>
    public static bool operator >(Instant first, Instant second) => first.Microseconds > second.Microseconds;

    /// <summary>Whether the first instant is earlier than or equal to the second.</summary>
    public static bool operator <=(Instant first, Instant second) => first.Microseconds <= second.Microseconds;

    /// <summary>Whether the first instant is later than or equal to the second.</summary>
    public static bool operator >=(Instant first, Instant second) => first.Microseconds >= second.Microseconds;

    /// <inheritdoc/>
    public int CompareTo(Instant other) => Microseconds.CompareTo(other.Microseconds);

    /// <inheritdoc/>
    public override string ToString() => $"{Microseconds / 1e6:0.######} s";
}
