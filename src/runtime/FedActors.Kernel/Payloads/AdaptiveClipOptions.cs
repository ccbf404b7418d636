namespace FedActors.Core.Privacy;

/// <summary>Options for a clip bound that tracks a privately estimated quantile of the update norms.</summary>
/// <remarks>G. Andrew, O. Thakkar, B. McMahan, S. Ramaswamy, "Differentially private learning with adaptive clipping", NeurIPS 2021.</remarks>
internal sealed record AdaptiveClipOptions
{
    public bool Enabled { get; init; }

    /// <summary>The target fraction of updates that are not clipped (gamma in the paper), in (0, 1).</summary>
    public double Quantile { get; init; } = 0.5;

    /// <summary>The learning rate of the clip bound (eta_C in the paper); positive.</summary>
    public double LearningRate { get; init; } = 0.2;

    /// <summary>
    /// The standard deviation of the noise on the count of unclipped updates (sigma_b in the paper); null to use the expected
    /// cohort size divided by 20.
    /// </summary>
    public double? CountNoise { get; init; }
}
