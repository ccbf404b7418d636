using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Chooses the number of trees. A trial model grows without the validation rows and is scored on them. In the same rounds, the
/// final model grows on all training rows, but only as far as the trial's best iteration. Small tables get up to five
/// trial models with different validation rows, because a few rows can favour far too many trees by chance.
/// </summary>
internal sealed class TreeCountSearch(TreeProblem problem)
{
    private const string Sizes = "validation rows";
    private const int RowsMin = 20, RowsWanted = 200;

    // A smaller relative fall of the loss is not worth further trees.
    private const double Tolerance = 0.001;

    public bool HasTrial => problem.Options.IsAutomatic;

    // Smaller steps need longer to show a gain.
    private int Patience => Math.Max(10, (int)Math.Round(1.5 / problem.Options.LearningRate));

    public SumLayout AddCensus(SumLayout layout) =>
        HasTrial ? layout.Fixed(SumTopic.Labels, Sizes, 3 * TrainingRows.TrialFolds) : layout;

    public void AnswerCensus(ISiteData data, SumWriter sum)
    {
        for (int fold = 0; HasTrial && fold < TrainingRows.TrialFolds; fold++)
        {
            int[] rows = TrainingRows.ForTrial(problem, data, fold).Scored;
            ReadOnlySpan<long> sizes = [rows.Length, data.People.Subset(rows).All, Math.Min(1, rows.Length)];
            sizes.CopyTo(sum.Integers(Sizes)[(3 * fold)..]);
        }
    }

    /// <summary>Takes folds whose scores may be disclosed, until they have enough rows or fill an answer.</summary>
    public FoldTrial[] TrialsOf(LabelCensus labels, SumReader total)
    {
        // A model needs room for two histograms, with up to three values in each bin.
        long length = 6L * problem.Features.Sum(feature => 1 + (feature.Levels?.Count ?? problem.Options.Bins));
        long trialsMax = Math.Max(1, (problem.Study.AnswerBudget / 2 / length) - 1);
        List<FoldTrial> trials = [];
        foreach ((int fold, long[] sizes) in total.Integers(Sizes).Chunk(3).Index())
        {
            (long rows, long people, long sites) = (sizes[0], sizes[1], sizes[2]);
            bool isExposed = people < problem.Study.CellMin
                || (problem.Study is { IsMasked: true, CellMin: > 1 } && sites < problem.Study.MaskedSitesMin);
            if (!isExposed && labels.Rows - rows >= Math.Max(RowsMin, problem.LeafRowsMin)
                && trials.Sum(trial => trial.Rows) < RowsWanted && trials.Count < trialsMax)
            {
                trials.Add(new(fold, rows, (int)sites));
            }
        }

        return trials.Sum(trial => trial.Rows) < RowsMin ? [] : [.. trials];
    }

    /// <summary>Begins the search, or falls back if there is no trial.</summary>
    public TreeChoice Start(LabelCensus labels, FoldTrial[] trials) =>
        trials is [] ? FallBack(labels, TreeStop.FewRows)
        : new(problem.Options.From is null ? 1 : 0, (long)trials.Average(trial => trial.Rows))
        {
            Trials = trials.Length, Sites = trials.Max(trial => trial.Sites),
        };

    /// <param name="present">The classes that have a validation row.</param>
    public TreeChoice CheckClasses(TreeChoice choice, LabelCensus labels, HashSet<int> present) => present.Count == 1
        ? FallBack(labels, TreeStop.OneClass)
        : choice with { LacksClass = present.Count < labels.Classes.Count(rows => rows > 0) };

    /// <param name="losses">The validation loss after 0, 1, 2, ... iterations.</param>
    /// <param name="first">The fewest iterations that the model may keep.</param>
    public TreeChoice Update(TreeChoice choice, double[] losses, int first = 0)
    {
        if (losses.Length <= first)
        {
            return choice;
        }

        // A new model keeps its first tree, even if no tree beats the constant prediction.
        double[] open = losses[first..];
        choice = choice with { Trees = Math.Max(choice.Trees, first + Array.IndexOf(open, open.Min())) };
        if (open.Length > Patience && open.Min() >= (1 - Tolerance) * open[..^Patience].Min())
        {
            return choice with { Stop = TreeStop.Converged };
        }

        return losses.Length > problem.Options.Count ? choice with { Stop = TreeStop.Limit } : choice;
    }

    /// <summary>Small tables overfit sooner: at the default rate, 100 rows get 10 trees, and 10,000 or more get 100.</summary>
    private TreeChoice FallBack(LabelCensus labels, TreeStop cause)
    {
        double trees = Math.Min(100, Math.Sqrt(labels.Rows)) * 0.1 / problem.Options.LearningRate;
        return new((int)Math.Clamp(Math.Round(trees), 1, problem.Options.Count), 0) { Stop = cause };
    }
}
