using System.Numerics.Tensors;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace FedActors.Torch.Training;

/// <summary>
/// The per-example gradients of a dense layer with one input vector per example. Each gradient's norm is the product of two
/// vector norms, so no gradient is materialised.
/// </summary>
/// <remarks>I. Goodfellow, "Efficient per-example gradient computations", 2015.</remarks>
internal sealed class DenseGradient(Tensor input, Tensor slope, bool hasWeight, bool hasBias) : LayerGradient
{
    private readonly Tensor _inputs = input.contiguous(), _slopes = slope.contiguous(), _counted = empty(slope.shape);

    public override float SquaredNorm(int example) =>
        TensorPrimitives.SumOfSquares<float>(Row(_slopes, example)) * ((hasWeight ? TensorPrimitives.SumOfSquares<float>(Row(_inputs, example)) : 0) + (hasBias ? 1 : 0));

    public override void Count(int example, float share)
    {
        if (share != 0)
        {
            TensorPrimitives.Multiply(Row(_slopes, example), share, Row(_counted, example));
            return;
        }

        // NaN times zero is NaN, so to exclude an example, clear both its input and its output gradient.
        Row(_counted, example).Clear();
        Row(_inputs, example).Clear();
    }

    public override void AddTo(Tensor? weight, Tensor? bias)
    {
        weight?.addmm_(_counted.t(), _inputs);
        bias?.add_(_counted.sum(dim: 0));
    }

    private static Span<float> Row(Tensor rows, int row) =>
        HostMemory.ValuesOf(rows).Slice(row * (int)rows.shape[1], (int)rows.shape[1]);
}
