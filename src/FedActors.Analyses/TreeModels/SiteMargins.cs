namespace FedActors.Analyses.TreeModels;

/// <summary>Applies trees to the columns of a site.</summary>
internal static class SiteMargins
{
    private const int BlockRows = 256;

    /// <summary>Adds the leaves of tree <c>t</c> to <c>margins[t % margins.Length]</c>, whose order is that of the rows.</summary>
    public static void Add(
        IReadOnlyList<Tree> trees, IReadOnlyList<StudyColumn> features, ISiteData data, ReadOnlySpan<int> rows, float[][] margins)
    {
        int width = features.Count;
        var block = new float[BlockRows * width];
        for (int start = 0; start < rows.Length && trees.Count > 0; start += BlockRows)
        {
            ReadOnlySpan<int> part = rows.Slice(start, Math.Min(BlockRows, rows.Length - start));
            foreach ((int feature, StudyColumn column) in features.Index())
            {
                ReadOnlySpan<double> cells = data[column.Name];
                for (int i = 0; i < part.Length; i++)
                {
                    double cell = cells[part[i]];
                    block[(i * width) + feature] = column.Levels is not null && cell < 0 ? float.NaN : TreeModel.FeatureValue(cell);
                }
            }

            foreach ((int index, Tree tree) in trees.Index())
            {
                Span<float> target = margins[index % margins.Length].AsSpan(start, part.Length);
                for (int i = 0; i < target.Length; i++)
                {
                    target[i] += tree.Predict(block.AsSpan(i * width, width));
                }
            }
        }
    }
}
