namespace FedActors.Core.Selection;

internal sealed record OortOptions
{
    /// <summary>
    /// The exploration factor (epsilon in the Oort paper): the fraction of the first cohort that is reserved for sites that
    /// have not been tried yet, in [0, 1].
    /// </summary>
    public double Exploration { get; init; } = 0.9;

    /// <summary>The factor by which the exploration fraction decays each round, in (0, 1].</summary>
    public double ExplorationDecay { get; init; } = 0.98;

    public double ExplorationMin { get; init; } = 0.2;

    /// <summary>The initial fraction of the previously tried sites that Oort treats as fast enough, in (0, 1].</summary>
    public double InTime { get; init; } = 0.3;

    /// <summary>
    /// The straggler penalty (alpha in the Oort paper): the utility of a site that is k times too slow is divided by k^alpha.
    /// Zero disables the penalty.
    /// </summary>
    public double SlowPenalty { get; init; } = 2;

    /// <summary>The number of rounds over which Oort's pacer compares the total utility (W in the paper); at least 1.</summary>
    public int PacerRounds { get; init; } = 20;

    /// <summary>
    /// The amount by which Oort's pacer raises <see cref="InTime"/> if the total utility has fallen (Delta in the paper), in
    /// [0, 1].
    /// </summary>
    public double PacerStep { get; init; } = 0.1;

    /// <summary>
    /// The weight of fairness (preferring rarely selected sites) relative to utility, in [0, 1]. This is f in the Oort paper.
    /// </summary>
    public double Fairness { get; init; }

    /// <summary>
    /// A site whose updates have been counted more often than this is selected only if there are too few other sites; 0 for no
    /// limit.
    /// </summary>
    public int CountedMax { get; init; }
}
