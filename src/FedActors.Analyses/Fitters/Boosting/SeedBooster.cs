using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// The seed node's side of boosted-tree training: one query per tree level, test metrics once per iteration, and early
/// stopping.
/// </summary>
/// <param name="earlier">The trees of the model that the run continues from; empty for a new model.</param>
/// <param name="hasTestRows">Whether any site scores held-out rows.</param>
internal sealed class SeedBooster(
    TreeProblem problem, TestMetrics metrics, PageStore pages, BoostSetup setup, IReadOnlyList<Tree> earlier, bool hasTestRows)
{
    private readonly LearningCurve _curve = new(metrics, pages, setup);

    public BoostSetup Setup => setup;

    /// <summary>The number of models that share each answer.</summary>
    public int Models { get; init; } = 1;

    private TreeLanes Lanes => field ??= new TreeLanes(problem, setup, Models);

    public static bool IsFinished(TrainingState state) => state is { Growth: null, StartsIteration: false };

    public static string StoreSetup(PageStore pages, BoostSetup setup) =>
        pages.Put(JsonSerializer.SerializeToUtf8Bytes(setup, BoostJson.Default.BoostSetup));

    public static BoostSetup LoadSetup(PageStore pages, string key) =>
        JsonSerializer.Deserialize(pages.Get(key), BoostJson.Default.BoostSetup)!;

    public static TrainingState Start(string setupKey, TreeProblem problem, LabelCensus labels) => new(setupKey)
    {
        Growth = new TreeGrowth(problem.GrownTrees).Save(), StartsIteration = true, Resends = true,
        Cohort = problem.Study.Core is null ? null : new(labels.Rows, labels.Classes, labels.Rows),
    };

    /// <summary>Ends growth between two iterations. The last one is still scored.</summary>
    public TrainingState Stop(TrainingState state) => state with { Growth = null, Later = null, StartsIteration = hasTestRows };

    public LevelQuery Ask(TrainingState state, int step)
    {
        (LaneQuery[] lanes, int length) = Lanes.Ask(state);
        float[][]? intercepts = state.Cohort?.Intercepts;
        bool asksMetrics = state.StartsIteration && hasTestRows, asksCensus = state.Cohort is { IsCounted: false };
        int scores = intercepts is null ? 1 : 2;
        length += (asksCensus ? CohortCensus.CountValues(problem) : 0) + (asksMetrics ? scores * metrics.Length : 0);
        var query = new LevelQuery(step, state.Iteration, length, [], [], asksMetrics)
        {
            AsksCensus = asksCensus, IsSampled = setup.IsStaggered, Intercepts = state.Resends ? intercepts : intercepts?[^1..],
        };

        // A resumed run repeats its stored query, so a single tree keeps the form without lanes.
        query = lanes switch
        {
            [] => query,
            [{ Task: LaneTask.Histograms } only] when !setup.IsStaggered =>
                query with { Growing = only.Trees, Nodes = only.Nodes },
            _ => query with { Lanes = lanes },
        };
        if (state.Resends)
        {
            Tree[] all = [.. earlier, .. ListTrees(state, state.Iteration)];
            return query with { Setup = setup, Ensemble = TreeCodec.ForSites(all) };
        }

        return state.StartsIteration
            ? query with { Previous = TreeCodec.ForSites(TreeCodec.Decode(pages.NewestFirst(state.Trees).First())) }
            : query;
    }

    /// <summary>Applies the sums, or arranges to resend the trees if a site has lost them.</summary>
    /// <param name="behind">The number of sites that could not answer.</param>
    public TrainingState Advance(TrainingState state, long behind, ReadOnlySpan<long> sums)
    {
        if (behind == 0)
        {
            return state.Cohort is { IsCounted: false } ? Count(state, sums) : Update(state, sums);
        }

        return state.Resends
            ? throw new AnalysisException("a site rejected the trees even after they were resent. Start the run again.")
            : state with { Resends = true };
    }

    /// <summary>Returns the earlier model's trees, followed by this run's trees up to the given number of iterations.</summary>
    public Tree[] Ensemble(TrainingState state, int iterations)
    {
        Tree[] own = [.. ListTrees(state, iterations)];
        own = state.Cohort is { ChangedAt: not null } cohort ? new CohortCorrection(problem, setup).Export(cohort, own) : own;
        return [.. earlier, .. own];
    }

    /// <summary>Returns the test metrics before the first iteration and after each one.</summary>
    public double[][] History(TrainingState state) => _curve.Read(state);

    private IEnumerable<Tree> ListTrees(TrainingState state, int iterations) =>
        pages.NewestFirst(state.Trees).Reverse().Take(iterations).SelectMany(TreeCodec.Decode);

    /// <summary>
    /// Reads a cohort's first sum. The query is repeated only if its integers or intercepts did not suit the rows.
    /// </summary>
    private TrainingState Count(TrainingState state, ReadOnlySpan<long> sums)
    {
        var census = CohortCensus.Read(problem, sums);
        BoostSetup fitting = census.Fit(problem, setup);
        CohortState cohort = new CohortCorrection(problem, setup).Count(state.Cohort!, census, state.Iteration);
        bool isUsable = fitting == setup && (cohort.Intercepts?[^1] ?? []).SequenceEqual(state.Cohort!.Intercepts?[^1] ?? []);
        return isUsable
            ? Update(state with { Cohort = cohort }, sums[CohortCensus.CountValues(problem)..])
            : state with { Cohort = cohort, Setup = StoreSetup(pages, fitting) };
    }

    private TrainingState Update(TrainingState state, ReadOnlySpan<long> sums)
    {
        if (state.StartsIteration && hasTestRows)
        {
            state = Evaluate(state with { History = _curve.Append(state, sums) });
        }

        state = state with { StartsIteration = false, Resends = false };
        if (state.Growth is null)
        {
            return state;
        }

        (state, Tree[]? finished) = Lanes.Update(state, sums);
        if (finished is null)
        {
            return state;
        }

        byte[] page = problem.Options.SharesSplits ? TreeCodec.EncodeTwins(finished) : TreeCodec.WithStatistics(finished);
        state = state with { Iteration = state.Iteration + 1, Trees = pages.Append(state.Trees, page) };
        return state.Iteration == problem.Options.Count ? Stop(state) : state with { StartsIteration = true };
    }

    private TrainingState Evaluate(TrainingState state)
    {
        TreeOptions options = problem.Options;
        if (options.BestBy is not { } name || state.Iteration + earlier.Count == 0 || state.Iteration < state.IterationsMin)
        {
            return state;
        }

        // A change of the cohort rescales the curve, and with it the best value.
        int direction = TestMetrics.DirectionOf(name), metric = Array.IndexOf(metrics.Names, name);
        double[][] curve = _curve.Read(state);
        double value = direction * curve[^1][metric];
        bool isWorse = state.BestValue is not null && value <= direction * curve[state.BestIteration][metric];
        state = isWorse ? state : state with { BestIteration = state.Iteration, BestValue = value };
        bool stops = value >= direction * options.Target
            || (options.Patience > 0 && state.Iteration - state.BestIteration >= options.Patience);
        return stops ? state with { Growth = null } : state;
    }
}
