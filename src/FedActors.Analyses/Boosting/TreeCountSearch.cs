using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Boosting;

/// <summary>
/// Chooses the number of trees. A trial model grows without the validation rows and is scored on them. In the same rounds, the
/// final model grows on all training rows, but only as far as the trial's best iteration.
/// </summary>
internal sealed class TreeCountSearch(TreeProblem problem)
{
    private const string Sizes = "validation rows";
    private const int RowsMin = 20;

    // A smaller relative fall of the loss is not worth further trees.
    private const double Tolerance = 0.001;

    public bool HasTrial => problem.Options.IsAutomatic && !problem.Study.LacksTrial;

    // Smaller steps need longer to show a gain.
    private int Patience => Math.Max(10, (int)Math.Round(1.5 / problem.Options.LearningRate));

    public SumLayout AddCensus(SumLayout layout) => HasTrial ? layout.Fixed(Sizes, 3) : layout;

    public void AnswerCensus(ISiteData data, SumWriter sum)
    {
        if (HasTrial)
        {
            int[] rows = TrainingRows.ForTrial(problem, data).Scored;
            ReadOnlySpan<long> sizes = [rows.Length, data.People.Subset(rows).All, Math.Min(1, rows.Length)];
            sizes.CopyTo(sum.Integers(Sizes));
        }
    }

    /// <summary>Begins the search or falls back. Returns null if the run is not automatic.</summary>
    public TreeChoice? Start(LabelCensus labels, SumReader total)
    {
        if (!HasTrial)
        {
            return problem.Options.IsAutomatic ? FallBack(labels, TreeStop.OlderNode) : null;
        }

        long[] sizes = total.Integers(Sizes);
        (long rows, long people, long sites) = (sizes[0], sizes[1], sizes[2]);
        bool isExposed = people < problem.Study.CellMin
            || (problem.Study is { IsMasked: true, CellMin: > 1 } && sites < SecAggSetting.CohortMin);
        return isExposed || rows < RowsMin || labels.Rows - rows < Math.Max(RowsMin, problem.LeafRowsMin)
            ? FallBack(labels, TreeStop.FewRows) : new(problem.Options.From is null ? 1 : 0, rows);
    }

    /// <param name="losses">The validation loss after 0, 1, 2, ... iterations.</param>
    /// <param name="hasClasses">For each class, whether a validation row has it.</param>
    public TreeChoice Update(TreeChoice choice, LabelCensus labels, double[] losses, bool[] hasClasses)
    {
        if (hasClasses.Count(has => has) == 1)
        {
            return FallBack(labels, TreeStop.OneClass);
        }

        int grown = losses.Length - 1, best = grown > choice.Trees && losses[grown] < losses[choice.Trees] ? grown : choice.Trees;
        bool hasSettled = grown >= Patience && losses.Min() >= (1 - Tolerance) * losses[..^Patience].Min();
        return choice with
        {
            Trees = best,
            Stop = hasSettled ? TreeStop.Converged : grown == problem.Options.Count ? TreeStop.Limit : null,
            LacksClass = hasClasses.Where((has, level) => !has && labels.Classes[level] > 0).Any(),
        };
    }

    /// <summary>Small tables overfit sooner: at the default rate, 100 rows get 10 trees, and 10,000 or more get 100.</summary>
    private TreeChoice FallBack(LabelCensus labels, TreeStop cause)
    {
        double trees = Math.Min(100, Math.Sqrt(labels.Rows)) * 0.1 / problem.Options.LearningRate;
        return new((int)Math.Clamp(Math.Round(trees), 1, problem.Options.Count), 0) { Stop = cause };
    }
}
