namespace FedActors.Core.Rounds;

/// <summary>
/// The settings of an asynchronous run, which has model versions instead of rounds. Each site trains from the version that was
/// newest when the site received its task. As soon as the buffer is full, the buffered updates produce the next version.
/// </summary>
/// <remarks>
/// FedBuff: J. Nguyen et al., "Federated learning with buffered asynchronous aggregation", AISTATS 2022, Algorithm 1. FedAsync:
/// C. Xie, S. Koyejo, I. Gupta, "Asynchronous federated optimization", 2019, Algorithm 1. Differences from the papers: weights
/// are integers in units of 2^-28, so that sums stay exact; a site trains from each version at most once, because training
/// again would give the same update.
/// </remarks>
internal sealed record VersionOptions
{
    /// <summary>
    /// The weight of an update with no staleness discount. This is the largest power of two that is a valid weight.
    /// </summary>
    public const long FullWeight = 1L << 28;

    /// <summary>The number of updates per model version, K; at least 1. The sum is always divided by K.</summary>
    public int BufferSize { get; init; } = 10;

    /// <summary>How staleness reduces an update's weight.</summary>
    public StalenessDiscount Discount { get; init; } = new();

    /// <summary>The maximum staleness, in model versions. Older updates are refused, and their sites get a new task.</summary>
    public int StalenessMax { get; init; } = 100;

    /// <summary>
    /// Whether to use FedAsync: sites send whole models instead of differences, and the server mixes each into the global model
    /// as x = (1 - a) x + a x_new, where a is the mixing weight.
    /// </summary>
    public bool Mixes { get; init; }

    /// <summary>The mixing weight (alpha) of an update with zero staleness, in (0, 1]. It is 1 in FedBuff.</summary>
    public double MixingRate { get; init; } = 1;

    /// <summary>Returns the integer weight of an update with the given staleness; at least 1.</summary>
    /// <param name="staleness">The number of versions between the update's starting version and the newest one.</param>
    /// <param name="full">The weight of an undiscounted update.</param>
    public long WeightOf(int staleness, long full = FullWeight) => Math.Max(1, (long)Math.Round(MixingRate * Discount.Of(staleness) * full));

    /// <summary>Returns a validation error that starts with the setting's name, or null if all settings are in range.</summary>
    internal string? Validate() =>
        BufferSize is < 1 or > 1 << 20 ? $"buffer is {BufferSize}; allowed: 1 to {1 << 20}"
        : !(MixingRate is > 0 and <= 1) ? $"alpha is {MixingRate}; allowed: above 0, at most 1"
        : !(Discount.Exponent is > 0 and <= 100) ? $"exponent is {Discount.Exponent}; allowed: above 0, at most 100, so that "
            + "older updates never outweigh newer ones"
        : !(Discount.HingeSlope is > 0 and <= 1e6) ? $"hinge.slope is {Discount.HingeSlope}; allowed: above 0, at most 1e6, so "
            + "that older updates never outweigh newer ones"
        : Discount.HingeDelay is < 0 or > 1000 ? $"hinge.delay is {Discount.HingeDelay}; allowed: 0 to 1000"
        : StalenessMax is < 1 or > 1000 ? $"staleness-max is {StalenessMax}; allowed: 1 to 1000"
        : null;
}
