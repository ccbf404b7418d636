using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>
/// What training and evaluation by a user's loop have in common: batches in dispose scopes, and pooled metrics.
/// </summary>
internal abstract class LoopTask(Network network, IExamples examples) : SiteTask
{
    private readonly Dictionary<string, NamedMetric> _likely = [], _ifTimeMajor = [];

    // Outside a batch, a metric describes all examples.
    private BatchRows _rows = new(examples.Count);
    private BatchRows _provided;
    private int _read;

    public override Device Device => network.Device;

    public override utils.data.Dataset Data => new ExamplesAsDataset(this);

    protected IExamples Examples => examples;

    protected Network Network => network;

    protected nn.Module Module => network.Module;

    /// <summary>The number of examples in the largest batch so far. In doubt, it is the smaller possible number.</summary>
    protected int LargestBatch { get; private set; }

    protected NamedMetric[] ValidMetrics => [.. Metrics.Values.Where(metric => metric.IsValid)];

    /// <summary>Names the metrics that <see cref="ValidMetrics"/> omits; null if there are none.</summary>
    protected string? MetricProblem => Metrics.Values.Where(metric => !metric.IsValid).ToArray() is [_, ..] invalid
        ? $"metrics with an invalid name or value are dropped: {string.Join(", ", invalid.Select(metric => metric.Name))}"
        : null;

    /// <summary>If the batches' shapes leave it open, the rows are in the dimension that adds up to the examples.</summary>
    private Dictionary<string, NamedMetric> Metrics =>
        _provided.IfTimeMajor == examples.Count && _provided.Likely != examples.Count ? _ifTimeMajor : _likely;

    public override void Report(string name, double mean)
    {
        Add(_likely, _rows.Likely);
        Add(_ifTimeMajor, _rows.IfTimeMajor);

        void Add(Dictionary<string, NamedMetric> sums, long rows)
        {
            NamedMetric sum = sums.GetValueOrDefault(name) ?? new NamedMetric(name, MetricKind.Mean, 0, 0);
            sums[name] = sum with { Total = sum.Total + (mean * rows), Count = sum.Count + rows };
        }
    }

    protected double? FindMean(string name) => Metrics.GetValueOrDefault(name)?.Value;

    /// <param name="load">Makes a batch in the batch's only dispose scope, so that a tensor can be moved out of that.</param>
    /// <param name="goesOn">Is called after each batch, and returns whether to provide another.</param>
    protected IEnumerable<TBatch> Provide<TSource, TBatch>(
        IEnumerable<TSource> sources, Func<TSource, TBatch> load, Func<bool> goesOn)
    {
        (_read, _provided) = (0, default);
        foreach (TSource source in sources)
        {
            using (NewDisposeScope())
            {
                DeviceMemory.BeginBatch();
                TBatch batch = load(source);
                _rows = BatchRows.Count(batch, _read, BatchSize);
                _provided = new(_provided.Likely + _rows.Likely, _provided.IfTimeMajor + _rows.IfTimeMajor);
                LargestBatch = Math.Max(LargestBatch, BatchRows.CountIndices(batch) ?? (int)_rows.Least);
                yield return batch;
            }

            (_read, _rows) = (0, new(examples.Count));
            if (!goesOn())
            {
                yield break;
            }
        }
    }

    protected Dictionary<string, Tensor> LoadBatch(ReadOnlyMemory<int> rows)
    {
        _read = rows.Length;
        return Move(examples.LoadNamed(rows.Span));
    }

    protected TBatch Move<TBatch>(TBatch batch) => BatchMove.ToDevice(batch, Device);

    private sealed class ExamplesAsDataset(LoopTask task) : utils.data.Dataset
    {
        public override long Count => task.Examples.Count;

        public override Dictionary<string, Tensor> GetTensor(long index)
        {
            Interlocked.Increment(ref task._read);
            return task.Examples.LoadOne((int)index);
        }
    }
}
