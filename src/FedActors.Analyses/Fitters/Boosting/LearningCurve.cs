using FedActors.Analyses.Fitters.Histograms;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Stores a model's metrics by iteration. The metrics of two cohorts cannot be compared, so after a change the sites score the
/// model with and without its newest trees. The earlier part of the curve is rescaled to meet the latter.
/// </summary>
internal sealed class LearningCurve(TestMetrics metrics, PageStore pages, BoostSetup setup)
{
    /// <summary>Returns the new <see cref="TrainingState.History"/>.</summary>
    /// <param name="sums">An answer, which ends with the metrics.</param>
    public string Append(TrainingState state, ReadOnlySpan<long> sums) =>
        pages.Append(state.History, MemoryMarshal.AsBytes(Measure(state, sums).AsSpan()));

    /// <summary>Returns the metrics before the first iteration and after each one.</summary>
    public double[][] Read(TrainingState state)
    {
        double[][] curve =
            [.. pages.NewestFirst(state.History).Reverse().Select(page => MemoryMarshal.Cast<byte, double>(page).ToArray())];
        if (state.Cohort?.ChangedAt is null)
        {
            return curve;
        }

        int count = metrics.Names.Length;
        double[][] linked = Array.ConvertAll(curve, values => values[..count]);
        foreach ((int metric, string name) in metrics.Names.Index())
        {
            double ideal = Math.Max(0, TestMetrics.DirectionOf(name));
            for (int at = curve.Length - 1; at > 0; at--)
            {
                double after = curve[at][metric] - ideal, scale = after == 0 ? 1 : (linked[at][metric] - ideal) / after;
                double before = curve[at].Length > count ? curve[at][count + metric] : curve[at - 1][metric];
                linked[at - 1][metric] = ideal + (scale * (before - ideal));
            }
        }

        return linked;
    }

    private double[] Measure(TrainingState state, ReadOnlySpan<long> sums)
    {
        long[] after = [.. sums[^metrics.Length..]];
        if (state.Cohort?.ChangedAt is null)
        {
            return metrics.Read(after, setup);
        }

        // If the cohort has nothing to score, the curve stays level.
        return metrics.CanRead(after)
            ? [.. metrics.Read(after, setup), .. metrics.Read([.. sums[^(2 * metrics.Length)..^metrics.Length]], setup)]
            : Read(state).LastOrDefault() ?? new double[metrics.Names.Length];
    }
}
