using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Clients;

/// <summary>A site's training settings for a round: the client-side hyperparameters of FedAvg.</summary>
public sealed record LocalTraining
{
    /// <summary>The number of passes over the local examples (E in FedAvg); at least 1.</summary>
    [Range(1, int.MaxValue)]
    public int Epochs { get; init; } = 1;

    /// <summary>The number of examples per mini-batch (B in FedAvg); 0 uses all examples as one batch.</summary>
    public int BatchSize { get; init; } = 10;

    /// <summary>The local learning rate; positive.</summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double LearningRate { get; init; } = 0.1;

    /// <summary>
    /// The heavy-ball momentum coefficient, in [0, 1). The velocity is reset to zero in every round. Applies to SGD only.
    /// </summary>
    [Range(0, 1, MaximumIsExclusive = true)]
    public double Momentum { get; init; }

    /// <summary>
    /// The L2 penalty coefficient; zero or more. Each parameter, multiplied by this coefficient, is added to its gradient.
    /// </summary>
    [Range(0, double.MaxValue)]
    public double WeightDecay { get; init; }

    /// <summary>The local optimiser: SGD or Adam.</summary>
    public LocalOptimizer Optimizer { get; init; } = LocalOptimizer.Sgd;

    /// <summary>Adam's decay rate for the first moment, in [0, 1).</summary>
    [Range(0, 1, MaximumIsExclusive = true)]
    public double AdamBeta1 { get; init; } = 0.9;

    /// <summary>Adam's decay rate for the second moment, in [0, 1).</summary>
    [Range(0, 1, MaximumIsExclusive = true)]
    public double AdamBeta2 { get; init; } = 0.999;

    /// <summary>Adam's epsilon, which is added to the denominator; positive.</summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double AdamEpsilon { get; init; } = 1e-8;

    /// <summary>
    /// The maximum number of optimiser steps per round; 0 for no limit. The limit lets a slow site deliver partial work.
    /// </summary>
    public int StepsMax { get; init; }

    /// <summary>
    /// Whether to return the mean gradient at the received model instead of training. The gradient covers all local examples,
    /// or one batch if <see cref="StepsMax"/> is 1.
    /// </summary>
    public bool GradientOnly { get; init; }

    /// <summary>
    /// Whether to evaluate the received global model on the local examples before training, which costs one more forward pass.
    /// </summary>
    public bool EvaluateFirst { get; init; }

    /// <summary>
    /// The clip bound. An update with a larger Euclidean norm is scaled down to this norm before it is sent. Positive, or null
    /// for no clipping.
    /// </summary>
    [Range(double.Epsilon, double.MaxValue)]
    public double? ClipNorm { get; init; }

    /// <summary>
    /// If true, the site reports whether its update's norm was within <see cref="ClipNorm"/> before clipping. Adaptive clipping
    /// uses these reports to adjust the bound.
    /// </summary>
    [DefaultValue(false)]
    public bool TellWithinClip { get; init; }

    /// <summary>
    /// Whether the site sends its whole trained model instead of the difference from the global model. FedAsync requires this.
    /// </summary>
    [DefaultValue(false)]
    public bool SendsModel { get; init; }

    /// <summary>
    /// The settings for example-level differential privacy, which protects each of a site's examples from anyone who sees the
    /// site's updates; null to train without it.
    /// </summary>
    public ExamplePrivacy? ExamplePrivacy { get; init; }

    /// <summary>The strategy whose client-side step the site runs; null for plain local training.</summary>
    public StrategyTerms? Strategy { get; init; }

    /// <summary>How the update is compressed before it is sent.</summary>
    public UpdateCompression Compression { get; init; } = UpdateCompression.None;

    /// <summary>The per-class weights in the loss; null for equal weights.</summary>
    [MaxLength(Clients.ClassWeights.ClassesMax), Range(0, double.MaxValue)]
    public ClassWeights? ClassWeights { get; init; }

    /// <summary>The metric to compute for the received model on the site's held-out examples; null for none.</summary>
    public ModelMeasure? Measure { get; init; }

    /// <summary>Whether the site's script evaluates the received model on its test data and reports the named metrics.</summary>
    [DefaultValue(false)]
    public bool WantsMetrics { get; init; }

    /// <summary>What automatic training asks of the site; null in a run with manual settings.</summary>
    public AutomaticTask? Automatic { get; init; }

    /// <summary>What a Flower app's server tells the site's client, as JSON; null unless that server leads the run.</summary>
    [MaxLength(RoundInstruction.MessageLengthMax)]
    public string? Instruction { get; init; }

    /// <summary>Whether the task needs a backward pass, and therefore more memory than scoring does.</summary>
    internal bool Trains => Automatic?.Sums is null;

    /// <summary>Returns the number of optimiser steps for a site with the given number of examples; at least 1.</summary>
    public int StepsOn(long examples)
    {
        double batches = BatchSize == 0 ? 1 : Math.Ceiling((double)examples / BatchSize);
        double steps = Math.Min(batches * Epochs, int.MaxValue);
        return (int)Math.Max(1, StepsMax > 0 ? Math.Min(steps, StepsMax) : steps);
    }

    /// <summary>Returns the number of steps in one epoch over the given number of examples; at least 1.</summary>
    public int StepsPerPass(long examples) =>
        BatchSize == 0 || GradientOnly || BatchSize >= examples ? 1 : (int)Math.Min(int.MaxValue, (examples + BatchSize - 1) / BatchSize);

    /// <summary>
    /// Returns the probability, in (0, 1], that an example is in a step's batch under <see cref="ExamplePrivacy"/>. Batches
    /// then have <see cref="BatchSize"/> examples on average.
    /// </summary>
    public double SamplingRateOn(long examples) =>
        BatchSize == 0 || GradientOnly || BatchSize >= examples ? 1 : (double)BatchSize / examples;
}

/// <summary>The optimiser that a site runs on its local data.</summary>
public enum LocalOptimizer
{
    /// <summary>Stochastic gradient descent, with optional heavy-ball momentum.</summary>
    Sgd,

    /// <summary>Adam (Kingma and Ba 2015) with bias correction; its moments start at zero in every round.</summary>
    Adam,
}

/// <summary>
/// Additional terms of the local objective. With loss F, training minimises F(w) + mu/2 |w - anchor|^2 + dot(correction, w).
/// </summary>
public sealed record LocalObjective
{
    /// <summary>The coefficient mu of the proximal term, which pulls the model towards the anchor; zero or more.</summary>
    public double Proximal { get; init; }

    /// <summary>The centre of the proximal term, as float32[d]; null to use the model that training starts from.</summary>
    public float[]? Anchor { get; init; }

    /// <summary>A float32[d] vector that is added to every gradient; null for no correction.</summary>
    public float[]? Correction { get; init; }

    /// <summary>
    /// Classes whose target in each row is the probability that the anchor predicts, instead of zero. The row's label gets the
    /// rest. Null for none.
    /// </summary>
    internal IReadOnlyList<int>? DistilledClasses { get; init; }

    /// <summary>The most that the distilled classes take from a row's label, so that a wrong teacher cannot overrule it.</summary>
    internal const double DistilledMax = 0.5;
}
