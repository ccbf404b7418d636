using System.Collections.Concurrent;

namespace FedActors.Learning.Tabular;

/// <summary>The layers of a linear model or a dense network.</summary>
internal sealed class DenseLayers(TrainedModel model) : IModelPart
{
    private readonly ConcurrentQueue<Scorer> _idle = new();

    // A model is not disposable, because requests may still use one that has been replaced. A scorer's memory is pinned.
    ~DenseLayers()
    {
        foreach (Scorer scorer in _idle)
        {
            scorer.Dispose();
        }
    }

    public string? ExplanationNote => Shap.Note;

    public bool IsLinear => model.Spec.Sizes.Count == 2;

    private LayerShap Shap => field ??= new(model, ComputeMargins);

    public double[] ComputeMargins(InputBlock rows) => ComputeMargins(rows.Encoded);

    public void AddContributions(InputBlock rows, int row, double[][] sums) =>
        Shap.Add(rows.Encoded.Slice(row * model.Spec.Features, model.Spec.Features), sums);

    public string Export(OnnxGraph graph, string[] features) =>
        OnnxLayers.Add(graph, model.Spec, model.Parameters, model.OutputScale, features[0]);

    private double[] ComputeMargins(ReadOnlySpan<float> features)
    {
        Scorer scorer = _idle.TryDequeue(out Scorer? idle) ? idle : new Scorer(model);
        double[] margins = scorer.ComputeMargins(features);
        _idle.Enqueue(scorer);
        GC.KeepAlive(this);
        return margins;
    }
}
