using System.Collections.Immutable;

namespace FedActors.Learning.Models;

/// <summary>The specification of a stack of dense layers: sizes, activation, loss and initialisation.</summary>
internal sealed class ModelSpec
{
    private readonly ImmutableArray<int> _sizes;

    private ModelSpec(
        ImmutableArray<int> sizes, Activation activation, Loss loss, Initialisation initialisation, Normalisation normalisation = Normalisation.None,
        int groups = 1)
    {
        if (sizes.Length < 2)
        {
            throw new ArgumentException($"A model needs at least an input and an output size; {sizes.Length} sizes were given.", nameof(sizes));
        }

        if (loss == Loss.BinaryCrossEntropy && sizes[^1] != 1)
        {
            throw new ArgumentException(
                $"Binary cross-entropy needs one output; {sizes[^1]} were given. Use cross-entropy for more classes.", nameof(sizes));
        }

        if (loss == Loss.CrossEntropy && sizes[^1] < 2)
        {
            throw new ArgumentException(
                $"Cross-entropy needs at least two outputs, one per class; {sizes[^1]} was given. Use binary cross-entropy for "
                + "a single output.", nameof(sizes));
        }

        if (groups < 1 || sizes[1..^1].Any(units => units % groups != 0))
        {
            throw new ArgumentException(
                $"Each hidden layer's size must be divisible by the number of groups, {groups}; the hidden sizes are "
                + $"[{InvariantText.Join(", ", sizes[1..^1])}].", nameof(groups));
        }

        _sizes = sizes;
        Groups = groups;
        Activation = activation;
        Loss = loss;
        Initialisation = initialisation;
        Normalisation = normalisation;
        Shape = ShapeOf(sizes, normalisation);
    }

    /// <summary>
    /// The number of features, followed by the number of outputs of each layer. There are at least two sizes, all positive.
    /// </summary>
    public IReadOnlyList<int> Sizes => _sizes;

    public Activation Activation { get; }

    public Loss Loss { get; }

    public Initialisation Initialisation { get; }

    /// <summary>The normalisation before the activation of each hidden layer.</summary>
    public Normalisation Normalisation { get; }

    /// <summary>
    /// The number of separately normalised groups per hidden layer; 1 unless the model uses <see cref="Normalisation.Group"/>.
    /// </summary>
    public int Groups { get; }

    /// <summary>
    /// The tensors <c>layers.N.weight</c>[out, in] and <c>layers.N.bias</c>[out] for N = 0, 1, ..., in this order. A normalised
    /// hidden layer also has <c>layers.N.norm.weight</c>[out] and <c>.bias</c>[out], and with batch normalisation
    /// <c>.running_mean</c>[out] and <c>.running_var</c>[out].
    /// </summary>
    public ModelShape Shape { get; }

    public int Features => _sizes[0];

    public int Outputs => _sizes[^1];

    /// <summary>Creates a multi-layer perceptron, or a linear model if there are only two sizes.</summary>
    /// <param name="sizes">
    /// The number of features, the units of each hidden layer, and the number of outputs; all positive.
    /// </param>
    /// <param name="activation">The activation after every layer except the last.</param>
    /// <param name="loss">The training loss. The last layer is linear, and the loss applies softmax or sigmoid if needed.</param>
    /// <param name="groups">The number of groups for <see cref="Normalisation.Group"/>. It must divide every hidden size.</param>
    /// <exception cref="ArgumentException">
    /// A layer size is not positive or is incompatible with the loss, or the model exceeds the maximum vector length.
    /// </exception>
    public static ModelSpec Mlp(
        ReadOnlySpan<int> sizes, Activation activation, Loss loss, Initialisation initialisation = Initialisation.PyTorch,
        Normalisation normalisation = Normalisation.None, int groups = 1) =>
        new([.. sizes], activation, loss, initialisation, normalisation, normalisation == Normalisation.Group ? groups : 1);

    public static ModelSpec LinearRegression(int features, int outputs = 1, Initialisation initialisation = Initialisation.Zeros) =>
        new([features, outputs], Activation.Relu, Loss.MeanSquaredError, initialisation);

    /// <summary>
    /// Creates a multinomial logistic regression model: one linear output per class, with softmax and cross-entropy loss.
    /// </summary>
    public static ModelSpec SoftmaxRegression(int features, int classes, Initialisation initialisation = Initialisation.Zeros) =>
        new([features, classes], Activation.Relu, Loss.CrossEntropy, initialisation);

    /// <summary>Creates a binary logistic regression model: one sigmoid output, with binary cross-entropy loss.</summary>
    public static ModelSpec LogisticRegression(int features, Initialisation initialisation = Initialisation.Zeros) =>
        new([features, 1], Activation.Relu, Loss.BinaryCrossEntropy, initialisation);

    /// <summary>Creates the initial model. A given random seed produces bit-identical weights on every machine.</summary>
    /// <param name="seed">
    /// The run's random seed. Layer N uses the stream (seed, 0, N, <see cref="RandomPurpose.ModelInitialisation"/>).
    /// </param>
    public ModelVector Initialise(ulong seed)
    {
        var model = new ModelVector(Shape);
        for (int layer = 0; layer + 1 < _sizes.Length && Initialisation != Initialisation.Zeros; layer++)
        {
            var random = new SeededRandom(seed, 0, layer, RandomPurpose.ModelInitialisation);
            double bound = BoundOf(_sizes[layer], _sizes[layer + 1]);
            Fill(model[TensorOf(layer, "weight")], random, bound);
            if (Initialisation == Initialisation.PyTorch)
            {
                Fill(model[TensorOf(layer, "bias")], random, bound);
            }
        }

        foreach (TensorShape tensor in Shape.Tensors.Where(tensor => tensor.Name.EndsWith("norm.weight", StringComparison.Ordinal) || tensor.Name.EndsWith("norm.running_var", StringComparison.Ordinal)))
        {
            model[tensor].Fill(1);
        }

        return model;
    }

