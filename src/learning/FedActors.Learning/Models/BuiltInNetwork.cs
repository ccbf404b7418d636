namespace FedActors.Learning.Models;

/// <summary>
/// The tensors and initial weights of a network that libtorch trains. They are defined in managed code so that a seed node,
/// which only aggregates models, does not need libtorch.
/// </summary>
internal abstract class BuiltInNetwork
{
    /// <param name="tensors">The tensors' PyTorch names and dimensions, in any order.</param>
    private protected BuiltInNetwork(IEnumerable<(string Name, int[] Dimensions)> tensors) => Shape = ModelShape.Of([.. tensors.OrderBy(tensor => tensor.Name, StringComparer.Ordinal)]);

    /// <summary>The tensors in ordinal order of their names, as in model files: "layer10" comes before "layer2".</summary>
    public ModelShape Shape { get; }

    /// <summary>
    /// Initialises the model as PyTorch does: weights and biases are uniform within ±1 / sqrt(inputs), and normalisation layers
    /// start with weight 1 and bias 0. A given random seed produces bit-identical weights on every machine.
    /// </summary>
    public ModelVector Initialise(ulong seed)
    {
        var model = new ModelVector(Shape);
        foreach ((int index, TensorShape tensor) in Shape.Tensors.Index())
        {
            if (IsOfNormalisation(tensor))
            {
                model[tensor].Fill(tensor.Name.EndsWith(".weight", StringComparison.Ordinal) ? 1 : 0);
                continue;
            }

            double bound = BoundOf(tensor);
            var random = new SeededRandom(seed, 0, index, RandomPurpose.ModelInitialisation);
            foreach (ref float value in model[tensor])
            {
                value = (float)(((2 * random.NextDouble()) - 1) * bound);
            }
        }

        return model;
    }

    /// <summary>Checks that the examples are images that the network can classify, and returns their shape.</summary>
    /// <param name="picture">The image shape. If null, the examples are assumed to be square greyscale images.</param>
    /// <exception cref="ArgumentException">
    /// The examples are not suitable. The message gives the reason, without a final full stop.
    /// </exception>
    private protected static PictureShape PictureIn(PictureShape? picture, int features, int classes, int sideMin)
    {
        picture ??= PictureShape.Square(features);
        return classes < 2 ? throw new ArgumentException(
            "the model is a classifier and needs two or more classes, but the examples have no class labels. Use model.kind = "
            + "mlp")
            : picture is null ? throw new ArgumentException(
                $"the model needs images, but the examples' {features} features are not an image. Use images, or model.kind = "
                + "mlp")
            : Math.Min(picture.Height, picture.Width) < sideMin ? throw new ArgumentException(
                $"the model needs images of at least {sideMin} x {sideMin} pixels, but these are {picture}. Use model.kind = mlp")
            : picture;
    }

    /// <summary>Returns the maximum magnitude of a tensor's initial weights.</summary>
    private protected virtual double BoundOf(TensorShape tensor)
    {
        TensorShape weight = WeightOf(tensor) ?? tensor;
        return 1 / Math.Sqrt(weight.Length / weight.Dimensions[0]);
    }

    /// <summary>Only normalisation layers have a one-dimensional weight.</summary>
    private bool IsOfNormalisation(TensorShape tensor) => WeightOf(tensor) is { Dimensions: [_] };

    private TensorShape? WeightOf(TensorShape tensor) => Shape.Find($"{tensor.Name[..tensor.Name.LastIndexOf('.')]}.weight");
}
