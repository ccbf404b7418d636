using FedActors.Analyses.AutoModels;
using FedActors.Analyses.Features;
using FedActors.Analyses.TreeModels;

namespace FedActors.Analyses.Contests;

/// <summary>The settings of a contest's trees, which follow from the number of rows.</summary>
internal static class TreeRecipe
{
    public const double RowShare = 0.8;
    public const int CountMax = 1000;

    private const string Label = "(label)";

    public static int ChooseBins(long rows) => rows switch
    {
        < 5000 => 64,
        < 20_000 => 128,
        _ => TreeOptions.BinsMax,
    };

    /// <summary>Returns why the contest cannot have trees, as a clause; null if it can.</summary>
    public static string? FindObstacle(ContestState state, FeaturePlan plan)
    {
        static string Sites(long count) => count == 1 ? "a site does" : $"{count} sites do";
        if (state.Survey!.SitesAgainstTrees > 0)
        {
            return $"{Sites(state.Survey.SitesAgainstTrees)} not list \"trees\" in node.policy.analyses";
        }

        if (state.Survey.HidingSites > 0)
        {
            return $"the run has no masks, and {Sites(state.Survey.HidingSites)} not grant unmasked-histograms in "
                + "node.policy.permissions";
        }

        return plan.SelectForTrees(state.Link).Length switch
        {
            0 => "they cannot read text, and there is no other column",
            > TreeOptions.FeaturesMax => $"there are more than {TreeOptions.FeaturesMax} features",
            _ => null,
        };
    }

    /// <param name="isStacked">Whether the trees add to a linear model. They then need only its missing interactions.</param>
    public static TreeProblem Create(Study study, FeaturePlan plan, Link link, long rows, bool isStacked, int count = CountMax)
    {
        // The Poisson loss has Hessians in the label's unit.
        double unit = link == Link.Log ? Math.Max(plan.Label.Mean, plan.Label.Size / 100) : 1;
        StudyColumn[] features = PlannedModel.ListTreeColumns(plan, link);
        int depth = (int)Math.Clamp(Math.Round(Math.Log2(rows / 25.0)), 3, 6);
        var options = new TreeOptions(Label, IsRegression: plan.Label.Classes == 0)
        {
            Count = count,
            Depth = isStacked ? Math.Max(2, depth - 2) : depth,
            L2 = (isStacked ? 5 : 2) * unit,
            MinChildWeight = 0.001 * unit,
            MinRows = (int)Math.Clamp(rows / 200, 3, 10),
            RowShare = RowShare,
            ColumnShare = features.Length > 5 ? Math.Clamp(4 / Math.Sqrt(features.Length), 0.3, 0.8) : 1,
            IsPoisson = link == Link.Log,
            HasOffsets = isStacked || plan.HasLevel,
        };
        return new TreeProblem(options, study with { Columns = [plan.Label.Column with { Name = Label }, .. features] });
    }
}
