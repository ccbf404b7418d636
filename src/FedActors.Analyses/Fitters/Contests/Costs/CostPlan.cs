using System.Numerics;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests.Costs;

/// <summary>
/// What a contest of some size spends on: its folds, words, knots, bins and candidates. The seed node and all sites derive the
/// same plan, so a change here needs a <see cref="Capability"/>. <see cref="CostEstimate"/> says what the plan will cost.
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

    /// <summary>Whether the contest has <see cref="Capability.CheapContest"/>.</summary>
    public bool IsCheap { get; init; }

    /// <summary>Whether there are too many features for trees. Splines alone would not be worth their quantiles.</summary>
    public bool IsWide => Size.Features > TreeOptions.FeaturesMax;

    public int BucketsPerText => Math.Min(BucketsMax, WordWeightsMax / Size.Outputs) / Math.Max(1, Size.Texts);

    /// <summary>Whether the trees of all classes share their splits.</summary>
    public bool SharesSplits => IsCheap && Size.Outputs > GradientSketch.Projections;

    /// <summary>See <see cref="TreeOptions.RootBins"/>.</summary>
    public int RootBins
    {
        get
        {
            long wanted = Size.Features > NarrowFeaturesMax ? RootBinsMin : Size.Rows / RowsPerRootBin;
            uint bins = BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(wanted, RootBinsMin, RootBinsMax));
            return SharesSplits ? SharedRootBins : (int)bins;
        }
    }

    /// <summary>See <see cref="TreeOptions.PairsMax"/>.</summary>
    public int PairsMax => HasSlimTrees ? LevelPairsMax : 0;

    /// <summary>See <see cref="TreeOptions.MinRows"/>.</summary>
    public int LeafRowsMin => (int)(HasSlimTrees ? Math.Clamp(Size.Rows / 400, 3, 5) : Math.Clamp(Size.Rows / 200, 3, 10));

    /// <summary>
    /// Whether the trees are deeper, but split only their largest nodes. In a large table, each further level would cost a pass
    /// over the rows.
    /// </summary>
    private bool HasSlimTrees => IsCheap && BinPacking.Holds(Size.Rows);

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
