using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// A feature's cells, which follow from its declaration: its levels or intervals, and then one for missing values.
/// </summary>
internal sealed class FeatureGrid
{
    private const int Intervals = 32, Halvings = 7;

    private readonly float[]? _edges;
    private readonly bool _merges;

    /// <param name="first">The position of the first cell among those of all features.</param>
    public FeatureGrid(StudyColumn column, float[]? stated, int first)
    {
        (First, _merges) = (first, column.Levels is null && stated is null);
        _edges = _merges ? EdgesOf(column) : stated;
        Missing = first + (column.Levels?.Count ?? _edges!.Length + 1);
    }

    public int First { get; }

    /// <summary>The position of the last cell.</summary>
    public int Missing { get; }

    public int CellOf(double value) => double.IsNaN(value) ? Missing : First + (_edges is null ? (int)value
        : Array.BinarySearch(_edges, TreeModel.FeatureValue(value)) is var found && found >= 0 ? found + 1 : ~found);

    /// <summary>Appends the leaf of each cell. Neighbouring intervals share a leaf until it has enough rows.</summary>
    public void AddLeaves(double[] counts, double rowsMin, List<int> leaves)
    {
        (int leaf, double held, double rest) = (leaves.LastOrDefault(-1) + 1, 0, counts[First..Missing].Sum());
        for (int cell = First; cell <= Missing; cell++)
        {
            leaves.Add(leaf);
            (held, rest) = (held + counts[cell], rest - counts[cell]);
            (leaf, held) = !_merges || cell == Missing - 1 || Math.Min(held, rest) >= rowsMin ? (leaf + 1, 0) : (leaf, held);
        }
    }

    /// <summary>Returns a balanced tree with the feature's leaves. Its root separates the missing values.</summary>
    public Tree ToTree(int feature, int[] leaves, Func<int, double> valueOf, Func<int, double> coverOf)
    {
        (List<TreeNode> nodes, List<int[]> parts) = ([], [[.. leaves[First..(Missing + 1)].Distinct()]]);
        double Score(int[] part) => Math.Pow(part.Sum(leaf => coverOf(leaf) * valueOf(leaf)), 2) / part.Sum(coverOf);
        for (int at = 0; at < parts.Count; at++)
        {
            int[] own = parts[at];
            TreeNode node = TreeNode.Leaf((float)valueOf(own[0]));
            if (own.Length > 1)
            {
                (int[] left, int[] right) = at > 0 ? (own[..(own.Length / 2)], own[(own.Length / 2)..])
                    : _edges is null ? (own[^1..], own[..^1]) : (own[..^1], own[^1..]);
                float threshold = _edges is null ? 0 : at == 0
                    ? float.MaxValue : _edges[Array.IndexOf(leaves, right[0]) - First - 1];
                node = new(feature, threshold, parts.Count)
                {
                    MissingGoesLeft = _edges is null, Gain = (float)Math.Max(0, Score(left) + Score(right) - Score(own)),
                    RightLevels = _edges is null ? [.. right.Select(leaf => leaf - leaves[First])] : null,
                };
                parts.AddRange(left, right);
            }

            nodes.Add(node with { Cover = (float)own.Sum(coverOf) });
        }

        return new([.. nodes]);
    }

    /// <summary>The intervals are equal, but finer just above zero or the lower bound, where amounts tend to crowd.</summary>
    private static float[] EdgesOf(StudyColumn column)
    {
        double width = 2 * column.Radius() / Intervals;
        return [.. Enumerable.Range(1, Intervals - 1).Select(at => column.Bounds![0] + (at * width))
            .Concat(Enumerable.Range(1, Halvings).Select(at => column.Clamp(column.Clamp(0) + Math.ScaleB(width, -at))))
            .Select(TreeModel.FeatureValue).Distinct().Order()];
    }
}
