using System.Numerics;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests.Costs;

/// <summary>
/// What a contest of some size spends on: its folds, words, knots, bins and candidates. The seed node and all sites derive the
/// same plan, so a change here needs a new protocol version. <see cref="CostEstimate"/> says what the plan will cost.
/// </summary>
internal sealed record CostPlan(ContestSize Size)
{
    // Folds are added until they have this many rows. Neighbouring rows of a series have similar errors, so one period is too
    // little to choose a forecast.
    private const int ValidationRows = 2000, ForecastValidationRows = 20_000, ForecastFolds = 3;

    // Each fold repeats the whole fit, so a table with many features or classes makes do with fewer validation rows.
    private const int ValidationCellsMax = 200_000, ValidationRowsMin = 600;

    // These bound the buckets of all text columns, and the weights of all folds, because the seed node's state holds many copies.
    private const int BucketsMax = 30_000, WordWeightsMax = 100_000, FoldWeightsMax = 30_000;

    // A small or wide table has fewer bins at the root.
    private const int RootBinsMin = 32, RootBinsMax = 128, SharedRootBins = 16, RowsPerRootBin = 50, NarrowFeaturesMax = 100;

    // A deep level of a small table's tree splits only the children of this many nodes.
    private const int LevelPairsMax = 4;

    // A table with more features than the first number is short if each has fewer rows than the second.
    private const int FewFeaturesMax = 32, RowsPerFeatureMin = 4;

    // A short table's trees grow with its rows. Decision record 110 gives the reasons.
    private const int RowsPerShortBin = 32, RowsPerShortLeaf = 50, ShortBinsMin = 4, EdgesPerRootBin = 4, EdgeBinsMin = 32;

    private const double ToleranceMin = 0.001, ToleranceMax = 0.01;

    /// <inheritdoc cref="Study.IsCheapContest"/>
    public bool IsCheap { get; init; }

    /// <inheritdoc cref="Study.AllowsShortTables"/>
    public bool AllowsShortTables { get; init; }

    /// <summary>Whether the rows are too few to choose among the features with fine bins and deep trees.</summary>
    public bool IsShort =>
        AllowsShortTables && HasSlimTrees && CanBeShort(Size.Features) && Size.Rows < (long)RowsPerFeatureMin * Size.Features;

    /// <summary>Whether there are too many features for trees. Splines alone would not be worth their quantiles.</summary>
    public bool IsWide => Size.Features > TreeOptions.FeaturesMax;

    public int BucketsPerText => Math.Min(BucketsMax, WordWeightsMax / Size.Outputs) / Math.Max(1, Size.Texts);

    /// <summary>Whether the trees of all classes share their splits.</summary>
    public bool SharesSplits => IsCheap && Size.Outputs > GradientSketch.Projections;

    /// <summary>The number of histograms for each node of an iteration.</summary>
    public int Gradients => SharesSplits ? GradientSketch.Projections : Size.Outputs;

