using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// The training parameters that are fixed before the first tree is grown. Sites receive them once, and again after a restart.
/// </summary>
/// <param name="Edges">For each feature, the lower bounds of all bins but the first; empty for a category.</param>
/// <param name="ClassWeights">One weight per class; empty for regression.</param>
/// <param name="GradientBound">A power of two that is an upper bound on the magnitude of every weighted gradient.</param>
/// <param name="CountsRows">Whether histograms have a row count in each bin.</param>
/// <param name="HasFewRows">Whether the sites have at most <see cref="BinFormat.PackedRowsMax"/> rows in total.</param>
internal sealed record BoostSetup(
    float[][] Edges, float[] BaseMargins, float[] ClassWeights, double GradientBound, bool CountsRows, bool HasFewRows)
{
    /// <summary>In fixed point, the magnitude of a gradient is at most 2^30 and that of a Hessian at most 2^29.</summary>
    public const int GradientBits = 30, HessianBits = GradientBits - 1;

    /// <summary>The largest row count for which no int64 sum of gradients or Hessians can overflow.</summary>
    public const long RowsMax = long.MaxValue >> GradientBits;

    private const int LeadRowsMax = 1 << 20;

    /// <summary>Whether the Hessians are in the label's unit, as the gradients are.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPoisson { get; init; }

    /// <summary>The number of later iterations whose trees grow beside those of the oldest unfinished one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Lead { get; init; }

    [JsonIgnore]
    public bool IsStaggered => Lead > 0;

    /// <summary>The real value of one fixed-point gradient unit.</summary>
    [JsonIgnore]
    public double GradientUnit => Math.ScaleB(GradientBound, -GradientBits);

    /// <summary>
    /// The real value of one fixed-point Hessian unit. Hessians are 1 in regression, and otherwise at most half the gradient
    /// bound.
    /// </summary>
    [JsonIgnore]
    public double HessianUnit => ClassWeights.Length == 0 && !IsPoisson ? Math.ScaleB(1, -HessianBits) : GradientUnit;

    [JsonIgnore]
    public BinFormat Format => !CountsRows ? BinFormat.WithoutCounts : HasFewRows ? BinFormat.Packed : BinFormat.WithCounts;

    /// <summary>
    /// Returns the setup with which each query finishes a tree. A tree needs one sum for its packing, one for each level and one
    /// for its leaves. A large table grows fewer at once, because a site keeps 12 bytes for each row and growing tree.
    /// </summary>
    public BoostSetup Stagger(TreeProblem problem, long rows) => this with
    {
        Lead = ChooseLead(rows, GradientSketch.CountGradients(problem), problem.Options.Depth),
        CountsRows = true,
        HasFewRows = false,
    };

    public static int ChooseLead(long rows, int gradients, int depth) =>
        (int)Math.Clamp(LeadRowsMax / rows / gradients, 1, depth + 1);

    public int BinsOf(TreeProblem problem, int feature) => problem.Features[feature].Levels?.Count ?? Edges[feature].Length + 1;
}
