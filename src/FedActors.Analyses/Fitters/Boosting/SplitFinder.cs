using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>The gradient sums, weight bounds and depth of a node in a growing tree.</summary>
/// <param name="Lower">The smallest weight that the monotone constraints of the node's ancestors allow.</param>
/// <param name="Upper">The largest weight that the monotone constraints of the node's ancestors allow.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct NodeTotals(GradientSum Sum, float Lower, float Upper, long Depth);

/// <summary>
/// Finds the best split of a node. Gains are float32 and candidates are tried in XGBoost's order, so that ties are broken as in
/// XGBoost. Weights and gains are relative to the gradient bound, which keeps them in range for labels of any magnitude.
/// </summary>
internal sealed class SplitFinder(TreeProblem problem, BoostSetup setup)
{
    private const int OneAgainstRestMax = 3, ListedLevelsMax = 63;
    private const double GradientUnit = 1.0 / (1 << BoostSetup.GradientBits), GainMin = 1e-6;

    private readonly double _hessianUnit = setup.HessianUnit, _l2 = (float)problem.Options.L2;
    private readonly long _hessianMin = (long)Math.Clamp(Math.Ceiling(problem.Options.MinChildWeight / setup.HessianUnit), 1, 4e18);
    private readonly long _rowsMin = setup.CountsRows ? problem.LeafRowsMin : 0;

    // The fewest rows of a node that may decide the side of a level or of the missing values.
    private readonly long _sideRowsMin = setup.CountsRows && problem.Study.Fit is { Applies: true } fit ? fit.RowsMin : 0;
    private readonly bool _isConstrained = problem.Monotone.Any(direction => direction != 0);
    private NodeTotals _node;
    private float _nodeScore, _bestGain;
    private GradientSum _bestLeft;

    /// <summary>
    /// A threshold for rejecting candidate splits quickly: slightly less than the score needed to improve on the best split, in
    /// fixed-point units.
    /// </summary>
    private double Bar => ((double)_bestGain + _nodeScore) * (1 - 1e-5) * _hessianUnit / (GradientUnit * GradientUnit);

    /// <summary>Whether the node is large enough to be split into two leaves.</summary>
    public bool CanSplit(NodeTotals node) =>
        node.Depth < problem.Options.Depth && node.Sum.Hessian >= 2 * _hessianMin && node.Sum.Rows >= 2 * _rowsMin;

    public TreeNode LeafOf(NodeTotals node) =>
        TreeNode.Leaf((float)(Weight(node.Sum, node) * setup.GradientBound) * (float)problem.Options.LearningRate) with
        {
            Cover = (float)(node.Sum.Hessian * _hessianUnit),
        };

    /// <summary>Values a leaf from a later sum. If too few rows are left in it, the model reveals nothing of them.</summary>
    public TreeNode Revalue(NodeTotals node, GradientSum sum)
    {
        TreeNode leaf = LeafOf(node with { Sum = sum });
        return sum.Rows < _rowsMin || sum.Hessian == 0 ? leaf with { Cover = LeafOf(node).Cover } : leaf;
    }

    /// <summary>Returns the best split, with its child index not yet set, or null if no split has enough gain.</summary>
    public (TreeNode Split, NodeTotals Left, NodeTotals Right)? Find(NodeTotals node, ReadOnlySpan<long> histogram, HistogramLayout layout)
    {
        (TreeNode best, GradientSum bestLeft, double relativeGain) = problem.Options.SharesSplits
            ? new SharedSplitSearch(problem, setup, _hessianMin, _rowsMin, _sideRowsMin).Run(histogram, layout)
            : Search(node, histogram, layout);
        double square = setup.GradientBound * setup.GradientBound, gain = relativeGain * square;
        if (gain <= GainMin * Math.Min(1, square) || gain < problem.Options.MinGain)
        {
            return null;
        }

        NodeTotals left = node with { Sum = bestLeft, Depth = node.Depth + 1 }, right = left with { Sum = node.Sum - bestLeft };
        float middle = (Weight(left.Sum, node) + Weight(right.Sum, node)) / 2;
        best = best with { Gain = (float)Math.Min(gain, float.MaxValue), Cover = LeafOf(node).Cover };
        return problem.Monotone[best.Feature] switch
        {
            > 0 => (best, left with { Upper = middle }, right with { Lower = middle }),
            < 0 => (best, left with { Lower = middle }, right with { Upper = middle }),
            _ => (best, left, right),
        };
    }

