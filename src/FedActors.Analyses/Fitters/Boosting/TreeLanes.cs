using System.Numerics;
using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Asks for the next sums of each unfinished iteration, and applies them. A staggered iteration chooses its splits from gradients
/// that lack the last <see cref="BoostSetup.Lead"/> iterations, however many queries those took. So neither a restart nor the
/// size of an answer changes the model.
/// </summary>
/// <param name="models">The number of models that share each answer.</param>
internal sealed class TreeLanes(TreeProblem problem, BoostSetup setup, int models)
{
    private const int AnswerLengthMax = 1 << 21, PaddedLengthMin = 1 << 13;

    private readonly SplitFinder _finder = new(problem, setup);
    private readonly Lock _gate = new();
    private (TrainingState State, Lane[] Lanes)? _asked;

    private LevelSplitter Splitter => field ??= new LevelSplitter(_finder, HistogramsPerNode);

    private int HistogramsPerNode => GradientSketch.CountGradients(problem) / problem.GrownTrees;

    private int AnswerBudget => Math.Min(AnswerLengthMax, problem.Study.AnswerBudget / (2 * models));

    /// <summary>Keeps the splits of the growing trees, but nothing that depends on the last cohort's rows.</summary>
    public static TrainingState ForgetSums(TrainingState state)
    {
        static GrowthState Forget(GrowthState saved)
        {
            var growth = new TreeGrowth(saved) { Packing = null };
            growth.ForgetHistograms();
            return growth.Save();
        }

        return state.Growth is null
            ? state
            : state with { Growth = Forget(state.Growth), Later = state.Later?.Select(Forget).ToArray() };
    }

    /// <summary>Returns the lanes' queries, and the number of int64 values in their answers.</summary>
    public (LaneQuery[] Queries, int Length) Ask(TrainingState state)
    {
        lock (_gate)
        {
            Lane[] lanes = Plan(state);
            _asked = (state, lanes);
            return ([.. lanes.Select(lane => lane.Query)], lanes.Sum(CountPadded));
        }
    }

    /// <summary>Returns the next state, and the trees of the oldest iteration if they are finished.</summary>
    public (TrainingState State, Tree[]? Finished) Update(TrainingState state, ReadOnlySpan<long> sums)
    {
        lock (_gate)
        {
            Lane[] lanes = _asked is { } asked && ReferenceEquals(asked.State.Growth, state.Growth) ? asked.Lanes : Plan(state);
            _asked = null;
            Splitter.Release(
                [.. lanes.SelectMany(lane => lane.Growth.Open, (lane, open) => (lane.Iteration, open.Output, open.Parent))]);
            int start = 0;
            foreach (Lane lane in lanes)
            {
                int length = lane.Query.CountValues(lane.Layout);
                Apply(state, lane, sums.Slice(start, length));
                start += length;
            }

            (CohortState? cohort, Tree[]? finished) = Finish(state, lanes[0], sums);
            GrowthState[] growing = [.. lanes.Skip(finished is null ? 0 : 1).Select(lane => lane.Growth.Save())];
            GrowthState oldest = growing.FirstOrDefault() ?? new TreeGrowth(problem.GrownTrees).Save();
            return (state with { Growth = oldest, Later = growing.Length > 1 ? growing[1..] : null, Cohort = cohort }, finished);
        }
    }

    private Lane[] Plan(TrainingState state)
    {
        if (state.Growth is null)
        {
            return [];
        }

        List<TreeGrowth> growing = [new(state.Growth), .. (state.Later ?? []).Select(saved => new TreeGrowth(saved))];
        if (growing.Count <= setup.Lead && state.Iteration + growing.Count < problem.Options.Count)
        {
            growing.Add(new TreeGrowth(problem.GrownTrees));
        }

        var lanes = new Lane[growing.Count];
        for (int at = 0, room = AnswerBudget; at < lanes.Length; at++)
        {
            TreeGrowth growth = growing[at];
            int depth = problem.Options.RootBins > 0 ? growth.OpenDepth : 0;
            var layout = new HistogramLayout(problem, setup, state.Iteration + at, new BinPacking(growth.Packing ?? 0), depth);
            int nodesMax = Math.Max(at == 0 ? 2 : 0, room / layout.Length / HistogramsPerNode);
            OpenSiblings[] batch = growth.Batch(nodesMax, layout.IsNested);
            LaneQuery query = ChooseQuery(growth, batch, isOldest: at == 0) with { Depth = depth };
            lanes[at] = new Lane(state.Iteration + at, growth, layout, batch, query);
            room -= lanes[at].Query.CountValues(layout);
        }

        return lanes;
    }

