namespace FedActors.Core.SecureAggregation;

/// <summary>How the rounds of a run are aggregated without anybody's seeing an update.</summary>
public sealed record SecAggOptions
{
    /// <summary>The ring that masked bodies live in: four bytes an element, as many as a float takes.</summary>
    public const int RingBits = 32;

    public SecAggKind Kind { get; init; } = SecAggKind.SecaggPlus;

    /// <summary>The share of a cohort that may drop out, in [0, 1).</summary>
    public double DropoutRate { get; init; } = 0.2;

    /// <summary>The share of a cohort that may collude with the aggregator, in [0, 1).</summary>
    public double CorruptionRate { get; init; } = 0.1;

    /// <summary>How long a stage without training waits for those who have not answered.</summary>
    public TimeSpan StageTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The length of Paillier keys in bits; 2,048 are taken for as strong as 112 bits of a block cipher's key, 3,072 for 128.</summary>
    public int KeyBits { get; init; } = PaillierPublicKey.BitsMin;

    /// <summary>d: set by the host, which knows the model.</summary>
    public int Dimension { get; init; }

    /// <summary>The greatest weight that counts: examples beyond it do not. One byte less of it is one bit more for values.</summary>
    public long WeightMax { get; init; } = 1000;
}

/// <summary>How updates are hidden: who shares secrets with whom.</summary>
public enum SecAggKind
{
    /// <summary>Everybody with everybody: Bonawitz et al. 2017.</summary>
    Secagg,

    /// <summary>Everybody with some, over a random regular graph: Bell et al. 2020. Small cohorts are complete here too.</summary>
    SecaggPlus,

    /// <summary>
    /// Nobody with anybody: updates are encrypted for several clients of the cohort, of whom a threshold open their sum. For small models.
    /// </summary>
    Paillier,
}

/// <summary>What a round whose updates are hidden asks of a client beside training.</summary>
/// <param name="NoiseDeviation">Standard deviation of the noise that the client adds to each element, in units of the ring; null for none.</param>
/// <param name="CountDeviation">Standard deviation of its noise on the count of updates within the clip bound; null where they are not counted.</param>
public sealed record MaskedTask(
    SecAggSetting Setting, long? NoiseDeviation, NoiseKind Noise = NoiseKind.DiscreteGaussian, long? CountDeviation = null);

/// <summary>
/// Adds a client's share of distributed privacy noise to a stretch of its quantised update, before the update is masked. It is called for one stretch after the
/// other, in order, and never for the weight.
/// </summary>
public delegate void RingNoise(Span<long> values);
