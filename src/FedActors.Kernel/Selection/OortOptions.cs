namespace FedActors.Core.Selection;

public sealed record OortOptions
{
    /// <summary>epsilon: the fraction of the first cohort that is reserved for unexplored sites, in [0, 1].</summary>
    public double Exploration { get; init; } = 0.9;

    /// <summary>The factor by which the exploration fraction decays each round, in (0, 1].</summary>
    public double ExplorationDecay { get; init; } = 0.98;

    public double ExplorationMin { get; init; } = 0.2;

    /// <summary>The initial fraction of explored sites that count as fast enough, in (0, 1].</summary>
    public double InTime { get; init; } = 0.3;

    /// <summary>alpha: the utility of a site that is k times too slow is divided by k^alpha. Zero disables the penalty.</summary>
    public double SlowPenalty { get; init; } = 2;

    /// <summary>W: the number of rounds over which the pacer compares utility; at least 1.</summary>
    public int PacerRounds { get; init; } = 20;

    /// <summary>Delta: the amount by which the pacer raises <see cref="InTime"/> if utility has fallen, in [0, 1].</summary>
    public double PacerStep { get; init; } = 0.1;

    /// <summary>f: the weight of fairness (preferring rarely selected sites) relative to utility, in [0, 1].</summary>
    public double Fairness { get; init; }

    /// <summary>
    /// A site whose updates have been counted more often than this is selected only if there are too few other sites; 0 for no
    /// limit.
    /// </summary>
    public int CountedMax { get; init; }
}
