using System.Numerics.Tensors;
using System.Runtime.Intrinsics;

namespace FedActors.Learning.Privacy;

/// <summary>
/// Adds the sum of clipped per-example gradients to a destination, without materialising any of them. For one example, a dense
/// layer's gradient is the outer product of its input x and output error d, so its squared norm is (|x|^2 + 1) |d|^2, including
/// the bias.
/// </summary>
/// <remarks>
/// I. Goodfellow, "Efficient per-example gradient computations", 2015, with the clipping of Abadi et al. 2016, algorithm 1. The
/// errors of all layers are stored, scaled per example, and then used in one weight-gradient product, so only one backward pass
/// is needed.
/// </remarks>
internal sealed unsafe class ClippedBackwardPass
{
    private readonly NetworkPlan _plan;
    private readonly float*[] _errors;
    private readonly double _bound, _share;
    private ForwardPass? _forward;
    private float* _features;
    private nint _featureStride;
    private int _rows;

    /// <param name="scratch">
    /// The scratch memory for the backpropagated errors. The required length is given by
    /// <see cref="ForwardPass.ScratchLength"/>.
    /// </param>
    /// <param name="bound">The clipping norm of each example's gradient; positive.</param>
    /// <param name="share">The factor applied to the clipped gradients: 1 / expected batch size.</param>
    public ClippedBackwardPass(NetworkPlan plan, Scratch scratch, int rowsMax, double bound, double share)
    {
        _plan = plan;
        (_bound, _share) = (bound, share);
        _errors = new float*[plan.Layers.Length];
        for (int layer = 0; layer < _errors.Length; layer++)
        {
            _errors[layer] = scratch.Take((long)rowsMax * plan.Layers[layer].OutputStride);
        }
    }

    /// <summary>
    /// The buffer for each example's loss gradient with respect to the last layer's outputs. Fill it before <see cref="Run"/>.
    /// </summary>
    public float* OutputGradient => _errors[^1];

    /// <summary>
    /// Backpropagates the errors and clips each example's gradient. <see cref="AddTo"/> or <see cref="Tile"/> then gives the
    /// scaled sum. Examples with a non-finite gradient contribute nothing.
    /// </summary>
    /// <param name="forward">The forward pass. The layer outputs of examples with a non-finite gradient are set to zero.</param>
    /// <param name="features">
    /// The inputs, float32[rows x features]. The rows of examples with a non-finite gradient are set to zero.
    /// </param>
    public void Run(float* work, ForwardPass forward, float* features, nint featureStride, int rows)
    {
        _forward = forward;
        _features = features;
        (_featureStride, _rows) = (featureStride, rows);
        CarryBack(work, forward, rows);
        for (int row = 0; row < rows; row++)
        {
            Clip(forward, features + (row * featureStride), row);
        }
    }

    /// <summary>
    /// Adds the scaled sum of the clipped gradients from the last backward pass to <paramref name="destination"/>, in the
    /// layout of the working copy of the weights.
    /// </summary>
    public void AddTo(float* destination)
    {
        for (int index = 0; index < _errors.Length; index++)
        {
            LayerPlan layer = _plan.Layers[index];
            LayerKernel.AddWeightGradient(
                layer.Layout, destination + layer.WorkOffset, 1, InputsOf(index), StrideOf(index), _rows, _errors[index], layer.OutputStride);
        }
    }

    /// <summary>
    /// Writes a range of rows of the scaled gradient sum from the last backward pass to <paramref name="tile"/>, for one panel
    /// of output columns. The rows are zero if the pass had no examples.
    /// </summary>
    public void Tile(int index, int panel, int firstRow, int tileRows, float* tile)
    {
        LayerPlan layer = _plan.Layers[index];
        LayerKernel.WeightGradientTile(
            layer.Layout, panel, firstRow, tileRows, InputsOf(index), StrideOf(index), _rows, _errors[index], layer.OutputStride, tile);
    }

    /// <summary>Records a backward pass without examples, so that <see cref="Tile"/> gives zeros.</summary>
    public void RunEmpty() => _rows = 0;

