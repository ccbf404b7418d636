namespace FedActors;

/// <summary>
/// Combines a round's single updates, instead of their weighted mean. A run with masks or client-level privacy refuses it.
/// </summary>
public interface IAggregationRule
{
    /// <summary>Writes the combined change of the model. The run's strategy then applies it as if it were the mean.</summary>
    /// <param name="updates">Each site's change of all weights. Their order does not depend on their arrival.</param>
    /// <param name="result">Is as long as an update, and holds zeros.</param>
    void Combine(IReadOnlyList<float[]> updates, Span<double> result);
}
