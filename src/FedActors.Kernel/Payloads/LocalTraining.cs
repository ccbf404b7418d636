using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Clients;

/// <summary>How a centre trains in a round: the client half of FedAvg's hyper-parameters.</summary>
public sealed record LocalTraining
{
    /// <summary>E: passes over the local examples, one or more.</summary>
    [Range(1, int.MaxValue)]
    public int Epochs { get; init; } = 1;

    /// <summary>B: examples per mini-batch; 0 takes all examples as one batch.</summary>
    public int BatchSize { get; init; } = 10;

    /// <summary>The local step size, positive.</summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double LearningRate { get; init; } = 0.1;

    /// <summary>Heavy-ball momentum in [0, 1); starts at zero in every round. SGD only.</summary>
    [Range(0, 1, MaximumIsExclusive = true)]
    public double Momentum { get; init; }

    /// <summary>L2 penalty: weight_decay x parameter is added to each gradient. Zero or more.</summary>
    [Range(0, double.MaxValue)]
    public double WeightDecay { get; init; }

    /// <summary>SGD or Adam.</summary>
    public LocalOptimizer Optimizer { get; init; } = LocalOptimizer.Sgd;

    /// <summary>Adam's decay of the first moment, in [0, 1).</summary>
    [Range(0, 1, MaximumIsExclusive = true)]
    public double AdamBeta1 { get; init; } = 0.9;

    /// <summary>Adam's decay of the second moment, in [0, 1).</summary>
    [Range(0, 1, MaximumIsExclusive = true)]
    public double AdamBeta2 { get; init; } = 0.999;

    /// <summary>Adam's denominator offset, positive.</summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double AdamEpsilon { get; init; } = 1e-8;

    /// <summary>At most this many optimiser steps per round; 0 sets no bound. Lets a slow centre do less rather than nothing.</summary>
    public int StepsMax { get; init; }

    /// <summary>Do not train, return the mean gradient at the received model: over all local examples, or over one batch where <see cref="StepsMax"/> is 1.</summary>
    public bool GradientOnly { get; init; }

    /// <summary>Also measure the received global model on the local examples before training (one more forward pass).</summary>
    public bool EvaluateFirst { get; init; }

    /// <summary>C: an update longer than this Euclidean norm is scaled down to it before it leaves; positive, or null to send it as it is.</summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double? ClipNorm { get; init; }

    /// <summary>Whether the centre says whether its update was within <see cref="ClipNorm"/>: a clip bound that adapts counts those.</summary>
    [DefaultValue(false)]
    public bool TellWithinClip { get; init; }

    /// <summary>Whether the centre sends its whole model in the place of what has changed: FedAsync mixes models.</summary>
    [DefaultValue(false)]
    public bool SendsModel { get; init; }

    /// <summary>Protects each example of a centre from all who see its updates; null trains without.</summary>
    public ExamplePrivacy? ExamplePrivacy { get; init; }

    /// <summary>Whose half of which strategy the centre does; null where it simply trains.</summary>
    public StrategyTerms? Strategy { get; init; }

    /// <summary>In how few bytes the update leaves the centre.</summary>
    public UpdateCompression Compression { get; init; } = UpdateCompression.None;

    /// <summary>How much an example of each class weighs in the loss; null where all weigh the same.</summary>
    [MaxLength(Clients.ClassWeights.ClassesMax), Range(0, double.MaxValue)]
    public ClassWeights? ClassWeights { get; init; }

    /// <summary>What to measure of the received model on the examples that a site keeps for testing; null measures nothing.</summary>
    public ModelMeasure? Measure { get; init; }

    /// <summary>Whether a site has its script evaluate the received model on its test data, and reports the named metrics.</summary>
    [DefaultValue(false)]
    public bool WantsMetrics { get; init; }

    /// <summary>How many optimiser steps this asks of a centre with so many examples, one or more.</summary>
    public int StepsOn(long examples)
    {
        double batches = BatchSize == 0 ? 1 : Math.Ceiling((double)examples / BatchSize);
        double steps = Math.Min(batches * Epochs, int.MaxValue);
        return (int)Math.Max(1, StepsMax > 0 ? Math.Min(steps, StepsMax) : steps);
    }

    /// <summary>How many steps one pass over so many examples takes, one or more.</summary>
    public int StepsPerPass(long examples) =>
        BatchSize == 0 || GradientOnly || BatchSize >= examples ? 1 : (int)Math.Min(int.MaxValue, (examples + BatchSize - 1) / BatchSize);

    /// <summary>
    /// With <see cref="ExamplePrivacy"/>, the probability with which each of so many examples is in a step's batch: batches then have
    /// <see cref="BatchSize"/> examples on average. In (0, 1].
    /// </summary>
    public double SamplingRateOn(long examples) =>
        BatchSize == 0 || GradientOnly || BatchSize >= examples ? 1 : (double)BatchSize / examples;
}

/// <summary>The optimiser a centre runs on its own data.</summary>
public enum LocalOptimizer
{
    /// <summary>Stochastic gradient descent, with heavy-ball momentum where it is not zero.</summary>
    Sgd,

    /// <summary>Adam (Kingma and Ba 2015) with bias correction; its moments start at zero in every round.</summary>
    Adam,
}

/// <summary>What local training minimises beside the loss F: F(w) + mu/2 |w - anchor|^2 + correction . w.</summary>
public sealed record LocalObjective
{
    /// <summary>mu, zero or more: how strongly the weights are held to the anchor.</summary>
    public double Proximal { get; init; }

    /// <summary>float32[d]; null for the model that training starts from.</summary>
    public float[]? Anchor { get; init; }

    /// <summary>float32[d], added to every gradient; null for zeros.</summary>
    public float[]? Correction { get; init; }
}
