using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Keeps what absent sites have taught. A reduced cohort trains with intercepts of its own, so the trees do not learn that a
/// class has become rare or the labels small.
/// </summary>
internal sealed class CohortCorrection(TreeProblem problem, BoostSetup setup)
{
    // In logits: the distance that rules a class out, and the shortfall from which the model does not know a class.
    private const float Excluded = 16, LiftMin = 4;

    // A few trees are too noisy to stand for many.
    private const double StretchMax = 3;

    // A model can be sure and wrong about a newcomer's rows. Their Hessians are then tiny, and a Newton step overshoots.
    private readonly float _stepMax = problem.Objective == TreeObjective.SquaredError ? float.MaxValue : 1;

    /// <summary>Notes a change. Its effects follow from the next census.</summary>
    public CohortState Change(CohortState cohort, int iteration, bool hasAbsentSites)
    {
        CohortIntercept[] outputs = cohort.Outputs?.Length == problem.Outputs
            ? Array.ConvertAll(cohort.Outputs, each => hasAbsentSites ? each : each with { Own = 0, IsNew = false })
            : new CohortIntercept[problem.Outputs];
        return cohort with
        {
            IsCounted = false, ChangedAt = iteration, HasAbsentSites = hasAbsentSites,
            Outputs = outputs, Intercepts = [AddUp(outputs)],
        };
    }

    public CohortState Count(CohortState cohort, CohortCensus census, int iteration)
    {
        long[] classes = census.Labels[..problem.Classes];
        if (cohort.ChangedAt is null)
        {
            if (census.Rows == cohort.Rows && classes.SequenceEqual(cohort.Classes))
            {
                return cohort with { IsCounted = true, ScoredRows = census.ScoredRows };
            }

            // The sites have changed before the first tree.
            bool hasShrunk = census.Rows < cohort.Rows || classes.Zip(cohort.Classes).Any(rows => rows.First < rows.Second);
            cohort = Change(cohort, iteration, hasShrunk);
        }

        CohortIntercept[] outputs = [.. cohort.Outputs!.Select((each, output) => Adapt(each, output, census))];
        long known = CountKnownRows(cohort, census.Rows);
        double share = (double)census.Rows / known, weight = 1;
        if (cohort.Events.HasFlag(CohortEvents.Replaced))
        {
            // Trees that one shift grows alone fit that shift. The mean of the models before and after them serves both.
            weight -= MeasureMaturity(iteration) * (1 - share);
            cohort = cohort with { Shift = new(iteration, [.. outputs.Select(each => each.Lift > 0 ? 1 : (float)weight)]) };
        }

        return cohort with
        {
            IsCounted = true, Events = CohortEvents.None, Rows = census.Rows, Classes = classes, KnownRows = known,
            ScoredRows = census.ScoredRows, Outputs = outputs, Intercepts = [AddUp(outputs)],
            ModelShare = ChooseModelShare(cohort, iteration, share / weight), Shift = cohort.HasAbsentSites ? cohort.Shift : null,
        };
    }

    /// <summary>Refits the intercepts, and values the leaves from the gradients that remain.</summary>
    /// <param name="leaves">The sums of each output's leaves.</param>
    public (CohortState Cohort, Tree[] Trees) Finish(
        CohortState cohort, TreeGrowth growth, SplitFinder finder, GradientSum[][] leaves)
    {
        CohortIntercept[] outputs = [.. cohort.Outputs!];
        var trees = new Tree[outputs.Length];
        foreach ((int output, CohortIntercept intercept) in cohort.Outputs!.Index())
        {
            GradientSum root = leaves[output].Aggregate((a, b) => a + b);
            double curvature = (Math.Max(1, root.Hessian) * setup.HessianUnit) + problem.Options.L2;
            double step = Math.Clamp(-root.Gradient * setup.GradientUnit / curvature, -_stepMax, _stepMax);
            double slope = step * setup.HessianUnit / setup.GradientUnit;
            GradientSum[] centred =
                [.. leaves[output].Select(sum => sum with { Gradient = sum.Gradient + (long)(slope * sum.Hessian) })];
            float pace = ChoosePace(cohort, intercept), learnt = (float)(pace * cohort.ModelShare * step);
            trees[output] = growth.Revalue(output, finder, centred)
                .MapLeaves(value => (pace * Math.Clamp(value, -_stepMax, _stepMax)) + learnt + intercept.Lift);
            outputs[output] = intercept with { Own = intercept.Own + (float)step - learnt, Lift = 0 };
        }

        float[][] intercepts = [.. cohort.Intercepts!.TakeLast(setup.Lead), AddUp(outputs)];
        return (cohort with { Outputs = outputs, Intercepts = intercepts }, trees);
    }

