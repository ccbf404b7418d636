namespace FedActors.Core.Rounds;

/// <summary>
/// Options for deriving a round's deadline from the durations of recent updates. The result lies between <see cref="AtLeast"/>
/// and the run's configured deadline.
/// </summary>
internal sealed record AdaptiveDeadlineOptions
{
    /// <summary>Whether the deadline adapts. If false, every round uses the run's deadline.</summary>
    public bool Enabled { get; init; }

    /// <summary>The quantile of recent update durations on which the deadline is based, in (0, 1].</summary>
    public double Percentile { get; init; } = 0.9;

    /// <summary>The factor by which the duration quantile is multiplied to get the deadline; at least 1.</summary>
    public double Factor { get; init; } = 2;

    /// <summary>The lower limit for the adaptive deadline.</summary>
    public TimeSpan AtLeast { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The number of recent updates whose durations are used to compute the deadline.</summary>
    public int Window { get; init; } = 200;
}
