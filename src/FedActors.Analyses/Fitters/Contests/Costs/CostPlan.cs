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

    // These bound the buckets of all text columns, and the weights of all folds, because the seed node's state holds many copies.
    private const int BucketsMax = 30_000, WordWeightsMax = 100_000, FoldWeightsMax = 30_000;

    // A small or wide table has fewer bins at the root.
    private const int RootBinsMin = 32, RootBinsMax = 128, SharedRootBins = 16, RowsPerRootBin = 50, NarrowFeaturesMax = 100;

    /// <summary>Whether there are too many features for trees. Splines alone would not be worth their quantiles.</summary>
    public bool IsWide => Size.Features > TreeOptions.FeaturesMax;

    public int BucketsPerText => Math.Min(BucketsMax, WordWeightsMax / Size.Outputs) / Math.Max(1, Size.Texts);

    /// <summary>Whether the trees of all classes share their splits, if the contest is cheap.</summary>
    public bool SharesSplits => Size.Outputs > GradientSketch.Projections;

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

    public static int CountValidationRows(bool forecasts) => forecasts ? ForecastValidationRows : ValidationRows;

    /// <summary>Returns the share of some features that a tree may split on.</summary>
    public static double ChooseColumnShare(int features) => features > 5 ? Math.Clamp(2.5 / Math.Sqrt(features), 0.3, 0.85) : 1;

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
