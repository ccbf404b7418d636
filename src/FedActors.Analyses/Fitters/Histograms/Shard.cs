using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>The rows of a site that one thread works on, with their margins and their positions in the growing trees.</summary>
internal sealed class Shard
{
    private readonly TreeProblem _problem;
    private readonly BoostSetup _setup;
    private readonly ISiteData _data;
    private readonly ReadOnlyMemory<int> _rows;
    private readonly BinnedRows _binned;
    private readonly RowPartition[] _partitions;
    private ulong[][]? _pairs;
    private bool _hasGradients;

    /// <param name="rows">Indices into the site's data.</param>
    public Shard(TreeProblem problem, BoostSetup setup, ISiteData data, ReadOnlyMemory<int> rows)
    {
        (_problem, _setup, _data, _rows) = (problem, setup, data, rows);
        _binned = new BinnedRows(problem, setup, data, rows.Span);
        Labels = new float[(rows.Length + Gradients.Padding - 1) / Gradients.Padding * Gradients.Padding];
        ReadOnlySpan<double> labels = data[problem.Label.Name];
        for (int i = 0; i < rows.Length; i++)
        {
            Labels[i] = (float)labels[rows.Span[i]];
        }

        var scratch = new int[rows.Length];
        Margins = [.. setup.BaseMargins.Select(_ => new float[Labels.Length])];
        _partitions = [.. Margins.Select(_ => new RowPartition(_binned, setup, problem, scratch))];
    }

    public int Count => _rows.Length;

    /// <summary>Each row's label (a numeric value or a class index), followed by padding.</summary>
    public float[] Labels { get; }

    /// <summary>The margins by output and row, followed by padding.</summary>
    public float[][] Margins { get; }

    /// <summary>A hash of each of the site's rows, used for row sampling; null to use all rows.</summary>
    public ulong[]? SamplingKeys { get; init; }

    private HistogramBuilder Builder => field ??= new HistogramBuilder(_binned);

    private float[] Weights => field ??= Array.ConvertAll(
        Labels, label => (float)((_setup.ClassWeights.Length == 0 ? 1 : _setup.ClassWeights[(int)label]) / _setup.GradientUnit));

    /// <summary>Recomputes the margins from the raw values, because an earlier model's thresholds need not be bin edges.</summary>
    public void Restart(IReadOnlyList<Tree> trees)
    {
        for (int output = 0; output < Margins.Length; output++)
        {
            Margins[output].AsSpan().Fill(_setup.BaseMargins[output]);
            _partitions[output].Reset();
            if (_problem.Options.HasOffsets)
            {
                AddOffsets(_data[TreeOptions.NameOffsets(output)], Margins[output]);
            }
        }

        SiteMargins.Add(trees, _problem.Features, _data, _rows.Span, Margins);
        _hasGradients = false;
    }

    /// <summary>Adds the finished trees of one iteration to the margins.</summary>
    public void Finish(IReadOnlyList<Tree> trees)
    {
        for (int output = 0; output < Margins.Length; output++)
        {
            _partitions[output].Finish(trees[output], Margins[output]);
        }

        _hasGradients = false;
    }

    /// <summary>Adds this shard's sums to one histogram for each requested node.</summary>
    /// <param name="nodes">The requested nodes, as pairs of an output index and a node index in that output's tree.</param>
    public void AddHistograms(
        int iteration, IReadOnlyList<Tree> growing, ReadOnlySpan<int> nodes, HistogramLayout layout, Span<long> histograms)
    {
        ulong[][] pairs = _pairs ??= [.. Margins.Select(margins => new ulong[margins.Length])];
        if (!_hasGradients)
        {
            Gradients.Compute(_problem.Objective, Margins, Labels, Weights, pairs);
            Sample(iteration, pairs);
            _hasGradients = true;
        }

        for (int output = 0; output < Margins.Length; output++)
        {
            _partitions[output].Follow(growing[output]);
        }

        for (int i = 0; i < nodes.Length / 2; i++)
        {
            (int output, int node) = (nodes[2 * i], nodes[(2 * i) + 1]);
            Builder.Add(_partitions[output].RowsOf(node), pairs[output], layout, histograms.Slice(i * layout.Length, layout.Length));
        }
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

        ulong salt = RowFingerprints.Mix(RowFingerprints.Mix(_problem.Study.Seed + 4) + (ulong)iteration);
        long limit = (long)Math.ScaleB(_problem.Options.RowShare, 53);
        ReadOnlySpan<int> rows = _rows.Span;
        for (int i = 0; i < rows.Length; i++)
        {
            var keep = (ulong)(((long)(RowFingerprints.Mix(keys[rows[i]] + salt) >> 11) - limit) >> 63);
            foreach (ulong[] output in pairs)
            {
                output[i] &= keep;
            }
        }
    }
}
