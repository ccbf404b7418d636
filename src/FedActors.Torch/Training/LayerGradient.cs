using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>
/// One layer's part of each example's gradient, computed from the layer's input and the gradient at its output.
/// </summary>
/// <remarks>
/// For each example, call <see cref="SquaredNorm"/> on all layers, and then <see cref="Count"/> with the example's clipping
/// factor.
/// </remarks>
internal abstract class LayerGradient
{
    /// <summary>Creates the appropriate implementation for the layer's type.</summary>
    /// <param name="layer">The layer, which must be a Linear or Conv2d module.</param>
    /// <param name="slope">The gradient at the layer's output.</param>
    public static LayerGradient Of(nn.Module<Tensor, Tensor> layer, Tensor input, Tensor slope, bool hasWeight, bool hasBias) => layer switch
    {
        Conv2d convolution => new WindowGradient(
            input.permute(0, 2, 3, 1), slope.permute(0, 2, 3, 1), new Windows(convolution.kernel_size, convolution.stride, convolution.padding!, convolution.dilation), hasWeight, hasBias),
        _ when input.dim() == 2 => new DenseGradient(input, slope, hasWeight, hasBias),
        _ => new WindowGradient(input.flatten(1, -2).unsqueeze(1), slope.flatten(1, -2).unsqueeze(1), Windows.Single, hasWeight, hasBias),
    };

    /// <summary>Returns the squared norm of an example's gradient for this layer.</summary>
    public abstract float SquaredNorm(int example);

    /// <summary>Adds the gradient of the example that was last passed to <see cref="SquaredNorm"/> to the sum.</summary>
    /// <param name="share">
    /// The factor for the example's gradient. A factor of 0 adds nothing, even if the gradient is NaN.
    /// </param>
    public abstract void Count(int example, float share);

    /// <summary>Adds the gradient sum of this chunk's examples to the totals.</summary>
    /// <param name="weight">
    /// The total weight gradient, in the shape of the layer's weight; null if the weight is not trained.
    /// </param>
    /// <param name="bias">The total bias gradient; null if the bias is not trained.</param>
    public abstract void AddTo(Tensor? weight, Tensor? bias);
}