    private LaneQuery ChooseQuery(TreeGrowth growth, OpenSiblings[] batch, bool isOldest)
    {
        static int[] Pair(int output, int[] nodes)
        {
            var pairs = new int[2 * nodes.Length];
            for (int at = 0; at < nodes.Length; at++)
            {
                (pairs[2 * at], pairs[(2 * at) + 1]) = (output, nodes[at]);
            }

            return pairs;
        }

        byte[] Encode() => setup.IsStaggered ? TreeCodec.EncodeSplits(growth.Trees) : TreeCodec.ForSites(growth.Trees);
        IEnumerable<int> outputs = Enumerable.Range(0, problem.Outputs);
        if (growth.Open is [] && isOldest)
        {
            return new(LaneTask.Leaves, Encode(), [.. outputs.SelectMany(output => Pair(output, growth.ListLeaves(output)))]);
        }

        if (batch is [])
        {
            return new(LaneTask.Histograms, [], []);
        }

        if (setup.IsStaggered && growth.Packing is null)
        {
            IEnumerable<int> gradients = Enumerable.Range(0, GradientSketch.CountGradients(problem));
            return new(LaneTask.Magnitudes, Encode(), [.. gradients.SelectMany(gradient => Pair(gradient, [0]))]);
        }

        IEnumerable<int> pairs =
            from open in batch
            from node in growth.AskedOf(open)
            from gradient in Enumerable.Range(open.Output, HistogramsPerNode)
            from index in Pair(gradient, [node])
            select index;
        return new(LaneTask.Histograms, Encode(), [.. pairs], growth.Packing ?? 0);
    }

    /// <summary>
    /// The number of a single tree's large histograms is rounded up to a power of two, so that answers have few distinct lengths
    /// and buffers can be reused.
    /// </summary>
    private int CountPadded(Lane lane)
    {
        int length = lane.Layout.Length;
        if (setup.IsStaggered || lane.Query.Task != LaneTask.Histograms || length < PaddedLengthMin)
        {
            return lane.Query.CountValues(lane.Layout);
        }

        int rounded = (int)BitOperations.RoundUpToPowerOf2((uint)lane.Query.Nodes.Length / 2);
        return length * Math.Min(Math.Max(2, AnswerBudget / length), rounded);
    }

    private bool SpansChange(TrainingState state, Lane lane) => lane.Iteration <= state.Cohort?.ChangedAt + setup.Lead;

    private void Apply(TrainingState state, Lane lane, ReadOnlySpan<long> sums)
    {
        if (lane.Query.Task == LaneTask.Histograms)
        {
            Splitter.Split(lane.Growth, lane.Iteration, lane.Batch, lane.Layout, sums, SpansChange(state, lane));
            if (problem.Options.PairsMax > 0)
            {
                lane.Growth.Narrow(problem.Options.PairsMax);
            }
        }
        else if (lane.Query.Task == LaneTask.Magnitudes)
        {
            GradientSum[] roots = [.. MemoryMarshal.Cast<long, GradientSum>(sums)];
            lane.Growth.Packing =
                BinPacking.Choose(roots[0].Rows, roots.Max(sum => sum.Gradient), roots.Max(sum => sum.Hessian)).Code;
        }
    }

    private (CohortState? Cohort, Tree[]? Trees) Finish(TrainingState state, Lane lane, ReadOnlySpan<long> sums)
    {
        TreeGrowth growth = lane.Growth;
        bool hasLeafSums = lane.Query.Task == LaneTask.Leaves, needsLeafSums = setup.IsStaggered || SpansChange(state, lane);
        if (growth.Open.Count > 0 || (needsLeafSums && !hasLeafSums))
        {
            return (state.Cohort, null);
        }

        var leaves = new GradientSum[problem.Outputs][];
        for (int output = 0, start = 0; output < leaves.Length; start += leaves[output++].Length)
        {
            int[] nodes = growth.ListLeaves(output);
            leaves[output] = hasLeafSums
                ? [.. MemoryMarshal.Cast<long, GradientSum>(sums).Slice(start, nodes.Length)]
                : [.. nodes.Select(node => growth.TotalsOf(output, node).Sum)];
        }

        if (state.Cohort is { ChangedAt: not null } cohort)
        {
            return new CohortCorrection(problem, setup).Finish(cohort, growth, _finder, leaves);
        }

        return (state.Cohort,
            hasLeafSums ? [.. leaves.Select((own, at) => growth.Revalue(at, _finder, own))] : growth.Finish(_finder));
    }

    private sealed record Lane(int Iteration, TreeGrowth Growth, HistogramLayout Layout, OpenSiblings[] Batch, LaneQuery Query);
}
