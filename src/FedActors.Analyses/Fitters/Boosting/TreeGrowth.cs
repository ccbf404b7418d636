using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>A pair of sibling nodes, or a root node, whose histograms are still pending.</summary>
/// <param name="Parent">The index of the siblings' parent, or -1 for the root.</param>
/// <param name="AsksBoth">1 if the parent's histogram is not available for subtraction, otherwise 0.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct OpenSiblings(int Output, int Parent, int AsksBoth);

/// <summary>The stored form of <see cref="TreeGrowth"/>.</summary>
internal sealed record GrowthState(byte[] Trees, byte[] Totals, byte[] Open, int? Packing = null);

/// <summary>
/// The unfinished trees of one iteration. Nodes are split in breadth-first order, so the trees do not depend on how many nodes a
/// round asks for.
/// </summary>
internal sealed class TreeGrowth
{
    private readonly List<TreeNode>[] _nodes;
    private readonly List<NodeTotals>[] _totals;

    /// <param name="outputs">The number of trees. A single one can serve several outputs.</param>
    public TreeGrowth(int outputs)
    {
        var root = new NodeTotals(default, float.NegativeInfinity, float.PositiveInfinity, 0);
        _nodes = [.. Enumerable.Range(0, outputs).Select(_ => new List<TreeNode> { TreeNode.Leaf(0) })];
        _totals = [.. Enumerable.Range(0, outputs).Select(_ => new List<NodeTotals> { root })];
        Open = [.. Enumerable.Range(0, outputs).Select(output => new OpenSiblings(output, -1, 1))];
    }

    public TreeGrowth(GrowthState state)
    {
        _nodes = [.. TreeCodec.Decode(state.Trees).Select(tree => new List<TreeNode>(tree.Nodes))];
        _totals = new List<NodeTotals>[_nodes.Length];
        ReadOnlySpan<NodeTotals> totals = MemoryMarshal.Cast<byte, NodeTotals>(state.Totals);
        for (int output = 0; output < _nodes.Length; output++)
        {
            _totals[output] = [.. totals[.._nodes[output].Count]];
            totals = totals[_nodes[output].Count..];
        }

        Open = [.. MemoryMarshal.Cast<byte, OpenSiblings>(state.Open)];
        Packing = state.Packing;
    }

    /// <summary>The <see cref="BinPacking.Code"/> of staggered trees; null until their gradients have been measured.</summary>
    public int? Packing { get; set; }

    /// <summary>The queue of nodes to split. The trees are finished when it is empty.</summary>
    public List<OpenSiblings> Open { get; }

    /// <summary>The depth of the next nodes to split.</summary>
    public int OpenDepth => Open is [var next, ..] ? DepthOf(next) : 0;

    /// <summary>
    /// The partially grown trees. Leaves have no values yet, because a leaf may later be split, and the values of inner nodes
    /// must not be disclosed to the sites.
    /// </summary>
    public IEnumerable<Tree> Trees => _nodes.Select(nodes => new Tree([.. nodes]));

