using System.Numerics;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// A feature's bins in a histogram, each of which holds <paramref name="Step"/> neighbouring bins of the setup.
/// </summary>
/// <param name="Parts">The number of the setup's bins.</param>
/// <param name="Phase">The number of those that the first one lacks.</param>
internal readonly record struct MergedBins(int Parts, int Step, int Phase)
{
    public int Count { get; } = (Parts + Phase + Step - 1) / Step;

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
    internal const double StaggeredShare = 0.7;

    /// <param name="depth">That of the nodes. It matters only if the bins are nested.</param>
    public HistogramLayout(TreeProblem problem, BoostSetup setup, int iteration, BinPacking packing = default, int depth = 0)
    {
        int count = problem.Features.Count;
        ulong salt = ContentHash.Mix(ContentHash.Mix(problem.Study.Seed + 3) + (ulong)iteration);
        (double share, int stepMax) = (setup.IsStaggered, count) switch
        {
            (false, _) => (problem.Options.ColumnShare, 1),
            (true, <= NarrowFeaturesMax) => (problem.Options.ColumnShare, 3),
            _ => (problem.Options.ColumnShare * StaggeredShare, 2),
        };
        Features = DrawFeatures(count, Math.Max(1, (int)Math.Round(share * count)), salt);
        Format = packing == default ? setup.Format : new BinFormat(Width: 1, CountShift: 0, packing);
        (Offsets, Bins, Length) = ([.. Enumerable.Repeat(-1, count)], new MergedBins[count], Format.Width);
        (IsStaggered, IsNested) = (setup.IsStaggered, problem.Options.RootBins > 0);
        MergedBins Merge(int feature)
        {
            int step = Math.Clamp(setup.Edges[feature].Length / MergedBinsMin, 1, stepMax);
            return new(setup.BinsOf(problem, feature), step, Phase: (iteration + feature) % step);
        }

        // Each level's step is a multiple of its parent's, and their edges coincide, so a sibling still follows by subtraction.
        MergedBins Nest(int feature)
        {
            int wanted = Math.Max(problem.Options.DeepBins, problem.Options.RootBins >> depth);
            uint step = BitOperations.RoundUpToPowerOf2((uint)((setup.Edges[feature].Length / wanted) + 1));
            return new(setup.BinsOf(problem, feature), (int)step, (int)(ContentHash.Mix(~salt + (ulong)feature) % step));
        }

        foreach (int feature in Features)
        {
            Bins[feature] = IsNested ? Nest(feature) : Merge(feature);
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

    /// <summary>Whether the bins of each level are merged from those of the level above.</summary>
    public bool IsNested { get; }

    /// <summary>Writes a histogram of an earlier level of the same tree in this layout.</summary>
    public void Coarsen(HistogramLayout finer, ReadOnlySpan<long> source, Span<long> target)
    {
        if (finer.Bins.AsSpan().SequenceEqual(Bins))
        {
            source[..Length].CopyTo(target);
            return;
        }

        int width = Format.Width;
        target[..Length].Clear();
        source[..width].CopyTo(target);
        foreach (int feature in Features)
        {
            (MergedBins from, MergedBins to) = (finer.Bins[feature], Bins[feature]);
            for (int at = 0; at < from.Count * width; at++)
            {
                int bin = (Math.Max(0, from.FindFirst(at / width)) + to.Phase) / to.Step;
                target[Offsets[feature] + (bin * width) + (at % width)] += source[finer.Offsets[feature] + at];
            }
        }
    }

    /// <summary>Returns the features with the lowest hashes, which are distinct.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int[] DrawFeatures(int count, int wanted, ulong salt)
    {
        var hashes = new ulong[count];
        for (int feature = 0; feature < count; feature++)
        {
            hashes[feature] = ContentHash.Mix(salt + (ulong)feature);
        }

        ulong[] sorted = [.. hashes];
        Array.Sort(sorted);
        var drawn = new int[Math.Min(count, wanted)];
        for (int feature = 0, at = 0; at < drawn.Length; feature++)
        {
            drawn[at] = feature;
            at += hashes[feature] <= sorted[drawn.Length - 1] ? 1 : 0;
        }

        return drawn;
    }
}
