using System.Numerics.Tensors;
using static TorchSharp.torch;
using Tensor = TorchSharp.torch.Tensor;

namespace FedActors.Torch.Training;

/// <summary>
/// The geometry of a layer's sliding windows over its input. Each array holds the vertical value first, then the horizontal
/// value.
/// </summary>
internal sealed record Windows(long[] Size, long[] Step, long[] Padding, long[] Dilation)
{
    /// <summary>The 1 x 1 windows that describe a dense layer applied to several input vectors per example.</summary>
    public static Windows Single { get; } = new([1, 1], [1, 1], [0, 0], [1, 1]);
}

/// <summary>
/// The per-example gradients of a layer that is applied at many positions: a convolution, or a dense layer over a sequence.
/// Each example's gradient and its norm are computed, and the gradient is accumulated, while the data is in the CPU cache.
/// </summary>
/// <remarks>
/// The input is stored row by row in channels-last order, and adjacent rows share their zero padding. The inputs of one kernel
/// element are then a strided view and are never copied. The output gradients are zero at positions where no window starts.
/// </remarks>
internal sealed unsafe class WindowGradient : LayerGradient
{
    private static readonly float[] One = GC.AllocateArray<float>(1, pinned: true), Zeros = GC.AllocateArray<float>(PanelLayout.PanelLanesMax * PanelLayout.Lane, pinned: true);

    private readonly Windows _windows;
    private readonly Tensor _inputs, _slopes, _single, _sum;
    private readonly int _channels, _outputs, _lanes, _depth, _weightRows, _firstRow;

    static WindowGradient() => One[0] = 1;

    /// <param name="input">The layer's input, float32[n, height, width, channels], in any memory layout.</param>
    /// <param name="slope">The gradient at the output, float32[n, height, width, outputs], in any memory layout.</param>
    /// <param name="windows">How output positions map to input positions.</param>
    public WindowGradient(Tensor input, Tensor slope, Windows windows, bool hasWeight, bool hasBias)
    {
        (long examples, long height, long width) = (input.shape[0], input.shape[1], input.shape[2]);
        (_windows, _channels, _outputs) = (windows, (int)input.shape[3], (int)slope.shape[3]);
        _lanes = PanelLayout.LanesOf(_outputs);

        // Choose the row pitches so that moving to the next output position always advances the input by the same stride, even
        // across row boundaries.
        long pitch = (width + windows.Padding[1] + windows.Step[1] - 1) / windows.Step[1] * windows.Step[1], slopePitch = pitch / windows.Step[1] * windows.Step[0];
        _inputs = zeros(examples, height + (2 * windows.Padding[0]) + 1, pitch, _channels);
        _inputs.narrow(1, windows.Padding[0], height).narrow(2, windows.Padding[1], width).copy_(input);
        _slopes = zeros(examples, slope.shape[1], slopePitch, _lanes * PanelLayout.Lane);
        _slopes.narrow(2, 0, slope.shape[2]).narrow(3, 0, _outputs).copy_(slope);
        _depth = (int)(((slope.shape[1] - 1) * slopePitch) + slope.shape[2]);

        // The bias gradient is stored in the row after the weight rows.
        _weightRows = (int)(windows.Size[0] * windows.Size[1]) * _channels;
        _firstRow = hasWeight ? 0 : _weightRows;
        _single = empty(_weightRows + (hasBias ? 1 : 0), _slopes.shape[3]);
        _sum = zeros(_single.shape);
    }

    private Span<float> Single => HostMemory.ValuesOf(_single)[(_firstRow * (int)_single.shape[1])..];

    public override float SquaredNorm(int example)
    {
        float* from = At(_inputs) + (example * _inputs.stride(0)), into = At(_single);
        long width = _single.shape[1], pitch = _inputs.shape[2];

        // Without dilation, a window's adjacent columns are contiguous in memory, so they are processed together.
        long taken = _windows.Dilation[1] == 1 ? _windows.Size[1] : 1;
        for (long y = 0; y < _windows.Size[0] && _firstRow == 0; y++)
        {
            for (long x = 0; x < _windows.Size[1]; x += taken, into += taken * _channels * width)
            {
                Multiply(example, from + (((y * _windows.Dilation[0] * pitch) + (x * _windows.Dilation[1])) * _channels), 1, _channels * (nint)_windows.Step[1], (int)taken * _channels, into);
            }
        }

        if (_single.shape[0] > _weightRows)
        {
            Multiply(example, At(One), 0, 0, 1, At(_single) + (_weightRows * width));
        }

        return TensorPrimitives.SumOfSquares<float>(Single);
    }

    public override void Count(int example, float share)
    {
        if (share != 0)
        {
            Span<float> sum = HostMemory.ValuesOf(_sum)[^Single.Length..];
            TensorPrimitives.MultiplyAdd(Single, share, sum, sum);
        }
    }

    public override void AddTo(Tensor? weight, Tensor? bias)
    {
        Tensor sum = _sum.narrow(1, 0, _outputs);
        weight?.view(_outputs, _channels, _windows.Size[0], _windows.Size[1]).add_(sum.narrow(0, 0, _weightRows).unflatten(0, _windows.Size[0], _windows.Size[1], _channels).permute(3, 2, 0, 1));
        bias?.add_(sum.select(0, _weightRows));
    }

    private static float* At(Tensor tensor) => At(HostMemory.ValuesOf(tensor));

    /// <summary>Returns a pointer to the first value. The memory must be pinned or native.</summary>
    private static float* At(Span<float> values) => (float*)Unsafe.AsPointer(ref values[0]);

    /// <summary>
    /// Computes into[r] = the sum over all positions of from[r, position] * (the output gradient at that position).
    /// </summary>
    private void Multiply(int example, float* from, nint rowStride, nint step, int rows, float* into)
    {
        float* slopes = At(_slopes) + (example * _slopes.stride(0));
        nint width = (nint)_single.shape[1];
        for (int lane = 0; lane < _lanes; lane += PanelLayout.PanelLanesMax)
        {
            int column = lane * PanelLayout.Lane;
            var product = new TileProduct
            {
                A = from, ARowStride = rowStride, AStep = step, B = slopes + column, BStride = width, Depth = _depth, Start = At(Zeros), StartScale = 1, C = into + column, CStride = width,
            };
            MatrixProduct.Run(product, rows, Math.Min(PanelLayout.PanelLanesMax, _lanes - lane));
        }
    }
}
