using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>
/// A strategy in which some of the model's tensors are local to each site: their received values are ignored, and their trained
/// values are never sent.
/// </summary>
internal abstract class PartlyLocalStrategy : AveragingStrategy
{
    private const string Personal = "personal";

    private protected PartlyLocalStrategy(IStrategySettings settings)
        : base(settings.ServerRate(1))
    {
    }

    public override string? Flaw(ModelShape model)
    {
        int local = LocalTensors(model).Count();
        return local == 0 ? "the strategy found no tensors of this model to keep at the sites; list the local tensors in "
            + $"strategy.{Name}.parameters"
            : local == model.Tensors.Count ? "no tensor of the model would be shared"
            : null;
    }

    public override TrainingOutcome Train(CentreWork work)
    {
        float[] start = Assembled(work);
        TrainingOutcome outcome = work.Train(start, work.Change);
        if (outcome is TrainingOutcome.Trained)
        {
            TensorPrimitives.Add(start, work.Change, start);
            work.Memory.Save(Personal, work.Task.Round, start, isProvisional: false);
            foreach (TensorShape tensor in LocalTensors(work.Shape))
            {
                work.Change.Slice(tensor.Offset, tensor.Length).Clear();
            }
        }

        return outcome;
    }

    public override bool HasPersonalModels => true;

    public override bool HasGlobalModel => false;

    public override TrainingOutcome Personalise(CentreWork work) => work.Take(Assembled(work));

    /// <summary>Returns the tensors that stay local. They are the same for every site.</summary>
    private protected abstract IEnumerable<TensorShape> LocalTensors(ModelShape shape);

    /// <summary>Returns the received model with this site's local tensors substituted.</summary>
    private float[] Assembled(CentreWork work)
    {
        float[] model = [.. work.Model];
        if (work.Recall(Personal) is { } kept)
        {
            foreach (TensorShape tensor in LocalTensors(work.Shape))
            {
                kept.AsSpan(tensor.Offset, tensor.Length).CopyTo(model.AsSpan(tensor.Offset));
            }
        }

        return model;
    }
}

/// <summary>Infers the order of a model's layers from its tensors.</summary>
internal static class LayerOrder
{
    // By convention, convolutional layers precede dense layers. Layers with other names cannot be ordered.
    private static readonly string[] Kinds = ["conv", "fc"];

    /// <summary>Returns the layers from first to last, or null if the order cannot be inferred.</summary>
    public static IReadOnlyList<string>? Of(ModelShape model)
    {
        string[] layers = LayersOf(model);
        if (!model.Tensors.Select(tensor => tensor.Name).SequenceEqual(model.Tensors.Select(tensor => tensor.Name).Order(StringComparer.Ordinal)))
        {
            // If the tensors are not sorted by name, assume that they are listed from the first layer to the last.
            return layers;
        }

        (string Layer, string Kind, int Number)[] numbered = [.. layers.Select(layer => (layer, layer.TrimEnd([.. "0123456789"]), Number(layer)))];
        string[] kinds = [.. numbered.Select(layer => layer.Kind).Distinct()];
        return layers.Length > 1 && (numbered.Any(layer => layer.Number < 0) || (kinds.Length > 1 && kinds.Except(Kinds).Any())) ? null
            : [.. numbered.OrderBy(layer => layer.Kind, StringComparer.Ordinal).ThenBy(layer => layer.Number).Select(layer => layer.Layer)];
    }

    /// <summary>Returns the last layer's output count, taken from its bias length; 1 if the last layer is unknown.</summary>
    public static int OutputsOf(ModelShape model) => Of(model) is [.., var last] ? model.Tensors.Where(tensor => LayerOf(tensor) == last).Min(tensor => tensor.Length) : 1;

    public static string[] LayersOf(ModelShape model) => [.. model.Tensors.Select(LayerOf).Distinct()];

    /// <summary>Returns the layer part of a tensor name such as LAYER.weight or LAYER.bias.</summary>
    public static string LayerOf(TensorShape tensor) => tensor.Name.LastIndexOf('.') is > 0 and var dot ? tensor.Name[..dot] : tensor.Name;

    /// <summary>Returns the number at the end of a layer's name, so that "fc10" sorts after "fc2".</summary>
    private static int Number(string layer) => int.TryParse(layer.AsSpan(
        layer.AsSpan().LastIndexOfAnyExceptInRange('0', '9') + 1), CultureInfo.InvariantCulture, out int number) ? number : -1;
}