    public GrowthState Save() => new(
        TreeCodec.WithStatistics(Trees), MemoryMarshal.AsBytes<NodeTotals>([.. _totals.SelectMany(totals => totals)]).ToArray(),
        MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(Open)).ToArray(), Packing);

    /// <summary>Asks for both children of each open split, because its own histogram is lost or out of date.</summary>
    public void ForgetHistograms()
    {
        for (int i = 0; i < Open.Count; i++)
        {
            Open[i] = Open[i] with { AsksBoth = 1 };
        }
    }

    /// <summary>
    /// Keeps the heaviest open pairs of each tree and level. The others stay leaves. The outcome is the same whether a level is
    /// narrowed once, or after each of its batches.
    /// </summary>
    public void Narrow(int pairsMax)
    {
        HashSet<OpenSiblings> dropped =
        [
            .. Open.GroupBy(open => (open.Output, DepthOf(open))).SelectMany(
                level => level.OrderByDescending(open => TotalsOf(open.Output, Math.Max(0, open.Parent)).Sum.Hessian)
                    .Skip(pairsMax)),
        ];
        Open.RemoveAll(dropped.Contains);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int[] ListLeaves(int output)
    {
        List<TreeNode> nodes = _nodes[FindTree(output)];
        var leaves = new int[(nodes.Count + 1) / 2];
        for (int node = 0, at = 0; at < leaves.Length; node++)
        {
            leaves[at] = node;
            at += nodes[node].IsLeaf ? 1 : 0;
        }

        return leaves;
    }

    public NodeTotals TotalsOf(int output, int node) => _totals[FindTree(output)][node];

    public void SetRoot(int output, GradientSum sum) => _totals[output][0] = _totals[output][0] with { Sum = sum };

    /// <summary>Returns the indices of the tree nodes in an entry of the split queue.</summary>
    public int[] NodesOf(OpenSiblings open) =>
        open.Parent < 0 ? [0] : [_nodes[open.Output][open.Parent].Left, _nodes[open.Output][open.Parent].Left + 1];

    /// <summary>
    /// Returns the nodes whose histograms the sites must compute: the sibling with the smaller Hessian sum, or all nodes of the
    /// queue entry if histogram subtraction is not possible.
    /// </summary>
    public int[] AskedOf(OpenSiblings open)
    {
        int[] nodes = NodesOf(open);
        return open.AsksBoth != 0 ? nodes
            : [TotalsOf(open.Output, nodes[1]).Sum.Hessian < TotalsOf(open.Output, nodes[0]).Sum.Hessian ? nodes[1] : nodes[0]];
    }

    /// <summary>
    /// Returns the next batch of entries from the front of the split queue. One round requests the histograms of one batch.
    /// </summary>
    /// <param name="histogramsMax">The number of histograms that fit in one answer; at least 2.</param>
    /// <param name="isOneLevel">Whether all nodes must have the <see cref="OpenDepth"/>.</param>
    public OpenSiblings[] Batch(int histogramsMax, bool isOneLevel)
    {
        int histograms = 0;
        return [.. Open.TakeWhile(open => !isOneLevel || DepthOf(open) == OpenDepth)
            .TakeWhile(open => (histograms += open.Parent < 0 ? 1 : 1 + open.AsksBoth) <= histogramsMax)];
    }

    public void Split(int output, int node, TreeNode split, NodeTotals left, NodeTotals right)
    {
        _nodes[output][node] = split with { Left = _nodes[output].Count };
        _nodes[output].AddRange(TreeNode.Leaf(0), TreeNode.Leaf(0));
        _totals[output].AddRange(left, right);
    }

    /// <summary>Returns a tree whose leaves are valued from other sums than those that chose its splits.</summary>
    public Tree Revalue(int output, SplitFinder finder, GradientSum[] leaves)
    {
        TreeNode[] nodes = [.. _nodes[FindTree(output)]];
        for (int index = nodes.Length - 1, leaf = leaves.Length; index >= 0; index--)
        {
            TreeNode node = nodes[index];
            nodes[index] = node.IsLeaf
                ? finder.Revalue(TotalsOf(output, index), leaves[--leaf])
                : node with { Cover = nodes[node.Left].Cover + nodes[node.Left + 1].Cover };
        }

        return new Tree(nodes);
    }

    /// <summary>Returns the trees with their leaf values.</summary>
    public Tree[] Finish(SplitFinder finder) =>
    [
        .. _nodes.Select((nodes, output) =>
            new Tree([.. nodes.Select((node, index) => node.IsLeaf ? finder.LeafOf(TotalsOf(output, index)) : node)])),
    ];

    private int FindTree(int output) => _nodes.Length == 1 ? 0 : output;

    private int DepthOf(OpenSiblings open) => open.Parent < 0 ? 0 : 1 + (int)TotalsOf(open.Output, open.Parent).Depth;
}
