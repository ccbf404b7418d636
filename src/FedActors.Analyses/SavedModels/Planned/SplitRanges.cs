using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.Planned;

/// <summary>
/// Infers where a column lay in training from the trees' thresholds and covers, so the file needs no further statistics. A column
/// without a split has no range, and no effect on predictions.
/// </summary>
internal static class SplitRanges
{
    // If the thresholds span a column, about a quarter of the cover is beyond their quartile. With far more, they sit in a tail.
    private const double TailMax = 0.4;

    // Fewer thresholds may only set missing values apart, whose cover says nothing about the others.
    private const int ThresholdsMin = 8;

    // The outer thresholds of a skewed amount are too far apart to show another unit, so its quartiles give ranges too.
    private const int QuartileFactor = 4;

    // Covers are sums of Hessians, and so only estimate shares of rows.
    private const double ShareMax = 0.95, Tolerance = 0.6;

    public static IEnumerable<TrainedRange> List(TreeModel model)
    {
        var splits =
            from tree in model.Trees
            from node in tree.Nodes
            where node is { IsLeaf: false, RightLevels: null } && Math.Abs(node.Value) < TreeModel.MagnitudeMax
            group new Split(tree, node.Value) by node.Feature;

        // Hessians shrink as training goes on, so the largest root stands for all rows.
        double whole = model.Trees.Select(tree => (double)tree.Nodes[0].Cover).DefaultIfEmpty().Max();
        foreach (IGrouping<int, Split> own in splits)
        {
            Tree[] trees = [.. own.Select(each => each.Tree).Distinct()];
            float[] thresholds = [.. own.Select(each => each.Threshold).Distinct().Order()];
            double MeasureShare(Side side, float bound) =>
                trees.Max(tree => SumCover(tree.Nodes, 0, own.Key, side, bound)) / whole;
            foreach (TrainedRange range in ListForColumn(model.Features[own.Key].Name, thresholds, MeasureShare))
            {
                yield return range;
            }
        }
    }

    private static IEnumerable<TrainedRange> ListForColumn(string column, float[] thresholds, Func<Side, float, double> share)
    {
        (float first, float last, int quarter) = (thresholds[0], thresholds[^1], thresholds.Length / 4);
        (float lower, float upper, double width) = (thresholds[quarter], thresholds[^(1 + quarter)], (double)last - first);
        string span = first == last
            ? $"at {TrainedRange.Format(first)}"
            : $"from {TrainedRange.Format(first)} to {TrainedRange.Format(last)}";
        var all = new TrainedRange(column, double.NegativeInfinity, double.PositiveInfinity, $"the trees split it {span}");

        // If much of the cover is at an unknown distance, only rows that are all outside the range are suspect.
        TrainedRange Weigh(TrainedRange range, double inside, double tail) => tail < TailMax && thresholds.Length >= ThresholdsMin
            ? range with { Share = Math.Min(inside, ShareMax), Tolerated = Tolerance * inside }
            : range with { Share = Math.Min(inside, 1 - Math.Max(tail, TailMax)), Tolerated = 0 };

        (double below, double above) = (share(Side.Below, lower), share(Side.Above, upper));
        double low = first > 0 ? first / 2 : first - Math.Max(width, -first), high = last + Math.Max(width, Math.Abs(last));
        bool isMeasurement = first > 0 && last <= QuartileFactor * first
            && thresholds.Length >= ThresholdsMin && Math.Max(below, above) < TailMax;
        TrainedRange ends = all with { Typical = isMeasurement ? thresholds[thresholds.Length / 2] : null };
        yield return Weigh(ends with { Low = low }, share(Side.Above, first), below);
        yield return Weigh(ends with { High = high }, share(Side.Below, last), above);
        if (first > 0)
        {
            yield return Weigh(all with { Low = lower / QuartileFactor }, share(Side.Above, lower), below);
            yield return Weigh(all with { High = upper * QuartileFactor }, share(Side.Below, upper), above);
        }
    }

    /// <summary>Returns the cover that the splits under a node show to be on one side of a bound.</summary>
    private static double SumCover(TreeNode[] nodes, int at, int feature, Side side, float bound)
    {
        ref readonly TreeNode node = ref nodes[at];
        if (node.IsLeaf)
        {
            return 0;
        }

        (int near, int far) = side == Side.Below ? (node.Left, node.Left + 1) : (node.Left + 1, node.Left);
        bool isKnown = node.Feature == feature && Math.Abs(node.Value) < TreeModel.MagnitudeMax
            && (side == Side.Below ? node.Value <= bound : node.Value >= bound);
        return SumCover(nodes, far, feature, side, bound)
            + (isKnown ? nodes[near].Cover : SumCover(nodes, near, feature, side, bound));
    }

    private enum Side { Below, Above }

    private sealed record Split(Tree Tree, float Threshold);
}
