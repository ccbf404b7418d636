using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Clients;

/// <summary>
/// Differential privacy of single examples in local training: each example's gradient is clipped, and Gaussian noise is added to their sums, by one of
/// two mechanisms.
/// </summary>
/// <remarks>
/// M. Abadi et al., "Deep learning with differential privacy", CCS 2016, algorithm 1. Neighbouring data sets differ by one example added or
/// removed; how many examples a centre has is taken as known, since the federation weighs updates by it. P. Kairouz et al., "Practical and
/// private (deep) learning without sampling or shuffling", ICML 2021: there a neighbour has one example that adds no gradient, so that all others
/// stay in their batches.
/// </remarks>
public sealed record ExamplePrivacy
{
    /// <summary>With what its initializer says.</summary>
    public ExamplePrivacy()
    {
    }

    /// <summary>As JSON says it: what may be left out has its default here, since generated readers pass over initializers.</summary>
    [JsonConstructor, SetsRequiredMembers]
    public ExamplePrivacy(double clipNorm, double noiseMultiplier, double delta, ExampleMechanism mechanism = ExampleMechanism.Sgd, int restartEpochs = 1) =>
        (ClipNorm, NoiseMultiplier, Delta, Mechanism, RestartEpochs) = (clipNorm, noiseMultiplier, delta, mechanism, restartEpochs);

    /// <summary>C: no example's gradient is longer than this Euclidean norm; positive and finite.</summary>
    [Range(1e-20, 1e20, MaximumIsExclusive = true)]
    public required double ClipNorm { get; init; }

    /// <summary>z: the noise on each coordinate of the sum has the standard deviation z x C; positive and finite (0 only clips, and protects nobody).</summary>
    [Range(double.Epsilon, 1e6, MaximumIsExclusive = true)]
    public required double NoiseMultiplier { get; init; }

    /// <summary>The delta at which a centre states what it has spent, in (0, 1); smaller than one over its examples, or it says little.</summary>
    [Range(double.Epsilon, 1, MaximumIsExclusive = true)]
    public double Delta { get; init; } = 1e-5;

    /// <summary>DP-SGD, or DP-FTRL for centres that cannot sample.</summary>
    [DefaultValue(ExampleMechanism.Sgd)]
    public ExampleMechanism Mechanism { get; init; }

    /// <summary>With DP-FTRL, after how many passes over the examples a new tree of noise begins; 0 keeps one tree for a whole task.</summary>
    [DefaultValue(1)]
    public int RestartEpochs { get; init; } = 1;
}

/// <summary>How local training protects single examples.</summary>
public enum ExampleMechanism
{
    /// <summary>DP-SGD (Abadi et al. 2016): batches are secret random samples, and every step has noise of its own.</summary>
    Sgd,

    /// <summary>DP-FTRL (Kairouz et al. 2021): batches in a fixed order, which need not be secret, and noise of a tree over the sums of gradients.</summary>
    Ftrl,
}