    /// <summary>Returns the trees as the model has them, which differ from those on which the present cohort trains.</summary>
    public Tree[] Export(CohortState cohort, Tree[] trees)
    {
        Tree[][] iterations = [.. trees.Chunk(problem.Outputs)];
        foreach ((int output, CohortIntercept intercept) in cohort.Outputs!.Index())
        {
            foreach (Tree[] each in iterations.Skip(cohort.Shift?.From ?? iterations.Length))
            {
                each[output] = each[output].MapLeaves(value => value * cohort.Shift!.Weights[output]);
            }

            if (intercept.Exclusion < 0 && problem.Objective == TreeObjective.Softmax)
            {
                Sharpen(iterations, output);
            }
        }

        return [.. iterations.SelectMany(each => each)];
    }

    private static float[] AddUp(CohortIntercept[] outputs) => [.. outputs.Select(each => each.Own + each.Exclusion + each.Lift)];

    private static long CountKnownRows(CohortState cohort, long rows)
    {
        long added = cohort.Events switch
        {
            CohortEvents.Joined | CohortEvents.Replaced => rows,
            CohortEvents.Joined => Math.Max(0, rows - cohort.Rows),
            _ => 0,
        };
        return Math.Max(rows, cohort.HasAbsentSites ? cohort.KnownRows + added : 1);
    }

    /// <summary>
    /// The other classes' margins keep growing without an absent class, and would outbid it on its own rows. So its trees are
    /// stretched by what the iterations that it has missed would have added.
    /// </summary>
    private void Sharpen(Tree[][] iterations, int output)
    {
        // Softmax trees take half a Newton step.
        double MeasureProgress(int count) => 1 - Math.Pow(1 - (problem.Options.LearningRate / 2), count);
        Tree[][] taught = Array.FindAll(iterations, each => each[output].Leaves.DistinctBy(leaf => leaf.Value).Count() > 1);
        foreach (Tree[] each in taught)
        {
            float factor = (float)Math.Min(StretchMax, MeasureProgress(iterations.Length) / MeasureProgress(taught.Length));
            Tree tree = each[output];
            float mean = tree.Leaves.Sum(leaf => leaf.Cover * leaf.Value) / tree.Leaves.Sum(leaf => leaf.Cover);
            each[output] = tree.MapLeaves(value => mean + (factor * (value - mean)));
        }
    }

    /// <summary>
    /// Returns the factor of an output's leaves. Only the old classes relate a new class to an absent one, so they hold still as
    /// far as they have been learnt.
    /// </summary>
    private float ChoosePace(CohortState cohort, CohortIntercept own)
    {
        if (own.Exclusion != 0)
        {
            return 0;
        }

        bool relatesClasses = !own.IsNew && cohort.Outputs!.Any(each => each is { IsNew: true, Exclusion: 0 })
            && cohort.Outputs!.Any(each => each.Exclusion != 0);
        return relatesClasses ? (float)(1 - MeasureMaturity(cohort.ChangedAt!.Value)) : 1;
    }

    /// <param name="newcomersShare">The share that makes the model's intercepts those of all known rows.</param>
    private double ChooseModelShare(CohortState cohort, int iteration, double newcomersShare)
    {
        // Young trees cannot tell other labels from other features. For a number, that error can far exceed the noise.
        bool isTooEarly = problem is { Classes: 0, Options.HasOffsets: false } && MeasureMaturity(iteration) < 0.5;
        if (!cohort.HasAbsentSites || isTooEarly)
        {
            return 1;
        }

        return cohort.Events.HasFlag(CohortEvents.Joined) ? newcomersShare : 0;
    }

    /// <summary>
    /// Rises from 0 to 1 as the trees explain what they can. At the default rate, it passes 0.5 after 18 trees.
    /// </summary>
    private double MeasureMaturity(int iterations) => Math.Pow(1 - Math.Pow(1 - problem.Options.LearningRate, iterations), 4);

    private CohortIntercept Adapt(CohortIntercept intercept, int output, CohortCensus census)
    {
        float Exclude(int level) => census.Labels[level] == 0 ? -Excluded : 0;
        if (problem.Objective != TreeObjective.Softmax)
        {
            return intercept with { Exclusion = problem.Classes == 0 ? 0 : Exclude(1) - Exclude(0) };
        }

        double[] masses = [.. census.Labels.Zip(setup.ClassWeights, (rows, weight) => (double)rows * weight)];
        float shortfall =
            (float)Math.Log(masses[output] / masses.Sum() * census.Predicted.Sum() / (1 + census.Predicted[output]));
        float lift = shortfall > LiftMin ? shortfall : 0;
        return new CohortIntercept(intercept.Own, Exclude(output), lift, intercept.IsNew || lift > 0);
    }
}
