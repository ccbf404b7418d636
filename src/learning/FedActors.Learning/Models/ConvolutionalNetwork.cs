namespace FedActors.Learning.Models;

/// <summary>An image classifier with convolution and pooling layers, followed by dense layers.</summary>
/// <remarks>
/// The default layers are the CNN of B. McMahan et al., "Communication-efficient learning of deep networks from decentralized
/// data", AISTATS 2017: padded 5x5 convolutions with 32 and 64 channels, each with ReLU and 2x2 max pooling, then 512 units
/// with ReLU.
/// </remarks>
internal sealed class ConvolutionalNetwork : BuiltInNetwork
{
    private const int SideMin = 4;

    private ConvolutionalNetwork(PictureShape picture, IReadOnlyList<NetworkLayer> layers, IReadOnlyList<(string Name, int[] Dimensions)> weights)
        : base(weights.SelectMany(weight => new[] { ($"{weight.Name}.weight", weight.Dimensions), ($"{weight.Name}.bias", [weight.Dimensions[0]]) }))
    {
        (Picture, Layers, Weights) = (picture, layers, weights);
    }

    public static IReadOnlyList<string> Usual { get; } = ["conv 32 5x5", "pool 2", "conv 64 5x5", "pool 2", "dense 512"];

    public PictureShape Picture { get; }

    /// <summary>The layers, excluding the output layer, which has one output per class.</summary>
    public IReadOnlyList<NetworkLayer> Layers { get; }

    /// <summary>
    /// The names (conv1, conv2, ..., fc1, ...) and dimensions of the weight tensors, in layer order. Dimensions are [outputs,
    /// inputs, window, window] or [outputs, inputs].
    /// </summary>
    public IReadOnlyList<(string Name, int[] Dimensions)> Weights { get; }

    /// <param name="picture">The image shape; null if it is not known.</param>
    /// <param name="layers">The layers, in the syntax of <see cref="NetworkLayer.Parse"/>.</param>
    /// <exception cref="ArgumentException">
    /// The examples or layers are not suitable. The message gives the reason, without a final full stop.
    /// </exception>
    public static ConvolutionalNetwork For(PictureShape? picture, int features, int classes, IReadOnlyList<string> layers)
    {
        picture = PictureIn(picture, features, classes, SideMin);
        NetworkLayer[] all = [.. layers.Select(NetworkLayer.Parse)];
        List<(string, int[])> weights = [];
        int height = picture.Height, width = picture.Width, channels = picture.Channels, convolutions = 0, dense = 0, units = 0;
        foreach (NetworkLayer layer in all)
        {
            (int, int) Shrunk(int sideMin, Func<int, int> shrink) => Math.Min(height, width) >= sideMin ? (shrink(height), shrink(width))
                : throw new ArgumentException(
                    $"model.layers contains \"{layer}\" at a point where {picture.Height} x {picture.Width} images have already "
                    + $"shrunk to {height} x {width}, which is too small for that layer. Use fewer pooling layers");

            switch (layer)
            {
                case NetworkLayer.Dense(var next):
                    weights.Add(($"fc{++dense}", [next, units > 0 ? units : checked(channels * height * width)]));
                    units = next;
                    break;
                case var _ when units > 0:
                    throw new ArgumentException(
                        $"model.layers contains \"{layer}\" after a dense layer, whose output is not an image. Put convolutions "
                        + "and pooling first");
                case NetworkLayer.Conv(var next, var window, var isPadded):
                    weights.Add(($"conv{++convolutions}", [next, channels, window, window]));
                    channels = next;
                    (height, width) = isPadded ? (height, width) : Shrunk(window, side => side - window + 1);
                    break;
                case NetworkLayer.Pool(var by):
                    (height, width) = Shrunk(by, side => side / by);
                    break;
            }
        }

        weights.Add(($"fc{++dense}", [classes, units > 0 ? units : checked(channels * height * width)]));
        return new ConvolutionalNetwork(picture, all, weights);
    }
}
