namespace FedActors.Learning.Models;

/// <summary>
/// ResNet-18 for small images. It uses group normalisation, because batch normalisation would mix the sites' statistics. The
/// tensors have torchvision's names and dimensions.
/// </summary>
/// <remarks>K. He et al., "Deep residual learning for image recognition", CVPR 2016. As is usual for CIFAR, a 3x3 convolution without pooling comes first.</remarks>
internal sealed class ResidualNetwork : BuiltInNetwork
{
    /// <summary>
    /// The number of normalisation groups, the number of channels in the first stage, and the number of blocks per stage.
    /// </summary>
    public const int Groups = 32, FirstChannels = 64, Blocks = 2;

    /// <summary>The number of stages. Each stage has twice the channels and half the image width of the previous one.</summary>
    public const int Parts = 4;

    private const int SideMin = 8;

    private ResidualNetwork(PictureShape picture, int classes)
        : base(TensorsOf(picture.Channels, classes)) => (Picture, Classes) = (picture, classes);

    public PictureShape Picture { get; }

    public int Classes { get; }

    /// <param name="picture">The image shape; null if it is not known.</param>
    /// <exception cref="ArgumentException">
    /// The examples are not suitable. The message gives the reason, without a final full stop.
    /// </exception>
    public static ResidualNetwork For(PictureShape? picture, int features, int classes) => new(PictureIn(picture, features, classes, SideMin), classes);

    private static IEnumerable<(string, int[])> TensorsOf(int channels, int classes)
    {
        List<(string, int[])> all = [];
        Convolution("conv1", "bn1", channels, FirstChannels, 3);
        int before = FirstChannels;
        for (int part = 0; part < Parts; part++)
        {
            int width = FirstChannels << part;
            for (int block = 0; block < Blocks; block++)
            {
                string name = $"layer{part + 1}.{block}";
                Convolution($"{name}.conv1", $"{name}.bn1", before, width, 3);
                Convolution($"{name}.conv2", $"{name}.bn2", width, width, 3);
                if (before != width)
                {
                    Convolution($"{name}.downsample.0", $"{name}.downsample.1", before, width, 1);
                }

                before = width;
            }
        }

        all.Add(("fc.weight", [classes, before]));
        all.Add(("fc.bias", [classes]));
        return all;

        void Convolution(string name, string norm, int inputs, int outputs, int window) =>
            all.AddRange([($"{name}.weight", [outputs, inputs, window, window]), ($"{norm}.weight", [outputs]), ($"{norm}.bias", [outputs])]);
    }
}
