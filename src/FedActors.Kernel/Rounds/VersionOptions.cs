namespace FedActors.Core.Rounds;

/// <summary>
/// Versions of the model in the place of rounds. Centres train from whichever version was the newest when they were asked, nobody
/// waits for them, and as soon as the buffer is full its updates make the next version.
/// </summary>
/// <remarks>
/// FedBuff: J. Nguyen et al., "Federated learning with buffered asynchronous aggregation", AISTATS 2022, Algorithm 1. FedAsync:
/// C. Xie, S. Koyejo, I. Gupta, "Asynchronous federated optimization", 2019, Algorithm 1. Deviations: weights are integers in
/// units of 2^-28, so that sums stay exact; a centre trains from one version once, because its second training would be the first
/// again.
/// </remarks>
public sealed record VersionOptions
{
    /// <summary>The weight of an update that counts in full: the greatest power of two that a weight may be.</summary>
    public const long FullWeight = 1L << 28;

    /// <summary>
    /// K: how many updates make a version, 1 or more. It is also what their sum is divided by, whoever is in it.
    /// </summary>
    public int BufferSize { get; init; } = 10;

    /// <summary>What staleness takes of an update's weight.</summary>
    public StalenessDiscount Discount { get; init; } = new();

    /// <summary>
    /// Updates that started from a version so many before the newest still count; older ones are refused and their centres asked
    /// anew.
    /// </summary>
    public int StalenessMax { get; init; } = 100;

    /// <summary>
    /// FedAsync: centres send their models and not what has changed, and the server mixes them with its own, x = (1 - a) x + a
    /// x_new.
    /// </summary>
    public bool Mixes { get; init; }

    /// <summary>alpha in (0, 1]: the share of an update without staleness; 1 in FedBuff.</summary>
    public double MixingRate { get; init; } = 1;

    /// <summary>The integer weight of an update of that staleness, 1 or more.</summary>
    /// <param name="staleness">How many versions older than the newest the one was that it started from.</param>
    /// <param name="full">The weight of one that counts in full.</param>
    public long WeightOf(int staleness, long full = FullWeight) => Math.Max(1, (long)Math.Round(MixingRate * Discount.Of(staleness) * full));

    /// <summary>Which setting is out of range, as a sentence that begins with its name; null where none is.</summary>
    internal string? Validate() =>
        BufferSize is < 1 or > 1 << 20 ? $"buffer is {BufferSize}; allowed: 1 to {1 << 20}"
        : !(MixingRate is > 0 and <= 1) ? $"alpha is {MixingRate}; allowed: above 0, at most 1"
        : !(Discount.Exponent is > 0 and <= 100) ? $"exponent is {Discount.Exponent}; allowed: above 0, at most 100: older updates must not count for more"
        : !(Discount.HingeSlope is > 0 and <= 1e6) ? $"hinge.slope is {Discount.HingeSlope}; allowed: above 0, at most 1e6: older updates must not count for more"
        : Discount.HingeDelay is < 0 or > 1000 ? $"hinge.delay is {Discount.HingeDelay}; allowed: 0 to 1000"
        : StalenessMax is < 1 or > 1000 ? $"staleness-max is {StalenessMax}; allowed: 1 to 1000"
        : null;
}
