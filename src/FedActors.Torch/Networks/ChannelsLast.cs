using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// Converts images to channels-last order, which all later layers keep. libtorch then vectorises pooling, and does not reorder
/// the input and output of each convolution.
/// </summary>
internal sealed class ChannelsLast() : nn.Module<Tensor, Tensor>(nameof(ChannelsLast))
{
    public override Tensor forward(Tensor input) => Of(input);

    /// <summary>Stores a convolution's weights in channels-last order, so that they need no conversion in each step.</summary>
    public static Conv2d Convert(Conv2d convolution)
    {
        using DisposeScope scope = NewDisposeScope();
        convolution.weight = nn.Parameter(Of(convolution.weight!.detach()));
        return convolution;
    }

    // Flattening sets the strides even for one channel, where contiguous() would change nothing.
    private static Tensor Of(Tensor images) =>
        images.permute(0, 2, 3, 1).flatten().view(images.size(0), images.size(2), images.size(3), -1).permute(0, 3, 1, 2);
}