    /// <summary>See <see cref="TreeOptions.RootBins"/>.</summary>
    public int RootBins
    {
        get
        {
            if (IsShort)
            {
                long supported = Size.Rows / RowsPerShortBin / Gradients;
                int most = SharesSplits ? SharedRootBins : RootBinsMin;
                return (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(supported, ShortBinsMin, most));
            }

            long wanted = Size.Features > NarrowFeaturesMax ? RootBinsMin : Size.Rows / RowsPerRootBin;
            uint bins = BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(wanted, RootBinsMin, RootBinsMax));
            return SharesSplits ? SharedRootBins : (int)bins;
        }
    }

    /// <summary>See <see cref="TreeOptions.DeepBins"/>.</summary>
    public int DeepBins =>
        IsShort ? Math.Clamp(RootBins / 2, ShortBinsMin, TreeOptions.UsualDeepBins) : TreeOptions.UsualDeepBins;

    /// <summary>The most bins into which the pooled quantiles divide a number.</summary>
    public int EdgeBins => IsShort ? Math.Max(EdgeBinsMin, EdgesPerRootBin * RootBins) : TreeOptions.BinsMax;

    /// <summary>
    /// The factor on the trees' learning rate. Shared splits suit each class less well than its own would, and a shallow tree
    /// explains less than a deep one, so their steps are longer.
    /// </summary>
    public double RateFactor => Math.Max(SharesSplits ? 2 : 1, IsShort ? 6.0 / ChooseDepth(isStacked: false) : 1);

    /// <summary>A smaller relative fall of the validation loss is not worth further trees.</summary>
    public double Tolerance => IsShort ? Math.Clamp(2.0 / Size.Rows, ToleranceMin, ToleranceMax) : ToleranceMin;

    /// <summary>See <see cref="TreeOptions.PairsMax"/>.</summary>
    public int PairsMax => HasSlimTrees ? LevelPairsMax : 0;

    /// <summary>See <see cref="TreeOptions.MinRows"/>.</summary>
    public int LeafRowsMin => (int)(HasSlimTrees ? Math.Clamp(Size.Rows / 400, 3, 5) : Math.Clamp(Size.Rows / 200, 3, 10));

    /// <summary>
    /// Whether the trees are deeper, but split only their largest nodes. In a large table, each further level would cost a pass
    /// over the rows.
    /// </summary>
    private bool HasSlimTrees => IsCheap && BinPacking.Holds(Size.Rows);

    public static bool CanBeShort(int features) => features > FewFeaturesMax;

    public int CountValidationRows(bool forecasts)
    {
        if (forecasts)
        {
            return ForecastValidationRows;
        }

        long affordable = ValidationCellsMax / Math.Max(1L, (long)Size.Features * Size.Outputs);
        return IsCheap ? (int)Math.Clamp(affordable, ValidationRowsMin, ValidationRows) : ValidationRows;
    }

    /// <summary>Returns the share of some features that a tree may split on.</summary>
    public double ChooseColumnShare(int features)
    {
        (double perRoot, double shareMax) = HasSlimTrees ? (2.9, 1) : (2.5, 0.85);
        return features > 5 ? Math.Clamp(perRoot / Math.Sqrt(features), 0.3, shareMax) : 1;
    }

    /// <summary>Returns the penalty on the leaves, for Hessians of unit size. Deeper stacked trees need a larger one.</summary>
    public double ChooseL2(bool isStacked) => (isStacked, HasSlimTrees) switch
    {
        (false, _) => 1,
        (true, false) => 5,
        (true, true) => 10,
    };

    /// <param name="terms">Those of a linear model without splines.</param>
    public int LimitFolds(long terms, bool forecasts) =>
        (int)Math.Clamp(FoldWeightsMax / terms / Size.Outputs, 1, forecasts ? ForecastFolds : int.MaxValue);

    /// <summary>Whether a short table has too many terms for the products of all of them.</summary>
    public bool OmitsProducts(long terms) => IsShort && terms >= AdditiveBasis.DenseMax;

    /// <summary>Returns the most knots that each of some numbers can have.</summary>
    public int LimitKnots(int numbers)
    {
        int affordable = Math.Max(4, ((AdditiveBasis.DenseMax - 100) / Math.Max(1, numbers)) - 2);
        return Math.Min(affordable, (int)Math.Clamp(Math.Cbrt(Size.Rows), 5, 25));
    }

    /// <param name="isStacked">Whether the trees add to a linear model. They then need only its missing interactions.</param>
    public int ChooseDepth(bool isStacked)
    {
        int depth = (int)Math.Clamp(Math.Round(Math.Log2(Size.Rows / 25.0)), 3, 6);
        if (IsShort)
        {
            // Shared splits need some leaves for each class.
            double leaves = Math.Max((double)Size.Rows / RowsPerShortLeaf, SharesSplits && !isStacked ? 2 * Size.Classes : 0);
            return (int)Math.Clamp(Math.Floor(Math.Log2(leaves)), 2, depth + 1);
        }

        if (HasSlimTrees)
        {
            return isStacked ? Math.Max(4, depth) : depth + 1;
        }

        return isStacked ? Math.Max(2, depth - 2) : depth;
    }

    /// <summary>Returns why the table is unfit for trees, as a clause; null if it is fit.</summary>
    /// <param name="features">The number of those that trees would read.</param>
    public string? FindTreeObstacle(int features) => features switch
    {
        _ when Size.Classes > TreeOptions.ClassesMax => $"there are more than {TreeOptions.ClassesMax} classes",
        0 => "they cannot read text, and there is no other column",
        > TreeOptions.FeaturesMax => $"there are more than {TreeOptions.FeaturesMax} features",
        _ => null,
    };
}
