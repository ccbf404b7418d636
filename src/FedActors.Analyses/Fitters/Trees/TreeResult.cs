using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.TreeModels;
using static FedActors.Analyses.Fitters.Trees.TreeCountText;

namespace FedActors.Analyses.Fitters.Trees;

/// <summary>
/// Builds the human-readable summary of a trained ensemble: the method, feature importance, test scores and warnings.
/// </summary>
internal static class TreeResult
{
    /// <param name="test">The scores of the final model, or null without test rows.</param>
    /// <param name="partial">How far the run got, or null if it finished.</param>
    public static AnalysisResult Of(
        TreeProblem problem, BoostOutcome outcome, ValidationResult? test, PartialTrees? partial = null)
    {
        TreeModel model = outcome.Model;
        var training = new TrainingResult(outcome.Trained, outcome.Kept, ImportanceOf(model))
        {
            BestBy = problem.Options.BestBy, TestRows = outcome.Labels.TestRows, Partial = partial, Choice = outcome.Choice,
            Curves = outcome.History.Length == 0 ? null : outcome.Metrics.Index()
                .ToDictionary(metric => metric.Item, metric => Array.ConvertAll(outcome.History, values => values[metric.Index])),
        };
        string[] warnings = [.. Warnings(problem, outcome, training, test?.All)];
        return new AnalysisResult($"Boosted trees for {model.Label.Name}{(partial is null ? "" : " (partial)")}")
        {
            Method = MethodOf(problem, outcome) + (partial is null ? "" : DescribeLastScore(outcome)),
            Statistics = new Dictionary<string, double>
            {
                ["trees"] = model.Trees.Count, ["leaves"] = model.Trees.Sum(tree => tree.Nodes.Count(node => node.IsLeaf)),
                ["features"] = model.Features.Count, ["trainingRows"] = outcome.Labels.Rows,
            },
            Training = training,
            Validation = test is null ? null : [test with { Scheme = ValidationResult.TestScheme }],
            Warnings = warnings.Length == 0 ? null : warnings,
            Model = model.ToJson(),
        };
    }

    public static FeatureImportance[] ImportanceOf(TreeModel model)
    {
        (double[] gains, int[] splits) = (new double[model.Features.Count], new int[model.Features.Count]);
        foreach (TreeNode node in model.Trees.SelectMany(tree => tree.Nodes).Where(node => !node.IsLeaf))
        {
            gains[node.Feature] += node.Gain;
            splits[node.Feature]++;
        }

        double total = gains.Sum();
        return [.. model.Features.Select(
            (column, at) => new FeatureImportance(column.Name, total > 0 ? gains[at] / total : 0, gains[at], splits[at]))
            .OrderByDescending(feature => feature.Gain)];
    }

    /// <summary>A partial model has no final scoring round, but all sites have scored it while it grew.</summary>
    private static string DescribeLastScore(BoostOutcome outcome)
    {
        if (outcome.History.Length == 0)
        {
            return "";
        }

        IEnumerable<string> scores = outcome.Metrics.Zip(outcome.History[outcome.Kept], (name, value) => $"{name} {value:G4}");
        return $" The learning curve gives these trees' scores on the test rows: {string.Join(", ", scores)}.";
    }

    private static string MethodOf(TreeProblem problem, BoostOutcome outcome)
    {
        TreeOptions options = problem.Options;
        int earlier = (outcome.Model.Trees.Count / problem.Outputs) - outcome.Kept;
        IEnumerable<string> weights =
            options.ClassWeights.Zip(problem.Label.Levels ?? [], (weight, level) => $"{weight} for {level}");
        string?[] sentences =
        [
            "Gradient-boosted trees predict " + problem.Label.Levels switch
            {
                null => $"{problem.Label.Name} with the squared error as the loss.",
                [_, var positive] => $"the probability of {problem.Label.Name} = {positive} with the logistic loss.",
                var classes => $"the {classes.Count} classes of {problem.Label.Name} with the softmax loss.",
            },
            $"{Counted(outcome.Kept)}{(problem.Outputs > 1 ? " per class" : "")} of depth at most {options.Depth} "
            + $"{(outcome.Kept == 1 ? "was" : "were")} "
            + $"{(earlier > 0 ? $"added to the {Counted(earlier)} of an earlier model" : "grown")}, with a learning rate of "
            + $"{options.LearningRate}, an L2 penalty of {options.L2} and up to {options.Bins} bins per numeric feature.",
            options is { RowShare: 1, ColumnShare: 1 } ? null
                : $"Each tree used {options.RowShare:0.#%} of the rows and {options.ColumnShare:0.#%} of the features.",
            options.BalancesClasses ? "The classes were weighted so that each had the same total "
                + "weight." : options.ClassWeights.Count == 0 ? null
                : $"The class weights were {string.Join(", ", weights)}.",
            options.Increasing.Count == 0 ? null
                : $"The prediction never falls as one of these features rises: {string.Join(", ", options.Increasing)}.",
            options.Decreasing.Count == 0 ? null
                : $"The prediction never rises as one of these features rises: {string.Join(", ", options.Decreasing)}.",
            problem.LeafRowsMin == options.MinRows ? null
                : $"Each leaf has at least {problem.LeafRowsMin} rows, because that is the sites' highest disclosure threshold"
                    + $"{(problem.Study.Fit.CountsPeople ? ", allowing for people with several rows" : "")}.",
            Explain(outcome.Choice),
            options.BestBy is not { } metric ? null
                : $"Training stopped after {Counted(outcome.Trained)}; the model keeps the number of trees that gave the best "
                    + $"{metric} on the test rows, so its test scores are slightly optimistic.",
        ];
        return string.Join(' ', sentences.OfType<string>());
    }

    private static IEnumerable<string> Warnings(TreeProblem problem, BoostOutcome outcome, TrainingResult training,
        HeldOutScores? test)
    {
        if (training.Importance[0].Splits == 0)
        {
            yield return "No tree has a split, so every row gets the same prediction. Check the features, or lower min-gain, "
                + "min-child-weight or min-rows in model.trees.";
        }

        foreach (string warning in CountWarnings(problem, training))
        {
            yield return warning;
        }

        if (test is null && outcome.Labels.TestRows == 0 && problem.Options.TestShare > 0)
        {
            yield return "There are no test scores: too few rows are held out, or too few sites list \"test-scores\" in "
                + "node.policy.metrics.";
        }

        if (test is not null && outcome.Labels.MostRowsRepeat)
        {
            yield return "Most rows are duplicates of another row at the same site. Identical rows are held out together, so "
                + "the test rows may be unrepresentative. To check the scores by cross-validation, set validation.folds.";
        }
    }
}
