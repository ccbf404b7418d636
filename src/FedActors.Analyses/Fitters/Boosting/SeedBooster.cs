using System.Numerics;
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
    private const int AnswerLengthMax = 1 << 21, PaddedLengthMin = 1 << 13;

    private readonly SplitFinder _finder = new(problem, setup);
    private readonly Lock _gate = new();
    private LevelSplitter? _splitter;

    public BoostSetup Setup => setup;

    /// <summary>The number of models that share each answer.</summary>
    public int Models { get; init; } = 1;

    public static bool IsFinished(TrainingState state) => state is { Growth: null, StartsIteration: false };

    public static TrainingState Start(string setupKey, int outputs) =>
        new(setupKey) { Growth = new TreeGrowth(outputs).Save(), StartsIteration = true, Resends = true };

    /// <summary>Ends growth between two iterations. The last one is still scored.</summary>
    public TrainingState Stop(TrainingState state) => state with { Growth = null, StartsIteration = hasTestRows };

    public LevelQuery Ask(TrainingState state, int step)
    {
        var layout = new HistogramLayout(problem, setup, state.Iteration);
        TreeGrowth? growth = state.Growth is null ? null : new TreeGrowth(state.Growth);
        int[] nodes = growth is null ? []
            : [.. BatchOf(growth, layout).SelectMany(open => growth.AskedOf(open).SelectMany(node => (int[])[open.Output, node]))];
        bool asksMetrics = state.StartsIteration && hasTestRows;
        int length = (Padded(nodes.Length / 2, layout) * layout.Length) + (asksMetrics ? metrics.Length : 0);
        var query = new LevelQuery(step, state.Iteration, length, TreeCodec.ForSites(growth?.Trees ?? []), nodes, asksMetrics);
        return state.Resends ? query with { Setup = setup, Ensemble = TreeCodec.ForSites(Ensemble(state, state.Iteration)) }
            : state.StartsIteration ? query with { Previous = TreeCodec.ForSites(TreeCodec.Decode(pages.NewestFirst(state.Trees).First())) }
            : query;
    }

    /// <summary>Applies the sums, or arranges to resend the trees if a site has lost them.</summary>
    /// <param name="behind">The number of sites that could not answer.</param>
    public TrainingState Advance(TrainingState state, long behind, ReadOnlySpan<long> sums)
    {
        if (behind == 0)
        {
            return Update(state, sums);
        }

        return state.Resends
            ? throw new AnalysisException("a site rejected the trees even after they were resent. Start the run again.")
            : state with { Resends = true };
    }

    public TrainingState Update(TrainingState state, ReadOnlySpan<long> sums)
    {
        if (state.StartsIteration && hasTestRows)
        {
            state = Evaluate(state, metrics.Read(sums[^metrics.Length..].ToArray(), setup));
        }

        if (state.Growth is null)
        {
            return state with { StartsIteration = false, Resends = false };
        }

        var growth = new TreeGrowth(state.Growth);
        var layout = new HistogramLayout(problem, setup, state.Iteration);
        lock (_gate)
        {
            (_splitter ??= new LevelSplitter(_finder)).Split(growth, state.Iteration, BatchOf(growth, layout), layout, sums);
        }

        bool isLast = state.Iteration + 1 == problem.Options.Count;
        return growth.Open.Count > 0 ? state with { Growth = growth.Save(), StartsIteration = false, Resends = false } : state with
        {
            Iteration = state.Iteration + 1, Trees = pages.Append(state.Trees, TreeCodec.WithStatistics(growth.Finish(_finder))),
            Growth = isLast ? null : new TreeGrowth(problem.Outputs).Save(), StartsIteration = !isLast || hasTestRows, Resends = false,
        };
    }

    /// <summary>Returns the earlier model's trees, followed by this run's trees up to the given number of iterations.</summary>
    public Tree[] Ensemble(TrainingState state, int iterations) =>
        [.. earlier, .. pages.NewestFirst(state.Trees).Reverse().Take(iterations).SelectMany(TreeCodec.Decode)];

    /// <summary>Returns the test metrics before the first iteration and after each one.</summary>
    public double[][] History(TrainingState state) =>
        [.. pages.NewestFirst(state.History).Reverse().Select(page => MemoryMarshal.Cast<byte, double>(page).ToArray())];

    private OpenSiblings[] BatchOf(TreeGrowth growth, HistogramLayout layout) => growth.Batch(HistogramsMax(layout));

    private int HistogramsMax(HistogramLayout layout) =>
        Math.Max(2, Math.Min(AnswerLengthMax, problem.Study.AnswerBudget / (2 * Models)) / layout.Length);

    /// <summary>
    /// Returns the number of histograms in an answer. If the histograms are large, the number is rounded up to a power of two,
    /// so that answers have few distinct lengths and buffers can be reused.
    /// </summary>
    private int Padded(int histograms, HistogramLayout layout) => layout.Length < PaddedLengthMin ? histograms
        : Math.Min(HistogramsMax(layout), (int)BitOperations.RoundUpToPowerOf2((uint)histograms));

    private TrainingState Evaluate(TrainingState state, double[] values)
    {
        TreeOptions options = problem.Options;
        state = state with { History = pages.Append(state.History, MemoryMarshal.AsBytes(values.AsSpan())) };
        if (options.BestBy is not { } name || state.Iteration + earlier.Count == 0)
        {
            return state;
        }

        int direction = TestMetrics.DirectionOf(name);
        double value = direction * values[Array.IndexOf(metrics.Names, name)];
        state = value <= state.BestValue ? state : state with { BestIteration = state.Iteration, BestValue = value };
        bool stops = value >= direction * options.Target
            || (options.Patience > 0 && state.Iteration - state.BestIteration >= options.Patience);
        return stops ? state with { Growth = null } : state;
    }
}
