using System.Numerics.Tensors;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>The rows of a site that one thread works on, with their margins and their positions in the growing trees.</summary>
internal sealed class Shard
{
    private readonly TreeProblem _problem;
    private readonly ISiteData _data;
    private readonly ReadOnlyMemory<int> _rows;
    private readonly int[] _scratch;

    // Iteration i uses the lane i modulo their number.
    private readonly RowPartition[][] _partitions;
    private readonly ulong[][]?[] _pairs;

    // Each output's gradients after all finished trees.
    private ulong[][] _newest = [];
    private BoostSetup _setup;
    private float[]? _weights;
    private float[][]? _shifted;

    /// <param name="rows">Indices into the site's data.</param>
    /// <param name="lanes">The number of iterations that grow at once.</param>
    /// <param name="binned">The rows' bins, if another model has them already.</param>
    public Shard(TreeProblem problem, BoostSetup setup, ISiteData data, ReadOnlyMemory<int> rows, int lanes, BinnedRows? binned)
    {
        (_problem, _setup, _data, _rows) = (problem, setup, data, rows);
        Binned = binned ?? new BinnedRows(problem, setup, data, rows.Span);
        Labels = new float[(rows.Length + Gradients.Padding - 1) / Gradients.Padding * Gradients.Padding];
        ReadOnlySpan<double> labels = data[problem.Label.Name];
        for (int i = 0; i < rows.Length; i++)
        {
            Labels[i] = (float)labels[rows.Span[i]];
        }

        (_scratch, _pairs) = (new int[rows.Length], new ulong[lanes][][]);
        Margins = [.. setup.BaseMargins.Select(_ => new float[Labels.Length])];
        _partitions = Array.ConvertAll(_pairs, _ =>
            Enumerable.Range(0, problem.GrownTrees).Select(_ => new RowPartition(Binned, setup, problem, _scratch)).ToArray());
    }

    public BinnedRows Binned { get; }

    public int Count => _rows.Length;

    /// <summary>Each row's label (a numeric value or a class index), followed by padding.</summary>
    public float[] Labels { get; }

    /// <summary>The margins by output and row, followed by padding.</summary>
    public float[][] Margins { get; }

    /// <summary>A hash of each of the site's rows, used for row sampling; null to use all rows.</summary>
    public ulong[]? SamplingKeys { get; init; }

    private HistogramBuilder Builder => field ??= new HistogramBuilder(Binned);

    private float[] Weights => _weights ??= Array.ConvertAll(
        Labels, label => (float)((_setup.ClassWeights.Length == 0 ? 1 : _setup.ClassWeights[(int)label]) / _setup.GradientUnit));

    /// <summary>Forgets all trees. The setup must have the same edges as before.</summary>
    public void Restart(BoostSetup setup)
    {
        (_setup, _weights) = (setup, null);
        Array.ForEach(_partitions, lane => Array.ForEach(lane, partition => partition.Reset()));
        for (int output = 0; output < Margins.Length; output++)
        {
            Margins[output].AsSpan().Fill(_setup.BaseMargins[output]);
            if (_problem.Options.HasOffsets)
            {
                AddOffsets(_data.ColumnOf(TreeOptions.NameOffsets(output)).ToArray(), Margins[output]);
            }
        }
    }

    /// <summary>
    /// Adds trees to the margins by the raw values, because an earlier model's thresholds need not be bin edges.
    /// </summary>
    public void Add(IReadOnlyList<Tree> trees) => SiteMargins.Add(trees, _problem.Features, _data, _rows.Span, Margins);

    /// <summary>Adds the finished trees of one iteration to the margins.</summary>
    public void Finish(int iteration, IReadOnlyList<Tree> trees)
    {
        if (_problem.Options.SharesSplits)
        {
            _partitions[iteration % _pairs.Length][0].Finish(trees, Margins);
            return;
        }

        for (int output = 0; output < Margins.Length; output++)
        {
            _partitions[iteration % _pairs.Length][output].Finish(trees[output], Margins[output]);
        }
    }

    /// <summary>Fixes an iteration's gradients at the present margins.</summary>
    public void Begin(int iteration, float[]? intercepts)
    {
        ulong[][] Create(int count) => [.. Enumerable.Range(0, count).Select(_ => new ulong[Labels.Length])];
        ulong[][] pairs = _pairs[iteration % _pairs.Length] ??= Create(GradientSketch.CountGradients(_problem));
        if (!_problem.Options.SharesSplits)
        {
            _newest = pairs;
        }
        else if (_newest is [])
        {
            _newest = Create(Margins.Length);
        }

        Gradients.Compute(_problem.Objective, Shift(Margins, intercepts), Labels, Weights, _newest);
        if (_problem.Options.SharesSplits)
        {
            GradientSketch.Project(_problem.Study.Seed, iteration, _newest, pairs);
        }

        Sample(iteration, pairs);
    }

