using static TorchSharp.torch;

namespace FedActors.Torch.Training;

internal static class Losses
{
    /// <summary>Returns each example's cross-entropy if the targets are classes, and otherwise its mean squared error.</summary>
    public static Tensor Of(Tensor output, Tensor target)
    {
        // Reshape the target, because broadcasting [rows] against [rows, 1] would compare every row with every other.
        Tensor each = target.is_floating_point()
            ? nn.functional.mse_loss(output, target.reshape(output.shape).to_type(output.dtype), nn.Reduction.None)
            : nn.functional.cross_entropy(output, target, reduction: nn.Reduction.None);
        return each.dim() == 1 ? each : each.flatten(1).mean([1]);
    }

    /// <summary>Multiplies each loss by its class weight. Null weights leave the losses unchanged.</summary>
    public static Tensor Weighted(Tensor losses, Tensor target, IReadOnlyList<float>? weights) => weights is null ? losses
        : losses * HostMemory.TensorOf([.. weights], weights.Count).to(losses.device).index_select(0, target);

    public static Tensor MeanOf(ICustomLoss custom, Tensor output, Tensor target) =>
        custom.Loss(output, target) is var loss && loss.numel() == 1 ? loss : throw new ShareableException(
            $"Loss returns a tensor of shape [{InvariantText.Join(", ", loss.shape)}]; expected the batch's mean as one value");
}
