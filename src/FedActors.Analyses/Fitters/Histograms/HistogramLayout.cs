using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// The order of the int64 values in one tree node's histogram: the node's totals, then the bins of each sampled feature.
/// Missing values have no bin, because their sums can be derived by subtracting a feature's bins from the totals.
/// </summary>
internal sealed class HistogramLayout
{
    public HistogramLayout(TreeProblem problem, BoostSetup setup, int iteration)
    {
        int count = problem.Features.Count;
        ulong salt = RowFingerprints.Mix(RowFingerprints.Mix(problem.Study.Seed + 3) + (ulong)iteration);
        Features = problem.Options.ColumnShare == 1 ? [.. Enumerable.Range(0, count)]
            : [.. Enumerable.Range(0, count).OrderBy(feature => RowFingerprints.Mix(salt + (ulong)feature))
                .Take(Math.Max(1, (int)Math.Round(problem.Options.ColumnShare * count))).Order()];
        (Offsets, Format, Length) = ([.. Enumerable.Repeat(-1, count)], setup.Format, setup.Format.Width);
        foreach (int feature in Features)
        {
            Offsets[feature] = Length;
            Length += setup.BinsOf(problem, feature) * Format.Width;
        }
    }

    /// <summary>The features that this iteration's trees may split on, in ascending order.</summary>
    public int[] Features { get; }

    /// <summary>The position of each feature's first bin, or -1 if the feature is not sampled.</summary>
    public int[] Offsets { get; }

    public BinFormat Format { get; }

    public int Length { get; }
}
