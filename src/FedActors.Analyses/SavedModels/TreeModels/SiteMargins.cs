namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>Computes the margins of a site's rows by applying trees to its columns.</summary>
internal static class SiteMargins
{
    /// <summary>
    /// Adds the leaf values of tree <c>t</c> to <c>margins[t % margins.Length]</c>, which has one element per row, in row
    /// order.
    /// </summary>
    public static void Add(
        IReadOnlyList<Tree> trees, IReadOnlyList<StudyColumn> features, ISiteData data, ReadOnlySpan<int> rows, float[][] margins) =>
        new BatchPredictor(trees, features).Add(data, rows, margins);
}