    /// <summary>
    /// Returns the unclipped gradient norm of one example in the last backward pass. For layers of up to 32,000 units, the
    /// float32 sums of squares have a relative error below 1e-4, which <see cref="LatticeNoise.ClipMargin"/> allows for. A norm
    /// above 1e19 is treated as not finite.
    /// </summary>
    internal double NormOf(ForwardPass forward, ReadOnlySpan<float> features, int row)
    {
        double square = 0, input = SquareSum(features);
        for (int index = 0; index < _errors.Length; index++)
        {
            square += (input + 1) * SquareSum(RowOf(_errors[index], index, row));
            input = SquareSum(RowOf(forward.OutputsOf(index), index, row));
        }

        return Math.Sqrt(square);
    }

    /// <summary>
    /// Returns the sum of squares, added in a fixed order so that results are bit-identical on every machine. float32 is
    /// several times faster than float64 here.
    /// </summary>
    private static double SquareSum(ReadOnlySpan<float> x)
    {
        Vector256<float> sum0 = default, sum1 = default, sum2 = default, sum3 = default;
        int i = 0;
        for (; i <= x.Length - 32; i += 32)
        {
            Vector256<float> a = Vector256.Create(x[i..]), b = Vector256.Create(x[(i + 8)..]), c = Vector256.Create(x[(i + 16)..]);
            Vector256<float> d = Vector256.Create(x[(i + 24)..]);
            sum0 = Vector256.FusedMultiplyAdd(a, a, sum0);
            sum1 = Vector256.FusedMultiplyAdd(b, b, sum1);
            sum2 = Vector256.FusedMultiplyAdd(c, c, sum2);
            sum3 = Vector256.FusedMultiplyAdd(d, d, sum3);
        }

        Vector256<float> eight = (sum0 + sum2) + (sum1 + sum3);
        Vector128<float> four = eight.GetLower() + eight.GetUpper();
        float sum = (four[0] + four[2]) + (four[1] + four[3]);
        for (; i < x.Length; i++)
        {
            sum = MathF.FusedMultiplyAdd(x[i], x[i], sum);
        }

        return sum;
    }

    private float* InputsOf(int layer) => layer == 0 ? _features : _forward is { } forward ? forward.OutputsOf(layer - 1) : null;

    private nint StrideOf(int layer) => layer == 0 ? _featureStride : _plan.Layers[layer - 1].OutputStride;

    private void CarryBack(float* work, ForwardPass forward, int rows)
    {
        ClearPadding(_errors.Length - 1, rows);
        for (int index = _errors.Length - 1; index > 0; index--)
        {
            LayerPlan layer = _plan.Layers[index], before = _plan.Layers[index - 1];
            ClearPadding(index - 1, rows);
            InputGradient.Run(
                layer.Layout, work + layer.WorkOffset, _errors[index], layer.OutputStride, rows, _errors[index - 1], before.OutputStride);
            ActivationKernel.MultiplyBySlope(
                _plan.Spec.Activation, forward.OutputsOf(index - 1), before.OutputStride, rows, before.Layout.Outputs,
                _errors[index - 1], before.OutputStride);
        }
    }

    private void Clip(ForwardPass forward, float* features, int row)
    {
        var inputs = new Span<float>(features, _plan.Layers[0].Layout.Inputs);
        double norm = NormOf(forward, inputs, row);
        bool isFinite = double.IsFinite(norm);

        // NaN times zero is NaN, so to exclude an example, clear both its inputs and its errors instead of scaling them by
        // zero.
        float factor = (float)(_share * (norm > _bound ? _bound / norm : 1));
        for (int index = 0; index < _errors.Length; index++)
        {
            Span<float> error = RowOf(_errors[index], index, row);
            if (isFinite)
            {
                TensorPrimitives.Multiply(error, factor, error);
                continue;
            }

            error.Clear();
            RowOf(forward.OutputsOf(index), index, row).Clear();
            inputs.Clear();
        }
    }

    private Span<float> RowOf(float* rows, int layer, int row) =>
        new(rows + ((nint)row * _plan.Layers[layer].OutputStride), _plan.Layers[layer].Layout.Outputs);

    /// <summary>The kernels read whole vectors of 16 elements, so the padding after the last output must be zero.</summary>
    private void ClearPadding(int layer, int rows)
    {
        LayerPlan plan = _plan.Layers[layer];
        int outputs = plan.Layout.Outputs, padding = plan.Layout.PaddedOutputs - outputs;
        for (int row = 0; row < rows && padding > 0; row++)
        {
            new Span<float>(_errors[layer] + ((nint)row * plan.OutputStride) + outputs, padding).Clear();
        }
    }
}
