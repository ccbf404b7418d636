namespace FedActors.Analyses.Suppression;

/// <summary>
/// The published values of a cumulative count, starting with 0. Any two values are equal or differ by at least the disclosure
/// threshold.
/// </summary>
internal sealed class SpacedCounts(int cellMin)
{
    private readonly SortedSet<long> _published = [0];

    /// <summary>
    /// Whether a statistic based on this count may be published. If so, the count is recorded and restricts later calls.
    /// </summary>
    public bool Admit(long count) => _published.Contains(count)
        || (_published.GetViewBetween(count - cellMin + 1, count + cellMin - 1).Count == 0 && _published.Add(count));
}
