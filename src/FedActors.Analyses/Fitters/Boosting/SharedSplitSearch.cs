using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>Finds the split of one node that gains most over the projections of a <see cref="GradientSketch"/>.</summary>
/// <param name="sideRowsMin">The fewest rows that may decide the side of a level or of the missing values.</param>
internal sealed class SharedSplitSearch(TreeProblem problem, BoostSetup setup, long hessianMin, long rowsMin, long sideRowsMin)
{
    private const double GradientUnit = 1.0 / (1 << BoostSetup.GradientBits);

    private readonly double _l2 = problem.Options.L2 / setup.HessianUnit;
    private Sums _node, _bestLeft;
    private double _bestScore;

    /// <param name="histograms">One for each projection.</param>
    /// <returns>The split, the first projection's sums on its left, and its gain relative to the gradient bound.</returns>
    public (TreeNode Split, GradientSum Left, double Gain) Run(ReadOnlySpan<long> histograms, HistogramLayout layout)
    {
        _node = Sums.At(histograms, 0, layout);
        _bestScore = Score(_node);
        TreeNode best = TreeNode.Leaf(0);
        var buffer = new Sums[layout.Features.Max(feature => layout.Bins[feature].Count)];
        foreach (int feature in layout.Features)
        {
            Span<Sums> bins = buffer.AsSpan(0, layout.Bins[feature].Count);
            for (int bin = 0; bin < bins.Length; bin++)
            {
                bins[bin] = Sums.At(histograms, layout.Offsets[feature] + (bin * layout.Format.Width), layout);
            }

            bool isNumber = problem.Features[feature].Levels is null;
            best = (isNumber ? SplitNumbers(feature, bins, layout.Bins[feature]) : SplitLevels(feature, [.. bins])) ?? best;
        }

        return (best, _bestLeft.First, (_bestScore - Score(_node)) * GradientUnit * GradientUnit / setup.HessianUnit);
    }

    private TreeNode? SplitNumbers(int feature, ReadOnlySpan<Sums> bins, MergedBins merged)
    {
        if (Scan(bins, bins.Length) is not var (lefts, missingGoesLeft))
        {
            return null;
        }

        float edge = lefts == bins.Length ? float.MaxValue : setup.Edges[feature][merged.FindFirst(lefts) - 1];
        return new TreeNode(feature, edge, -1) { MissingGoesLeft = missingGoesLeft };
    }

    /// <summary>Each projection orders the levels in its own way. A model file needs at least one level on the right.</summary>
    private TreeNode? SplitLevels(int feature, Sums[] all)
    {
        var own = new NodeLevels(Array.ConvertAll(all, level => level.First.Rows), _node.First.Rows, sideRowsMin);
        Sums[] levels = Array.ConvertAll(own.Kept, level => all[level]);
        if (own.Host is { } host)
        {
            levels[host] += FindMissing(levels);
        }

        TreeNode? best = Improves(FindMissing(levels))
            ? own.CreateSplit(feature, [.. Enumerable.Range(0, levels.Length)], missingGoesLeft: true)
            : null;
        for (int projection = 0; projection < GradientSketch.Projections; projection++)
        {
            double Weigh(int level) => levels[level].Gradient(projection) / (levels[level].First.Hessian + _l2);
            int[] order = [.. Enumerable.Range(0, levels.Length).OrderBy(Weigh)];
            if (Scan(Array.ConvertAll(order, level => levels[level]), levels.Length - 1) is var (lefts, missingGoesLeft))
            {
                best = own.CreateSplit(feature, order[lefts..], missingGoesLeft);
            }
        }

        return best;
    }

    /// <summary>Returns how many of the first bins should go left, or null unless that beats the best split so far.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private (int Lefts, bool MissingGoesLeft)? Scan(ReadOnlySpan<Sums> bins, int leftsMax)
    {
        (Sums missing, Sums left) = (FindMissing(bins), default);
        (int, bool)? best = null;
        bool mayMoveMissing = missing.First.Rows >= Math.Max(1, sideRowsMin);
        for (int bin = 0; bin < leftsMax; bin++)
        {
            left += bins[bin];
            best = Improves(left) ? (bin + 1, false) : best;
            best = mayMoveMissing && Improves(left + missing) ? (bin + 1, true) : best;
        }

        return best;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Sums FindMissing(ReadOnlySpan<Sums> bins)
    {
        Sums missing = _node;
        foreach (Sums bin in bins)
        {
            missing -= bin;
        }

        return missing;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool Improves(Sums left)
    {
        Sums right = _node - left;
        if (Math.Min(left.First.Hessian, right.First.Hessian) < hessianMin
            || Math.Min(left.First.Rows, right.First.Rows) < rowsMin)
        {
            return false;
        }

        double score = Score(left) + Score(right);
        if (score <= _bestScore)
        {
            return false;
        }

        (_bestScore, _bestLeft) = (score, left);
        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private double Score(Sums sums)
    {
        double a = sums.First.Gradient, b = sums.Second, c = sums.Third;
        return ((a * a) + (b * b) + (c * c)) / (sums.First.Hessian + _l2);
    }

    /// <summary>The projections differ only in their gradients.</summary>
    private readonly record struct Sums(GradientSum First, long Second, long Third)
    {
        public static Sums At(ReadOnlySpan<long> histograms, int at, HistogramLayout layout) => new(
            GradientSum.At(histograms, at, layout.Format), GradientSum.At(histograms, at + layout.Length, layout.Format).Gradient,
            GradientSum.At(histograms, at + (2 * layout.Length), layout.Format).Gradient);

        public static Sums operator +(Sums a, Sums b) => new(a.First + b.First, a.Second + b.Second, a.Third + b.Third);

        public static Sums operator -(Sums a, Sums b) => new(a.First - b.First, a.Second - b.Second, a.Third - b.Third);

        public long Gradient(int projection) => ((ReadOnlySpan<long>)[First.Gradient, Second, Third])[projection];
    }
}
