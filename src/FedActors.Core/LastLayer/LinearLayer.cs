namespace FedActors.Core.LastLayer;

/// <summary>A linear layer whose weights and biases are both in a model's vector.</summary>
internal sealed record LinearLayer(TensorShape Weights, TensorShape Biases)
{
    private const string WeightName = "weight", BiasName = "bias";

    public int Outputs => Weights.Dimensions[0];

    public int Inputs => Weights.Dimensions[1];

    public static IEnumerable<LinearLayer> ListIn(ModelShape shape)
    {
        Dictionary<string, TensorShape> trained = shape.Tensors.Where(tensor => !tensor.IsBuffer).ToDictionary(each => each.Name);
        return from weights in shape.Tensors
               where weights is { IsBuffer: false, Dimensions.Count: 2 }
               where weights.Name.EndsWith(WeightName, StringComparison.Ordinal)
               let biases = trained.GetValueOrDefault(weights.Name[..^WeightName.Length] + BiasName)
               where biases?.Dimensions is [var outputs] && outputs == weights.Dimensions[0]
               select new LinearLayer(weights, biases);
    }

    /// <summary>
    /// Returns the layers that may give the logits of so many classes, the likeliest first. Only a site can tell which of them
    /// its network calls last.
    /// </summary>
    public static LinearLayer[] ListCandidates(ModelShape shape, int classes)
    {
        LinearLayer[] wideEnough = [.. ListIn(shape).Where(layer => layer.Outputs >= classes).Reverse()];
        return [.. wideEnough.Where(layer => layer.Outputs == wideEnough.Min(other => other.Outputs))];
    }
}
