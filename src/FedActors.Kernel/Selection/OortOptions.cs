namespace FedActors.Core.Selection;

public sealed record OortOptions
{
    /// <summary>epsilon: the share of the first cohort that goes to centres nobody knows yet, in [0, 1].</summary>
    public double Exploration { get; init; } = 0.9;

    /// <summary>By what the share is multiplied from round to round, in (0, 1].</summary>
    public double ExplorationDecay { get; init; } = 0.98;

    public double ExplorationMin { get; init; } = 0.2;

    /// <summary>The share of the known centres that are quick enough at first, in (0, 1].</summary>
    public double InTime { get; init; } = 0.3;

    /// <summary>alpha: a centre k times too slow counts k^alpha times less, 0 or more; 0 does not mind.</summary>
    public double SlowPenalty { get; init; } = 2;

    /// <summary>W: after so many rounds the pacer looks at what they brought, 1 or more.</summary>
    public int PacerRounds { get; init; } = 20;

    /// <summary>Delta: by how much it raises <see cref="InTime"/> where they brought less than those before, in [0, 1].</summary>
    public double PacerStep { get; init; } = 0.1;

    /// <summary>f: how much having been asked seldom counts beside everything else, in [0, 1].</summary>
    public double Fairness { get; init; }

    /// <summary>A centre that was counted more often than this is asked only where others are lacking; 0 for no bound.</summary>
    public int CountedMax { get; init; }
}