    private (TreeNode Split, GradientSum Left, double Gain) Search(
        NodeTotals node, ReadOnlySpan<long> histogram, HistogramLayout layout)
    {
        (_node, _bestGain, _nodeScore) = (node, 0, Score(node.Sum, Weight(node.Sum, node)));
        TreeNode best = TreeNode.Leaf(0);
        foreach (int feature in layout.Features)
        {
            ReadOnlySpan<long> bins =
                histogram.Slice(layout.Offsets[feature], layout.Bins[feature].Count * layout.Format.Width);
            best = (problem.Features[feature].Levels is null ? ScanNumbers(feature, bins, layout.Format, layout.Bins[feature])
                : ScanLevels(feature, bins, layout.Format)) ?? best;
        }

        return (best, _bestLeft, _bestGain);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private TreeNode? ScanNumbers(int feature, ReadOnlySpan<long> bins, BinFormat format, MergedBins merged)
    {
        int direction = problem.Monotone[feature], firstRight = -1, width = format.Width, filled = Math.Min(1, width - 1);
        bool missingGoesLeft = false;
        var screen = new Screen(_node.Sum.Gradient, _node.Sum.Hessian, _l2 / _hessianUnit);
        double bar = Bar;
        GradientSum below = default;
        for (int at = 0; at < bins.Length; at += width)
        {
            below += GradientSum.At(bins, at, format);
            if (screen.Reaches(below, bar) && bins[at + filled] != 0 && Improves(below, direction))
            {
                (firstRight, bar) = (at + width, Bar);
            }
        }

        GradientSum left = _node.Sum;
        bool mayMoveMissing = below != left && left.Rows - below.Rows >= _sideRowsMin;
        for (int at = mayMoveMissing ? bins.Length - width : 0; at > 0; at -= width)
        {
            left -= GradientSum.At(bins, at, format);
            if (screen.Reaches(left, bar) && bins[at + filled] != 0 && Improves(left, direction))
            {
                (firstRight, missingGoesLeft, bar) = (at, true, Bar);
            }
        }

        if (firstRight < 0)
        {
            return null;
        }

        float edge = firstRight == bins.Length ? float.MaxValue : setup.Edges[feature][merged.FindFirst(firstRight / width) - 1];
        return new TreeNode(feature, edge, -1) { MissingGoesLeft = missingGoesLeft };
    }

    private TreeNode? ScanLevels(int feature, ReadOnlySpan<long> bins, BinFormat format)
    {
        var rows = new long[bins.Length / format.Width];
        for (int level = 0; level < rows.Length; level++)
        {
            rows[level] = GradientSum.At(bins, level * format.Width, format).Rows;
        }

        var own = new NodeLevels(rows, _node.Sum.Rows, _sideRowsMin);
        var levels = new (float Weight, int Level, GradientSum Sum)[own.Kept.Length];
        GradientSum missing = _node.Sum;
        for (int level = 0; level < levels.Length; level++)
        {
            GradientSum sum = GradientSum.At(bins, own.Kept[level] * format.Width, format);
            (levels[level], missing) = ((FreeWeight(sum), level, sum), missing - sum);
        }

        if (own.Host is { } host)
        {
            GradientSum sum = levels[host].Sum + missing;
            (levels[host], missing) = ((FreeWeight(sum), host, sum), default);
        }

        (int Start, int Count, bool MissingGoesLeft)? best = null;
        if (levels.Length <= OneAgainstRestMax)
        {
            foreach ((_, int level, GradientSum sum) in levels)
            {
                best = Improves(_node.Sum - sum, 0) ? (level, 1, true) : best;
                best = Improves(_node.Sum - sum - missing, 0) ? (level, 1, false) : best;
            }
        }
        else
        {
            levels.AsSpan().Sort((a, b) => a.Weight != b.Weight ? a.Weight.CompareTo(b.Weight) : a.Level - b.Level);
            int steps = Math.Min(ListedLevelsMax, levels.Length - 1);
            GradientSum left = _node.Sum;
            for (int taken = 1; taken <= steps; taken++)
            {
                best = Improves(left -= levels[taken - 1].Sum, 0) ? (0, taken, true) : best;
            }

            left = default;
            for (int taken = 1; taken <= steps; taken++)
            {
                best = Improves(left += levels[^taken].Sum, 0) ? (0, levels.Length - taken, false) : best;
            }
        }

        return best is not { } split ? null : own.CreateSplit(
            feature, [.. levels.Skip(split.Start).Take(split.Count).Select(each => each.Level)], split.MissingGoesLeft);
    }

    /// <summary>Records the candidate split if it is valid and better than all earlier candidates.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private bool Improves(GradientSum left, int direction)
    {
        GradientSum right = _node.Sum - left;
        if (left.Hessian < _hessianMin || right.Hessian < _hessianMin || left.Rows < _rowsMin || right.Rows < _rowsMin)
        {
            return false;
        }

        float gain = (_isConstrained ? ConstrainedScore(left, right, direction) : FreeScore(left) + FreeScore(right)) - _nodeScore;
        if (gain <= _bestGain)
        {
            return false;
        }

        (_bestGain, _bestLeft) = (gain, left);
        return true;
    }

    private float ConstrainedScore(GradientSum left, GradientSum right, int direction)
    {
        float leftWeight = Weight(left, _node), rightWeight = Weight(right, _node);
        return direction * (rightWeight - leftWeight) < 0 ? float.NegativeInfinity
            : Score(left, leftWeight) + Score(right, rightWeight);
    }

    private float Score(GradientSum sum, float weight) => !_isConstrained ? FreeScore(sum)
        : -((2 * (float)(sum.Gradient * GradientUnit) * weight) + ((float)((sum.Hessian * _hessianUnit) + _l2) * (weight * weight)));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private float FreeScore(GradientSum sum)
    {
        double gradient = sum.Gradient * GradientUnit;
        return (float)(gradient * gradient) / (float)((sum.Hessian * _hessianUnit) + _l2);
    }

    private float Weight(GradientSum sum, NodeTotals bounds) =>
        Math.Clamp(sum.Rows < _rowsMin ? 0 : FreeWeight(sum), bounds.Lower, bounds.Upper);

    private float FreeWeight(GradientSum sum) =>
        sum.Hessian < _hessianMin ? 0 : (float)(-sum.Gradient * GradientUnit / ((sum.Hessian * _hessianUnit) + _l2));

    /// <summary>
    /// Rejects most candidate splits without a division. A constrained score never exceeds the unconstrained score.
    /// </summary>
    private readonly record struct Screen(double Gradient, double Hessian, double L2)
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool Reaches(GradientSum left, double bar)
        {
            double g = left.Gradient, h = left.Hessian + L2, otherG = Gradient - g, otherH = Hessian - left.Hessian + L2;
            return (g * g * otherH) + (otherG * otherG * h) >= bar * h * otherH;
        }
    }
}