    /// <summary>Returns a layer's weight, bias or normalisation tensor by name.</summary>
    internal TensorShape TensorOf(int layer, string name) =>
        Shape.Find($"layers.{layer}.{name}") ?? throw new Core.InvariantBrokenException($"Layer {layer} has no tensor {name}.");

    /// <summary>Throws if the examples' features or targets do not match the model.</summary>
    internal void ThrowIfDoesNotFit(ExampleSet examples)
    {
        if (examples.FeatureCount != Features)
        {
            throw new ArgumentException($"The model takes {Features} features; the examples have {examples.FeatureCount}.", nameof(examples));
        }

        (bool fits, string needed) = Loss switch
        {
            Loss.CrossEntropy => (examples.IsClassification && examples.ClassCount <= Outputs, $"class labels for at most {Outputs} classes"),
            Loss.BinaryCrossEntropy => (examples.IsClassification && examples.ClassCount <= 2, "class labels for 2 classes"),
            _ => (!examples.IsClassification && examples.TargetCount == Outputs, $"{Outputs} regression targets"),
        };
        if (!fits)
        {
            string found = examples.IsClassification
                ? $"class labels for {examples.ClassCount} classes"
                : $"{examples.TargetCount} regression targets";
            throw new ArgumentException(
                $"The model's loss function, {Loss}, needs {needed}; the examples have {found}.", nameof(examples));
        }
    }

    private static ModelShape ShapeOf(ImmutableArray<int> sizes, Normalisation normalisation)
    {
        List<(string, int[])> tensors = [];
        for (int layer = 0; layer + 1 < sizes.Length; layer++)
        {
            tensors.Add(($"layers.{layer}.weight", [sizes[layer + 1], sizes[layer]]));
            tensors.Add(($"layers.{layer}.bias", [sizes[layer + 1]]));
            string[] ofNorm = layer + 2 == sizes.Length ? [] : normalisation switch
            {
                Normalisation.Batch => ["weight", "bias", "running_mean", "running_var"],
                Normalisation.Layer or Normalisation.Group => ["weight", "bias"],
                _ => [],
            };
            tensors.AddRange(ofNorm.Select(name => ($"layers.{layer}.norm.{name}", new[] { sizes[layer + 1] })));
        }

        return ModelShape.Of([.. tensors]).WithBuffers(ModelShape.IsRunningStatistic);
    }

    private static void Fill(Span<float> values, SeededRandom random, double bound)
    {
        foreach (ref float value in values)
        {
            value = (float)(((2 * random.NextDouble()) - 1) * bound);
        }
    }

    private double BoundOf(int inputs, int outputs) => Initialisation switch
    {
        Initialisation.GlorotUniform => Math.Sqrt(6.0 / ((double)inputs + outputs)),
        Initialisation.HeUniform => Math.Sqrt(6.0 / inputs),
        _ => 1 / Math.Sqrt(inputs),
    };
}

/// <summary>The element-wise activation function between the layers of a multi-layer perceptron.</summary>
internal enum Activation
{
    /// <summary>The rectifier, max(x, 0). The derivative at 0 is taken as 0, and NaN is preserved.</summary>
    Relu,
    Tanh,

    /// <summary>The logistic function, 1 / (1 + exp(-x)).</summary>
    Sigmoid,
}

/// <summary>How the initial weights are chosen. n_in and n_out are a layer's numbers of inputs and outputs.</summary>
internal enum Initialisation
{
    /// <summary>Weights and biases uniform in ±1/sqrt(n_in), as in PyTorch's Linear (kaiming_uniform with a = sqrt 5).</summary>
    PyTorch,

    /// <summary>Weights uniform in ±sqrt(6 / (n_in + n_out)), biases 0 (Glorot and Bengio, AISTATS 2010, equation 16).</summary>
    GlorotUniform,

    /// <summary>Weights uniform in ±sqrt(6 / n_in), biases 0 (He et al., ICCV 2015, equation 10, with uniform draws).</summary>
    HeUniform,

    /// <summary>All weights and biases are zero. This suits models without hidden layers, whose loss is convex.</summary>
    Zeros,
}

/// <summary>The loss that training minimises, averaged over the examples of a batch.</summary>
public enum Loss
{
    /// <summary>The negative log probability of the label, in nats, after softmax is applied to the outputs.</summary>
    CrossEntropy,

    /// <summary>The squared error, averaged over the outputs of an example, as in PyTorch and Keras.</summary>
    MeanSquaredError,

    /// <summary>
    /// The negative log probability of the label, in nats, with one sigmoid output as the probability of class 1.
    /// </summary>
    BinaryCrossEntropy,
}

/// <summary>How the outputs of hidden layers are normalised to mean 0 and standard deviation 1 before their activation.</summary>
internal enum Normalisation
{
    None,

    /// <summary>
    /// Normalises each unit over the examples of a batch. Inference uses the running means and variances stored in the model.
    /// </summary>
    Batch,

    /// <summary>
    /// Normalises each example over the units of a layer. It keeps no statistics and does not depend on the batch size.
    /// </summary>
    Layer,

    /// <summary>Like <see cref="Layer"/>, but separately for equally sized groups of adjacent units.</summary>
    Group,
}
