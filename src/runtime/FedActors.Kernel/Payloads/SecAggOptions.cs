namespace FedActors.Core.SecureAggregation;

/// <summary>A run's secure aggregation options.</summary>
internal sealed record SecAggOptions
{
    /// <summary>The width of each element of a masked update, in bits. An element takes four bytes, like a float32.</summary>
    public const int RingBits = 32;

    public SecAggKind Kind { get; init; } = SecAggKind.SecaggPlus;

    /// <summary>
    /// Whether any majority of a cohort that reaches the run's quorum can unmask its sum, even two sites. The masks then withstand
    /// only as many colluders as that leaves room for.
    /// </summary>
    internal bool FollowsQuorum { get; init; }

    /// <summary>The fewest sites in a sum.</summary>
    internal int SitesMin => FollowsQuorum ? SecAggSetting.PairSize : SecAggSetting.CohortMin;

    /// <summary>The fraction of a cohort that may drop out, in [0, 1).</summary>
    public double DropoutRate { get; init; } = 0.2;

    /// <summary>The fraction of a cohort that may collude with the aggregator, in [0, 1).</summary>
    public double CorruptionRate { get; init; } = 0.1;

    /// <summary>The timeout for replies in a stage that involves no training.</summary>
    public TimeSpan StageTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The length of Paillier keys in bits. 2,048 bits give about 112 bits of security, and 3,072 give 128.</summary>
    public int KeyBits { get; init; } = PaillierPublicKey.BitsMin;

    /// <summary>The number of values in an update, d. The host sets it from the model.</summary>
    public int Dimension { get; init; }

    /// <summary>
    /// The maximum weight of an update. An update trained on more examples than this gets the maximum weight. Halving this
    /// limit gives the values one more bit of precision.
    /// </summary>
    public long WeightMax { get; init; } = 1000;

    /// <summary>Returns the fewest sites that can unmask a sum if the masks follow the quorum.</summary>
    /// <remarks>Only a majority keeps a seed node from unmasking two sums of one attempt.</remarks>
    internal static int CountSurvivorsMin(int cohort, int quorum) => Math.Max(quorum, (cohort / 2) + 1);
}

/// <summary>The secure aggregation protocol.</summary>
internal enum SecAggKind
{
    /// <summary>Every client shares secrets with every other client (Bonawitz et al. 2017).</summary>
    Secagg,

    /// <summary>
    /// Each client shares secrets with its neighbours in a random regular graph (Bell et al. 2020). Small cohorts use the
    /// complete graph.
    /// </summary>
    SecaggPlus,

    /// <summary>
    /// Updates are encrypted for several key holders in the cohort. Decrypting the sum takes a threshold number of these key
    /// holders. Suitable for small models.
    /// </summary>
    Paillier,
}

/// <summary>The secure aggregation parameters of a task.</summary>
/// <param name="NoiseDeviation">
/// The standard deviation of the noise that the client adds to each element, in fixed-point units; null for no noise.
/// </param>
/// <param name="CountDeviation">
/// The standard deviation of the noise that the client adds to the count of unclipped updates; null if unclipped updates are
/// not counted.
/// </param>
internal sealed record MaskedTask(
    SecAggSetting Setting, long? NoiseDeviation, NoiseKind Noise = NoiseKind.DiscreteGaussian, long? CountDeviation = null);

/// <summary>
/// Adds a client's share of distributed privacy noise to a chunk of its quantised update, before masking. The delegate is
/// called for each chunk in order, and never for the weight element.
/// </summary>
internal delegate void RingNoise(Span<long> values);
