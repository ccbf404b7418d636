namespace FedActors.Analyses.Features;

internal static class Repeats
{
    // More repeated times than this are no accident, such as the hour that summer time repeats.
    private const double ShareMax = 0.02;

    /// <summary>Whether many rows have the time of another row of their series, but another label.</summary>
    public static bool AreUsual(IEnumerable<(double Series, double Time, double Label)> rows)
    {
        var distinct = rows.Distinct().ToList();
        int repeated = distinct.Count - distinct.DistinctBy(row => (row.Series, row.Time)).Count();
        return repeated > Math.Max(1, ShareMax * distinct.Count);
    }
}
