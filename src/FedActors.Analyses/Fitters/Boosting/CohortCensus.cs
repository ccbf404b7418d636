using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>What the first sum of a cohort says about its rows.</summary>
/// <param name="Rows">The number of training rows, including validation rows.</param>
/// <param name="ScoredRows">The number of rows on which this model is scored.</param>
/// <param name="Labels">The sum of <see cref="LabelCensus.CountLabels"/>.</param>
/// <param name="Predicted">For each class, the sum of the model's probabilities, in fixed point.</param>
internal sealed record CohortCensus(long Rows, long ScoredRows, long[] Labels, long[] Predicted)
{
    public static int CountValues(TreeProblem problem) => 2 + LabelCensus.CountCells(problem) + problem.Classes;

    public static void Answer(TreeProblem problem, ISiteData data, TrainingRows rows, Shard[] training, Span<long> sums)
    {
        (sums[0], sums[1]) = (rows.WithValidation.Length, rows.Scored.Length);
        LabelCensus.CountLabels(problem, data[problem.Label.Name], rows.WithValidation, sums[2..]);
        if (problem.Objective != TreeObjective.Softmax)
        {
            return;
        }

        Span<double> probabilities = stackalloc double[problem.Classes];
        foreach (Shard shard in training)
        {
            for (int row = 0; row < shard.Count; row++)
            {
                TestMetrics.Probabilities(shard.Margins, row, probabilities);
                for (int level = 0; level < probabilities.Length; level++)
                {
                    sums[2 + problem.Classes + level] +=
                        (long)Math.Ceiling(probabilities[level] * (1 << BoostSetup.GradientBits));
                }
            }
        }
    }

    public static CohortCensus Read(TreeProblem problem, ReadOnlySpan<long> sums)
    {
        int cells = LabelCensus.CountCells(problem);
        return new CohortCensus(sums[0], sums[1], [.. sums.Slice(2, cells)], [.. sums.Slice(2 + cells, problem.Classes)]);
    }

    /// <summary>Returns a setup whose fixed-point fields have room for these rows.</summary>
    public BoostSetup Fit(TreeProblem problem, BoostSetup setup) => setup with
    {
        HasFewRows = setup.HasFewRows && Rows <= BinFormat.PackedRowsMax,
        GradientBound = Math.Max(setup.GradientBound, problem.Classes == 0 ? LabelCensus.FindBound(problem, Labels) : 0),
    };
}
