using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Fitters.Contests.States;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The cohort's training rows of each class and validation rows of each fold, as a part of another query.</summary>
internal static class CohortCount
{
    private const string Classes = "classes", Folds = "validation rows";

    /// <summary>Returns the classes that have rows.</summary>
    public static int[] ListClasses(long[] rows) => [.. Enumerable.Range(0, rows.Length).Where(level => rows[level] > 0)];

    public static SumLayout AddTo(SumLayout layout, ContestProblem problem) =>
        layout.Fixed(SumTopic.Labels, Classes, problem.Raw.Classes).Fixed(SumTopic.Labels, Folds, 2 * TrainingRows.TrialFolds);

    public static void Answer(ContestRows rows, SumWriter sum)
    {
        Span<long> classes = sum.Integers(Classes), folds = sum.Integers(Folds);
        foreach (int row in classes.IsEmpty ? [] : rows.Training)
        {
            classes[(int)rows.Labels[row]]++;
        }

        for (int fold = 0; fold < TrainingRows.TrialFolds; fold++)
        {
            int scored = rows.SelectValidation(fold).Length;
            (folds[2 * fold], folds[(2 * fold) + 1]) = (scored, Math.Min(1, scored));
        }
    }

    public static ContestSetup Update(ContestSetup setup, SumReader total)
    {
        long[][] folds = [.. total.Integers(Folds).Chunk(2)];
        return setup with
        {
            Survey = setup.Survey with { Roll = setup.Survey.Roll! with { Present = total.Integers(Classes) } },
            Folds = [.. setup.Folds.Select(each => each with { Rows = folds[each.Fold][0], Sites = (int)folds[each.Fold][1] })],
        };
    }
}
