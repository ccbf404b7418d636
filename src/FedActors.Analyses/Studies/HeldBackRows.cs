namespace FedActors.Analyses.Studies;

/// <summary>How many rows a site holds back, as far as it may say so.</summary>
internal static class HeldBackRows
{
    /// <summary>
    /// Returns the most rows that the site can have held back, or 0 for none. The exact number and the analysed rows would add up
    /// to the selected rows, and so give the count of the few people in whom two runs differ.
    /// </summary>
    public static long Bound(long rows, int cellMin) => rows == 0 ? 0 : (((rows / cellMin) + 1) * cellMin) - 1;

    public static string Describe(long? bound) => bound is { } rows ? $"at most {Figures.Count(rows, "row")}" : "a few rows";
}
