using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// Max pooling. It converts the input to channels-last order first, because libtorch vectorises pooling only in that layout.
/// </summary>
/// <param name="by">The height and width of the pooling window.</param>
internal sealed class Pooling(int by) : nn.Module<Tensor, Tensor>(nameof(Pooling))
{
    public override Tensor forward(Tensor input) => nn.functional.max_pool2d(input.permute(0, 2, 3, 1).contiguous().permute(0, 3, 1, 2), by, by);
}
