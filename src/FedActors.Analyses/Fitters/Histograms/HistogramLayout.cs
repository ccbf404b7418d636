using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// A feature's bins in a histogram, each of which holds <paramref name="Step"/> neighbouring bins of the setup.
/// </summary>
/// <param name="Phase">The number of those that the first one lacks.</param>
internal readonly record struct MergedBins(int Count, int Step, int Phase)
{
    /// <summary>Returns the first of the setup's bins in a merged bin.</summary>
    public int FindFirst(int merged) => (merged * Step) - Phase;
}

/// <summary>
/// The order of the int64 values in one tree node's histogram: the node's totals, then the bins of each sampled feature.
/// Missing values have no bin, because their sums can be derived by subtracting a feature's bins from the totals.
/// </summary>
internal sealed class HistogramLayout
{
    // Staggered trees have similar gradients, and would repeat each other's splits. So each sees only some columns of a wide
    // table, and every second or third edge. The next tree sees the next edges, so the ensemble can split at all of them.
    private const int NarrowFeaturesMax = 5, MergedBinsMin = 16;
    private const double StaggeredShare = 0.7;

    public HistogramLayout(TreeProblem problem, BoostSetup setup, int iteration, BinPacking packing = default)
    {
        int count = problem.Features.Count;
        ulong salt = RowFingerprints.Mix(RowFingerprints.Mix(problem.Study.Seed + 3) + (ulong)iteration);
        (double share, int stepMax) = (setup.IsStaggered, count) switch
        {
            (false, _) => (problem.Options.ColumnShare, 1),
            (true, <= NarrowFeaturesMax) => (problem.Options.ColumnShare, 3),
            _ => (problem.Options.ColumnShare * StaggeredShare, 2),
        };
        Features = share == 1 ? [.. Enumerable.Range(0, count)]
            : [.. Enumerable.Range(0, count).OrderBy(feature => RowFingerprints.Mix(salt + (ulong)feature))
                .Take(Math.Max(1, (int)Math.Round(share * count))).Order()];
        Format = packing == default ? setup.Format : new BinFormat(Width: 1, CountShift: 0, packing);
        (Offsets, Bins, Length) = ([.. Enumerable.Repeat(-1, count)], new MergedBins[count], Format.Width);
        IsStaggered = setup.IsStaggered;
        foreach (int feature in Features)
        {
            int step = Math.Clamp(setup.Edges[feature].Length / MergedBinsMin, 1, stepMax);
            int phase = (iteration + feature) % step;
            Bins[feature] = new MergedBins((setup.BinsOf(problem, feature) + phase + step - 1) / step, step, phase);
            Offsets[feature] = Length;
            Length += Bins[feature].Count * Format.Width;
        }
    }

    /// <summary>The features that this iteration's trees may split on, in ascending order.</summary>
    public int[] Features { get; }

    /// <summary>The position of each feature's first bin, or -1 if the feature is not sampled.</summary>
    public int[] Offsets { get; }

    public MergedBins[] Bins { get; }

    public bool IsStaggered { get; }

    public BinFormat Format { get; }

    public int Length { get; }
}
