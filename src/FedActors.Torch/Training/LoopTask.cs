using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>
/// What training and evaluation by a user's loop have in common: batches in dispose scopes, and pooled metrics.
/// </summary>
internal abstract class LoopTask(Network network, IExamples examples) : SiteTask
{
    private readonly Dictionary<string, NamedMetric> _metrics = [];

    // Outside a batch, a metric describes all examples.
    private long _rows = examples.Count;

    public override Device Device => network.Device;

    public override utils.data.Dataset Data => new ExamplesAsDataset(examples);

    protected IExamples Examples => examples;

    protected nn.Module Module => network.Module;

    protected NamedMetric[] ValidMetrics => [.. _metrics.Values.Where(metric => metric.IsValid)];

    /// <summary>Names the metrics that <see cref="ValidMetrics"/> omits; null if there are none.</summary>
    protected string? MetricProblem => _metrics.Values.Where(metric => !metric.IsValid).ToArray() is [_, ..] invalid
        ? $"metrics with an invalid name or value are dropped: {string.Join(", ", invalid.Select(metric => metric.Name))}"
        : null;

    public override void Report(string name, double mean)
    {
        NamedMetric sum = _metrics.GetValueOrDefault(name) ?? new NamedMetric(name, MetricKind.Mean, 0, 0);
        _metrics[name] = sum with { Total = sum.Total + (mean * _rows), Count = sum.Count + _rows };
    }

    protected double? FindMean(string name) => _metrics.GetValueOrDefault(name)?.Value;

    /// <param name="goesOn">Is called after each batch, and returns whether to provide another.</param>
    protected IEnumerable<TBatch> Provide<TBatch>(IEnumerable<TBatch> batches, Func<bool> goesOn)
    {
        foreach (TBatch batch in batches)
        {
            using (NewDisposeScope())
            {
                _rows = CountRows(batch);
                yield return batch;
            }

            _rows = examples.Count;
            if (!goesOn())
            {
                yield break;
            }
        }
    }

    protected IEnumerable<Dictionary<string, Tensor>> LoadBatches(IEnumerable<ReadOnlyMemory<int>> batches)
    {
        foreach (ReadOnlyMemory<int> rows in batches)
        {
            using var scope = NewDisposeScope();
            yield return examples.LoadNamed(rows.Span).ToDictionary(each => each.Key, each => each.Value.to(Device));
        }
    }

    /// <summary>Batches of an unknown type all get the same weight.</summary>
    private long CountRows<TBatch>(TBatch batch)
    {
        Tensor? first = batch switch
        {
            Tensor tensor => tensor,
            IEnumerable<KeyValuePair<string, Tensor>> named => named.FirstOrDefault().Value,
            IEnumerable<Tensor> listed => listed.FirstOrDefault(),
            ITuple { Length: > 0 } tuple => tuple[0] as Tensor,
            _ => null,
        };
        return first?.shape is [var rows, ..] ? rows : BatchSize;
    }

    private sealed class ExamplesAsDataset(IExamples examples) : utils.data.Dataset
    {
        public override long Count => examples.Count;

        public override Dictionary<string, Tensor> GetTensor(long index) => examples.LoadOne((int)index);
    }
}
