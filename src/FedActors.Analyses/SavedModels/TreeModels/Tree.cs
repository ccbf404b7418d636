namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>A split or a leaf.</summary>
/// <param name="Feature">The index in <see cref="TreeModel.Features"/>, or -1 for a leaf.</param>
/// <param name="Value">A leaf's contribution to the margin, or the threshold of a numeric split. Smaller values go left.</param>
/// <param name="Left">The index of the left child. The right child follows it.</param>
internal readonly record struct TreeNode(int Feature, float Value, int Left)
{
    public bool IsLeaf => Feature < 0;

    public bool MissingGoesLeft { get; init; }

    /// <summary>
    /// The levels that go to the right child, in ascending order; null if this node is not a categorical split.
    /// </summary>
    public int[]? RightLevels { get; init; }

    /// <summary>
    /// The sum of the Hessians of the node's training rows. Required for SHAP values, and never sent to the sites.
    /// </summary>
    public float Cover { get; init; }

    /// <summary>The loss reduction of the split, as XGBoost defines it. Sites never receive it.</summary>
    public float Gain { get; init; }

    public static TreeNode Leaf(float value) => new(-1, value, -1);

    /// <param name="value">A feature value, as returned by <see cref="TreeModel.FeatureValue"/>.</param>
    public bool GoesLeft(float value) => float.IsNaN(value) ? MissingGoesLeft
        : RightLevels is null ? value < Value : Array.BinarySearch(RightLevels, (int)value) < 0;
}

/// <summary>A decision tree in breadth-first order. The root is the first node.</summary>
internal sealed record Tree(TreeNode[] Nodes)
{
    [JsonIgnore]
    public IEnumerable<TreeNode> Leaves => Nodes.Where(node => node.IsLeaf);

    public Tree MapLeaves(Func<float, float> map) =>
        new(Array.ConvertAll(Nodes, node => node.IsLeaf ? node with { Value = map(node.Value) } : node));

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool HasSplitsOf(Tree other)
    {
        static bool AreSame(in TreeNode a, in TreeNode b) => a.Feature == b.Feature && (a.IsLeaf
            || ((a.Value, a.MissingGoesLeft) == (b.Value, b.MissingGoesLeft)
                && a.RightLevels.AsSpan().SequenceEqual(b.RightLevels)));
        bool isSame = Nodes.Length == other.Nodes.Length;
        for (int at = 0; isSame && at < Nodes.Length; at++)
        {
            isSame = AreSame(Nodes[at], other.Nodes[at]);
        }

        return isSame;
    }

    /// <summary>Returns the value of the leaf that a row reaches.</summary>
    public float Predict(ReadOnlySpan<float> row)
    {
        ref readonly TreeNode node = ref Nodes[0];
        while (!node.IsLeaf)
        {
            node = ref Nodes[node.GoesLeft(row[node.Feature]) ? node.Left : node.Left + 1];
        }

        return node.Value;
    }
}
