namespace FedActors.Analyses.Suppression;

/// <summary>The published values of a running count. Any two are equal or at least the threshold apart, and 0 is known.</summary>
internal sealed class SpacedCounts(int cellMin)
{
    private readonly SortedSet<long> _published = [0];

    /// <summary>
    /// Whether a figure that rests on this count may be published. If so, later calls keep their distance from it.
    /// </summary>
    public bool Admit(long count) => _published.Contains(count)
        || (_published.GetViewBetween(count - cellMin + 1, count + cellMin - 1).Count == 0 && _published.Add(count));
}
