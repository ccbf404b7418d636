namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>
/// A node of a <see cref="FlatTree"/>. A row goes right if its key is at least the threshold, or if the bit for its level is
/// set.
/// </summary>
/// <param name="Keys">The offset of the feature's keys in a block.</param>
/// <param name="Left">The left child. A leaf is its own left child.</param>
/// <param name="FirstBit">
/// The position in <see cref="FlatTree.LevelBits"/> of this node's first bit, or 0 if the node is not a categorical split.
/// </param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FlatNode(uint Keys, int Threshold, uint Left, int FirstBit);

/// <summary>
/// A tree in the form that <see cref="BatchPredictor"/> evaluates. Evaluation takes exactly <see cref="Depth"/> steps for every
/// row, even if the row reaches a leaf earlier.
/// </summary>
internal sealed class FlatTree
{
    /// <param name="twin">A tree with the same splits, whose nodes this one shares.</param>
    public FlatTree(Tree tree, FeatureKeys keys, FlatTree? twin)
    {
        Values = Array.ConvertAll(tree.Nodes, node => node.Value);
        if (twin is not null)
        {
            (Nodes, Depth, LevelBits) = (twin.Nodes, twin.Depth, twin.LevelBits);
            return;
        }

        var depths = new int[tree.Nodes.Length];
        List<uint> bits = [0];
        Nodes = new FlatNode[depths.Length];
        foreach ((int index, TreeNode node) in tree.Nodes.Index())
        {
            if (node.IsLeaf)
            {
                Nodes[index] = new FlatNode(0, FeatureKeys.Unreached, (uint)index, 0);
                continue;
            }

            depths[node.Left] = depths[node.Left + 1] = depths[index] + 1;
            Nodes[index] = node.RightLevels is null
                ? new FlatNode(keys.OffsetOf(node), FeatureKeys.OfNumber(node.Value + 0f), (uint)node.Left, 0)
                : new FlatNode(keys.OffsetOf(node), FeatureKeys.Unreached, (uint)node.Left, AddLevels(node, keys.LevelsOf(node), bits));
        }

        (Depth, LevelBits) = (depths.Max(), bits.Count > 1 ? [.. bits] : null);
    }

    public FlatNode[] Nodes { get; }

    public float[] Values { get; }

    public int Depth { get; }

    /// <summary>For each categorical split, one bit per level key; null if all splits are numeric.</summary>
    public uint[]? LevelBits { get; }

    private static int AddLevels(TreeNode node, int levels, List<uint> bits)
    {
        int first = bits.Count;
        bits.AddRange(new uint[(levels / 32) + 1]);
        bits[first] = node.MissingGoesLeft ? 0u : 1u;
        foreach (int key in node.RightLevels!.Where(level => level < levels).Select(level => level + 1))
        {
            bits[first + (key / 32)] |= 1u << key;
        }

        return checked(first * 32);
    }
}
