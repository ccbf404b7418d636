using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Trees;

/// <summary>
/// Grows the trees that a site could have had without the federation. A fifth of its rows chooses their number, and they are
/// then grown again on all rows.
/// </summary>
internal static class TreesAlone
{
    private const int CountMax = 300, Patience = 10;
    private const double ValidationShare = 0.2;

    // The work of both fits together is rows times features times trees. Below this many rows, the bins cost more than the rows.
    private const int RowsCountedMin = 2000;
    private const double WorkMax = 1e9;

    public static DeferredComparison Compare(TreeProblem problem, ISiteData data, JsonElement model) => (share, cancellation) =>
    {
        int[] groups = FoldScheme.GroupsOf(data), test = TrainingRows.Of(problem, data).HeldOut;
        ISiteData rows = new UncheckedRows(data, staysAtSite: true).Subset([.. Enumerable.Range(0, data.Rows).Except(test)]);
        Predicted federated = TreePredictions.Of(TreeModel.Read(model), data, test);
        return TestComparison.Of(
            TrainedFolds.TargetOf(problem.Classes), rows[problem.Label.Name].ToArray(), federated.Outcomes,
            Array.ConvertAll(test, row => groups[row]),
            warnings => (federated, TreePredictions.Of(Train(problem, rows, share, warnings, cancellation), data, test)));
    };

    private static TreeModel Train(
        TreeProblem problem, ISiteData rows, double share, List<string> warnings, CancellationToken cancellation)
    {
        warnings.AddRange(problem.Options.From is null ? [] : [TestComparison.HeadStart]);
        double perIteration = 2.0 * Math.Max(RowsCountedMin, rows.Rows) * problem.Features.Count * problem.Outputs;
        int count = (int)Math.Min(CountMax, share * WorkMax / perIteration);
        TreeOptions run = problem.Options, options = new(run.Label, run.IsRegression)
        {
            Count = count >= Patience ? count : throw new AnalysisException("the table is too large for the bound on work"),

            // If the bound allows only a few trees, each takes a larger step.
            LearningRate = Math.Clamp(10.0 / count, 0.1, 0.5),
            Depth = run.Depth, BalancesClasses = run.BalancesClasses, ClassWeights = run.ClassWeights,
            Increasing = run.Increasing, Decreasing = run.Decreasing,
        };

        // With the run's random seed, the draw would choose the test rows again, which are missing here.
        Study alone = problem.Study with { CellMin = 1, IsMasked = false, Pages = null, Seed = ~problem.Study.Seed };
        BoostOutcome trial = Grow(
            new(options with { TestShare = ValidationShare, BestBy = "loss", Patience = Patience }, alone), rows, cancellation);
        if (trial.Trained - trial.Kept < Patience)
        {
            warnings.Add(OwnModelComparison.CutShort);
        }

        return Grow(new(options with { Count = trial.Kept }, alone), rows, cancellation).Model;
    }

    private static BoostOutcome Grow(TreeProblem problem, ISiteData rows, CancellationToken cancellation)
    {
        BoostOutcome? grown = null;
        var boost = new BoostComputation(problem, outcome =>
        {
            grown = outcome;
            return new AnalysisResult(TreesMethod.Name);
        });
        LocalComputation.Run(Computation.Of(boost, TreeTrainingJson.Default), [rows], cancellation);
        return grown!;
    }
}
