namespace FedActors.Analyses.StatisticalMethods.Suppression;

/// <summary>
/// Tracks the published values of a cumulative count, starting with 0. Any two published values are either equal or differ by
/// at least the disclosure threshold.
/// </summary>
internal sealed class SpacedCounts(int cellMin)
{
    private readonly SortedSet<long> _published = [0];

    /// <summary>Whether a statistic based on this count may be published.</summary>
    public bool Allows(long count) =>
        _published.Contains(count) || _published.GetViewBetween(count - cellMin + 1, count + cellMin - 1).Count == 0;

    /// <summary>If the count is allowed, records it, so that later counts that are too close to it are rejected.</summary>
    public bool Admit(long count)
    {
        bool isAllowed = Allows(count);
        _published.UnionWith(isAllowed ? [count] : []);
        return isAllowed;
    }
}
