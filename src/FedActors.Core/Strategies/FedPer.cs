namespace FedActors.Core.Strategies;

/// <summary>Sites share the lower layers of the model, and each keeps its own last layers (the head).</summary>
/// <remarks>M. G. Arivazhagan, V. Aggarwal, A. K. Singh, S. Choudhary, "Federated learning with personalization layers", 2019, Algorithms 1 and 2.</remarks>
/// <param name="settings">
/// The strategy's settings: either <c>layers</c>, the number of final layers that stay local, or <c>parameters</c>, the tensors
/// that stay local.
/// </param>
internal sealed class FedPer(IStrategySettings settings) : PartlyLocalStrategy(settings)
{
    private readonly int _layers = settings.Whole("layers", 1, 1, 1000, "The number of final layers that each site keeps local "
        + "instead of sharing.");
    private readonly IReadOnlyList<string> _parameters = settings.Patterns("parameters", "Name patterns of the tensors that "
        + "each site keeps local, for example [\"fc.*\"]. Overrides the layers setting. Required if the layer order cannot be "
        + "inferred from the tensor names.");

    public override string Name => "fedper";

    public override string? Flaw(ModelShape model) => _parameters.Count > 0 ? TensorPatterns.FlawOf(_parameters, model) ?? base.Flaw(model)
        : LayerOrder.Of(model) is null ? "the last layer cannot be identified from the layer names "
            + $"({string.Join(", ", LayerOrder.LayersOf(model).Take(8))}): list the local tensors in strategy.fedper.parameters"
        : base.Flaw(model);

    private protected override IEnumerable<TensorShape> LocalTensors(ModelShape shape)
    {
        if (_parameters.Count > 0)
        {
            return TensorPatterns.Choose(_parameters, shape);
        }

        string[] layers = [.. (LayerOrder.Of(shape) ?? []).TakeLast(_layers)];
        return shape.Tensors.Where(tensor => layers.Contains(LayerOrder.LayerOf(tensor)));
    }
}
