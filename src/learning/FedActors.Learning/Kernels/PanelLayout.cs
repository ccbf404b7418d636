namespace FedActors.Learning.Kernels;

/// <summary>
/// The memory layout of the working copy of a layer's weights. The outputs are split into panels of up to 64 columns,
/// zero-padded to whole lanes of 16 columns. Each panel has one row per input, followed by the bias row. The forward pass and
/// the weight update then both access memory sequentially.
/// </summary>
internal readonly struct PanelLayout
{
    /// <summary>The number of float32 elements per lane: one 512-bit vector, or one cache line.</summary>
    public const int Lane = 16;

    /// <summary>The maximum number of 16-column lanes in a panel, which is the width of the largest register tile.</summary>
    public const int PanelLanesMax = 4;

    private readonly int _lanesEach, _panelsWithOneMore;

    public PanelLayout(int inputs, int outputs)
    {
        Inputs = inputs;
        Outputs = outputs;
        Lanes = LanesOf(outputs);
        Panels = (Lanes + PanelLanesMax - 1) / PanelLanesMax;
        (_lanesEach, _panelsWithOneMore) = Math.DivRem(Lanes, Panels);
    }

    public int Inputs { get; }

    public int Outputs { get; }

    public int Lanes { get; }

    public int Panels { get; }

    public int PaddedOutputs => Lanes * Lane;

    /// <summary>The number of float32 elements in the layer's packed weights, including the bias.</summary>
    public int Length => checked((Inputs + 1) * PaddedOutputs);

    public static int LanesOf(int columns) => (columns + Lane - 1) / Lane;

    /// <summary>
    /// Returns a row stride of an odd number of cache lines. With an even stride, such as 1,024 columns, the elements of a
    /// column would compete for a few cache sets.
    /// </summary>
    public static int RowStride(int columns) => (LanesOf(columns) | 1) * Lane;

    /// <summary>
    /// Returns the index of a panel's first 16-column lane. Panel widths differ by at most one lane, so that no panel is too
    /// narrow to use the FMA units fully.
    /// </summary>
    public int FirstLane(int panel) => (panel * _lanesEach) + Math.Min(panel, _panelsWithOneMore);

    public int Width(int panel) => (_lanesEach + (panel < _panelsWithOneMore ? 1 : 0)) * Lane;

    public int FirstOutput(int panel) => FirstLane(panel) * Lane;

    public int Offset(int panel) => FirstOutput(panel) * (Inputs + 1);
}

/// <summary>
/// The operands of C[r] = StartScale * Start[r] + sum over k of A[r, k] * B[k], where C[r] and B[k] are vectors as wide as a
/// tile row. The matrix A may be read along rows or, for weight gradients, along columns. Strides are in float32 elements and
/// may be zero.
/// </summary>
internal unsafe struct TileProduct
{
    /// <summary>The address of A[0, 0]. Element A[r, k] is at A + r * ARowStride + k * AStep.</summary>
    public float* A;
    public nint ARowStride;
    public nint AStep;

    public float* B;
    public nint BStride;

    /// <summary>The number of terms in each sum. With zero terms, the result is StartScale * Start.</summary>
    public nint Depth;

    /// <summary>The initial values of the sums. This may be C itself, or one bias row with stride 0.</summary>
    public float* Start;
    public nint StartStride;
    public float StartScale;

    public float* C;
    public nint CStride;
}