    /// <summary>Returns margins with a cohort's intercepts, if it has any. The result is valid until the next call.</summary>
    public float[][] Shift(float[][] margins, float[]? intercepts)
    {
        if (intercepts is null)
        {
            return margins;
        }

        _shifted ??= [.. margins.Select(each => new float[each.Length])];
        for (int output = 0; output < margins.Length; output++)
        {
            TensorPrimitives.Add(margins[output], intercepts[output], _shifted[output]);
        }

        return _shifted;
    }

    /// <summary>
    /// Adds this shard's sums for each requested node. A straggler samples its rows only for the splits: every row passes
    /// through the finished tree anyway, so exact leaves cost little.
    /// </summary>
    public void AddSums(int iteration, LaneQuery query, HistogramLayout layout, int stride, Span<long> sums)
    {
        RowPartition[] partitions = _partitions[iteration % _pairs.Length];
        foreach ((int output, Tree tree) in TreeCodec.Decode(query.Trees).Index())
        {
            partitions[output].Follow(tree);
        }

        // The full weight would let a few sampled rows decide the splits. A lower one does not bias the leaves.
        int weight = (int)Math.Ceiling(Math.Sqrt(stride));
        ulong[][] own = _pairs[iteration % _pairs.Length]!;
        Span<GradientSum> totals = MemoryMarshal.Cast<long, GradientSum>(sums);
        for (int i = 0; i < query.Nodes.Length / 2; i++)
        {
            int output = query.Nodes[2 * i];
            ReadOnlySpan<int> rows = partitions[_problem.Options.SharesSplits ? 0 : output].RowsOf(query.Nodes[(2 * i) + 1]);
            switch (query.Task)
            {
                case LaneTask.Leaves:
                    totals[i] += Sum(rows, _newest[output], weight: 1, dropsSigns: false);
                    break;
                case LaneTask.Magnitudes:
                    totals[i] += Sum(Thin(rows, iteration, stride), own[output], weight, dropsSigns: true);
                    break;
                case LaneTask.Histograms when layout is { IsNested: true, Format.Width: 1 }:
                    Span<long> histogram = sums[(i * layout.Length)..];
                    PackedHistograms.Add(Binned, Thin(rows, iteration, stride), own[output], weight, layout, histogram);
                    break;
                default:
                    Builder.Add(Thin(rows, iteration, stride), own[output], weight, layout, sums[(i * layout.Length)..]);
                    break;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static GradientSum Sum(ReadOnlySpan<int> rows, ulong[] pairs, int weight, bool dropsSigns)
    {
        long gradients = 0, hessians = 0, count = 0, signs = dropsSigns ? -1 : 0;
        foreach (int row in rows)
        {
            long pair = (long)pairs[row], gradient = (int)pair, sign = (gradient >> 63) & signs;
            gradients += (gradient ^ sign) - sign;
            hessians += pair >> 32;
            count += pair != 0 ? 1 : 0;
        }

        return new GradientSum(weight * gradients, weight * hessians, count);
    }

    /// <summary>Takes each row once in every <paramref name="stride"/> iterations.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private ReadOnlySpan<int> Thin(ReadOnlySpan<int> rows, int iteration, int stride)
    {
        if (stride == 1)
        {
            return rows;
        }

        ReadOnlySpan<int> numbers = _rows.Span;
        int count = 0, turn = iteration % stride;
        foreach (int row in rows)
        {
            _scratch[count] = row;
            count += StrideSample.Contains(numbers[row], stride, turn) ? 1 : 0;
        }

        return _scratch.AsSpan(0, count);
    }

    private void AddOffsets(ReadOnlySpan<double> offsets, float[] margins)
    {
        ReadOnlySpan<int> rows = _rows.Span;
        for (int i = 0; i < rows.Length; i++)
        {
            margins[i] += (float)offsets[rows[i]];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Sample(int iteration, ulong[][] pairs)
    {
        if (SamplingKeys is not { } keys)
        {
            return;
        }

        ulong salt = ContentHash.Mix(ContentHash.Mix(_problem.Study.Seed + 4) + (ulong)iteration);
        long limit = (long)Math.ScaleB(_problem.Options.RowShare, 53);
        ReadOnlySpan<int> rows = _rows.Span;
        for (int i = 0; i < rows.Length; i++)
        {
            var keep = (ulong)(((long)(ContentHash.Mix(keys[rows[i]] + salt) >> 11) - limit) >> 63);
            foreach (ulong[] output in pairs)
            {
                output[i] &= keep;
            }
        }
    }
}
