using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The settings of a contest's trees, which follow from its <see cref="CostPlan"/>.</summary>
internal static class TreeRecipe
{
    public const int CountMax = 1000;

    private const string Label = "(label)";

    public static CostPlan PlanCosts(Study study, ContestSize size) =>
        new(size) { IsCheap = study.IsCheapContest, AllowsShortTables = study.AllowsShortTables };

    /// <summary>
    /// Keeps fewer of a column's edges for a small table, if deep levels cannot merge them. A column that is mostly zero has few,
    /// and keeps them all.
    /// </summary>
    public static float[] ThinEdges(float[] edges, long rows)
    {
        int count = (int)Math.Clamp(rows / 60, 48, edges.Length + 48);
        return count >= edges.Length
            ? edges
            : [.. Enumerable.Range(0, count).Select(at => edges[((2 * at) + 1) * edges.Length / (2 * count)])];
    }

    /// <summary>Returns why the contest cannot have trees, as a clause; null if it can.</summary>
    public static string? FindObstacle(ContestProblem problem, ContestSetup setup)
    {
        static string Sites(long count) => count == 1 ? "a site does" : $"{count} sites do";
        if (setup.Survey.SitesAgainstTrees > 0)
        {
            return $"{Sites(setup.Survey.SitesAgainstTrees)} not list \"trees\" in node.policy.analyses";
        }

        if (setup.Survey.HidingSites > 0)
        {
            return $"the run has no masks, and {Sites(setup.Survey.HidingSites)} not grant unmasked-histograms in "
                + "node.policy.permissions";
        }

        FeaturePlan plan = problem.PlanOf(setup);
        return problem.PlanCosts(plan, setup.Labels.Rows).FindTreeObstacle(plan.SelectForTrees().Length);
    }

    /// <param name="isStacked">Whether the trees add to a linear model. They then need only its missing interactions.</param>
    public static TreeProblem Create(Study study, FeaturePlan plan, Link link, long rows, bool isStacked, int count = CountMax)
    {
        // The Poisson loss has Hessians in the label's unit.
        double unit = link == Link.Log ? Math.Max(plan.Label.Mean, plan.Label.Size / 100) : 1;
        StudyColumn[] features = PlannedModel.ListTreeColumns(plan);
        CostPlan costs = PlanCosts(study, ContestSize.Measure(study.Sites.Count, rows, plan));
        var options = new TreeOptions(Label, IsRegression: plan.Label.Classes == 0)
        {
            Count = count,
            Depth = costs.ChooseDepth(isStacked),
            L2 = costs.ChooseL2(isStacked) * unit,
            MinChildWeight = 0.001 * unit,
            MinRows = costs.LeafRowsMin,
            ColumnShare = costs.ChooseColumnShare(features.Length),
            IsPoisson = link == Link.Log,
            HasOffsets = isStacked,
        };
        options = costs.IsCheap ? Economise(options, costs) : options;
        return new TreeProblem(options, study with { Columns = [plan.Label.Column with { Name = Label }, .. features] });
    }

    private static TreeOptions Economise(TreeOptions options, CostPlan costs) => options with
    {
        RootBins = costs.RootBins, DeepBins = costs.DeepBins, SharesSplits = costs.SharesSplits, PairsMax = costs.PairsMax,
        LearningRate = costs.RateFactor * options.LearningRate,
    };
}
