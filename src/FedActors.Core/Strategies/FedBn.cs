namespace FedActors.Core.Strategies;

/// <summary>Sites share all layers except the normalisation layers, which adapt to each site's feature distribution.</summary>
/// <remarks>
/// X. Li, M. Jiang, X. Zhang, M. Kamp, Q. Dou, "FedBN: federated learning on non-IID features via local batch normalization",
/// ICLR 2021, Algorithm 1. Scale, shift and running statistics all stay local.
/// </remarks>
/// <param name="settings">
/// The strategy's settings. <c>parameters</c> names the tensors that stay local; the default is the normalisation layers.
/// </param>
internal sealed class FedBn(IStrategySettings settings) : PartlyLocalStrategy(settings)
{
    private const string LayerMark = "norm.";

    private readonly IReadOnlyList<string> _parameters = settings.Patterns("parameters", "Name patterns of the tensors that "
        + "each site keeps local, for example [\"*.bn1.*\"]. An empty list selects the normalisation layers: those whose names "
        + "end in \"norm\" or, if there are none, those with one weight per channel.");

    public override string Name => "fedbn";

    public override string? Flaw(ModelShape model) => TensorPatterns.FlawOf(_parameters, model) ?? base.Flaw(model);

    private protected override IEnumerable<TensorShape> LocalTensors(ModelShape shape)
    {
        if (_parameters.Count > 0)
        {
            return TensorPatterns.Choose(_parameters, shape);
        }

        TensorShape[] named = [.. shape.Tensors.Where(tensor => tensor.Name.Contains(LayerMark, StringComparison.Ordinal))];
        if (named.Length > 0)
        {
            return named;
        }

        HashSet<string> layers = [.. shape.Tensors.Where(tensor => tensor is { Dimensions: [_] } && tensor.Name.EndsWith(".weight", StringComparison.Ordinal)).Select(LayerOrder.LayerOf)];
        return shape.Tensors.Where(tensor => layers.Contains(LayerOrder.LayerOf(tensor)));
    }
}
