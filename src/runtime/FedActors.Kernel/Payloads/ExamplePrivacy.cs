using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Clients;

/// <summary>
/// The settings for example-level differential privacy in local training. Each example's gradient is clipped, and Gaussian
/// noise is added to the gradient sums, using either DP-SGD or DP-FTRL.
/// </summary>
/// <remarks>
/// DP-SGD: M. Abadi et al., "Deep learning with differential privacy", CCS 2016, algorithm 1. Neighbouring data sets differ by
/// one added or removed example. A site's example count is treated as public, because the federation uses it to weight updates.
/// DP-FTRL: P. Kairouz et al., "Practical and private (deep) learning without sampling or shuffling", ICML 2021. There, a
/// neighbouring data set replaces one example's gradient with zero, so that all other examples stay in their batches.
/// </remarks>
public sealed record ExamplePrivacy
{
    /// <summary>Creates an instance for use with an object initialiser.</summary>
    public ExamplePrivacy()
    {
    }

    /// <summary>
    /// The JSON constructor. It repeats the defaults of optional members, because source-generated readers ignore property
    /// initialisers.
    /// </summary>
    [JsonConstructor, SetsRequiredMembers]
    public ExamplePrivacy(double clipNorm, double noiseMultiplier, double delta, ExampleMechanism mechanism = ExampleMechanism.Sgd, int restartEpochs = 1) =>
        (ClipNorm, NoiseMultiplier, Delta, Mechanism, RestartEpochs) = (clipNorm, noiseMultiplier, delta, mechanism, restartEpochs);

    /// <summary>The clip bound C: the maximum Euclidean norm of one example's gradient; positive and finite.</summary>
    [Range(1e-20, 1e20, MaximumIsExclusive = true)]
    public required double ClipNorm { get; init; }

    /// <summary>
    /// The noise multiplier z. The noise on each coordinate of the gradient sum has standard deviation z * C, where C is the
    /// clip bound. The multiplier must be positive and finite, because clipping alone gives no privacy.
    /// </summary>
    [Range(double.Epsilon, 1e6, MaximumIsExclusive = true)]
    public required double NoiseMultiplier { get; init; }

    /// <summary>
    /// The delta at which a site reports its spent epsilon, in (0, 1). The guarantee is meaningful only if delta is below 1 /
    /// (number of examples).
    /// </summary>
    [Range(double.Epsilon, 1, MaximumIsExclusive = true)]
    public double Delta { get; init; } = 1e-5;

    /// <summary>The privacy mechanism: DP-SGD, or DP-FTRL for sites that cannot sample batches randomly.</summary>
    [DefaultValue(ExampleMechanism.Sgd)]
    public ExampleMechanism Mechanism { get; init; }

    /// <summary>
    /// With DP-FTRL, the number of epochs after which the noise tree restarts; 0 uses one tree for the whole task.
    /// </summary>
    [DefaultValue(1)]
    public int RestartEpochs { get; init; } = 1;
}

/// <summary>The mechanism by which local training protects individual examples.</summary>
public enum ExampleMechanism
{
    /// <summary>DP-SGD (Abadi et al. 2016): batches are secret random samples, and every step adds independent noise.</summary>
    Sgd,

    /// <summary>
    /// DP-FTRL (Kairouz et al. 2021): batches have a fixed order, which need not be secret, and tree aggregation adds noise to
    /// the gradient sums.
    /// </summary>
    Ftrl,
}
