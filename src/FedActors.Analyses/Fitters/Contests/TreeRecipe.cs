using System.Numerics;
using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The settings of a contest's trees, which follow from the number of rows.</summary>
internal static class TreeRecipe
{
    
    public const int CountMax = 1000;

    private const string Label = "(label)";

    // A small or wide table has fewer bins at the root.
    private const int RootBinsMin = 32, RootBinsMax = 128, SharedRootBins = 16, RowsPerRootBin = 50, NarrowFeaturesMax = 100;

    /// <summary>Whether all nodes know <see cref="Capability.CheapContest"/>, which builds on staggered trees.</summary>
    public static bool IsCheap(Study study) => study.Uses(Capability.CheapContest) && study.Uses(Capability.StaggeredTrees);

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
    public static string? FindObstacle(ContestSetup setup, FeaturePlan plan)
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

        if (plan.Label.Classes > TreeOptions.ClassesMax)
        {
            return $"there are more than {TreeOptions.ClassesMax} classes";
        }

        return plan.SelectForTrees().Length switch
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
        StudyColumn[] features = PlannedModel.ListTreeColumns(plan);
        int depth = (int)Math.Clamp(Math.Round(Math.Log2(rows / 25.0)), 3, 6);
        var options = new TreeOptions(Label, IsRegression: plan.Label.Classes == 0)
        {
            Count = count,
            Depth = isStacked ? Math.Max(2, depth - 2) : depth,
            L2 = (isStacked ? 5 : 1) * unit,
            MinChildWeight = 0.001 * unit,
            MinRows = (int)Math.Clamp(rows / 200, 3, 10),
            
            ColumnShare = features.Length > 5 ? Math.Clamp(2.5 / Math.Sqrt(features.Length), 0.3, 0.85) : 1,
            IsPoisson = link == Link.Log,
            HasOffsets = isStacked || plan.HasLevel,
        };
        options = IsCheap(study) ? Economise(options, plan, rows) : options;
        return new TreeProblem(options, study with { Columns = [plan.Label.Column with { Name = Label }, .. features] });
    }

    private static TreeOptions Economise(TreeOptions options, FeaturePlan plan, long rows)
    {
        if (plan.Label.Outputs > GradientSketch.Projections)
        {
            // Shared splits suit each class less well than its own would, so the steps are longer.
            return options with { SharesSplits = true, RootBins = SharedRootBins, LearningRate = 2 * options.LearningRate };
        }

        long wanted = plan.Features.Count > NarrowFeaturesMax ? RootBinsMin : rows / RowsPerRootBin;
        uint bins = BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(wanted, RootBinsMin, RootBinsMax));
        return options with { RootBins = (int)bins };
    }
}
