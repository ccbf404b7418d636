namespace FedActors;

/// <summary>
/// Combines a round's single updates, instead of their weighted mean. Implement one of the two methods. A run with masks or
/// client-level privacy refuses it.
/// </summary>
/// <example>
/// <code>
/// class ByRows : IAggregationRule
/// {
///     public void Combine(IReadOnlyList&lt;SiteUpdate&gt; updates, int round, Span&lt;double&gt; result)
///     {
///         double rows = updates.Sum(update =&gt; update.Examples);
///         foreach (SiteUpdate update in updates)
///             for (int i = 0; i &lt; result.Length; i++)
///                 result[i] += update.Values[i] * (update.Examples / rows);
///     }
/// }
/// </code>
/// </example>
public interface IAggregationRule
{
    /// <summary>Writes the combined change of the model. The run's strategy then applies it as if it were the mean.</summary>
    /// <param name="updates">Sorted by the site's name. If a site has several, the oldest comes first.</param>
    /// <param name="round">The round that they go into, from 1.</param>
    /// <param name="result">Is as long as an update, and holds zeros.</param>
    void Combine(IReadOnlyList<SiteUpdate> updates, int round, Span<double> result) =>
        Combine([.. updates.Select(update => update.Values)], result);

    /// <summary>Writes the combined change of the model, for a rule that needs only the values.</summary>
    /// <param name="updates">Each site's change of all weights, sorted by the site's name.</param>
    /// <param name="result">Is as long as an update, and holds zeros.</param>
    void Combine(IReadOnlyList<float[]> updates, Span<double> result) => throw new NotSupportedException(
        $"{GetType().Name} needs a public method Combine(IReadOnlyList<SiteUpdate> updates, int round, Span<double> result).");
}

/// <summary>One site's update, as a rule sees it.</summary>
/// <param name="Site">The name of the site, or of the region whose sum this is.</param>
/// <param name="Values">The site's change of all weights.</param>
/// <param name="Examples">The number of training examples that the site has reported. It cannot be verified.</param>
/// <param name="Staleness">The number of rounds committed since the site got its model. It is 0 in synchronous rounds.</param>
/// <param name="Weight">Its weight in the built-in mean, after the run's limit on examples and discount for staleness.</param>
public sealed record SiteUpdate(string Site, float[] Values, long Examples, int Staleness, long Weight);
