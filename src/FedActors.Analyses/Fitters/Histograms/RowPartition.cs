using System.Numerics;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>Keeps row indices ordered so that the rows of each node of a growing tree are contiguous.</summary>
/// <param name="scratch">A scratch buffer with one element per row. Partitions on the same thread may share the buffer.</param>
internal sealed class RowPartition(BinnedRows binned, BoostSetup setup, TreeProblem problem, int[] scratch)
{
    private readonly int[] _rows = new int[binned.Count];
    private readonly List<(int Start, int Length)> _nodes = [];

    public Span<int> RowsOf(int node) => _rows.AsSpan(_nodes[node].Start, _nodes[node].Length);

    /// <summary>Partitions the rows by the splits that have been added to the tree since the last call.</summary>
    public void Follow(Tree tree) => Walk(tree, null);

    /// <summary>Adds the finished tree's leaf values to the margins, and prepares for the next tree.</summary>
    public void Finish(Tree tree, float[] margins)
    {
        Walk(tree, margins);
        Reset();
    }

    /// <summary>Finishes one tree for each output. Trees that share their splits need only one partition.</summary>
    public void Finish(IReadOnlyList<Tree> trees, float[][] margins)
    {
        foreach ((int output, Tree tree) in trees.Index())
        {
            if (output == 0)
            {
                Follow(tree);
            }
            else if (!tree.HasSplitsOf(trees[output - 1]))
            {
                Reset();
                Follow(tree);
            }

            Walk(tree, margins[output]);
        }

        Reset();
    }

    public void Reset() => _nodes.Clear();

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static unsafe int Divide<T>(Span<int> rows, T[] bins, byte[] goesRight, int[] spare)
        where T : unmanaged, IBinaryInteger<T>
    {
        nint rights = 0;
        fixed (int* first = rows, right = spare)
        fixed (T* bin = bins)
        fixed (byte* side = goesRight)
        {
            // Each row index is written to both the left and the right output, but only one output pointer advances. This
            // avoids a branch that would often be mispredicted.
            int* left = first;
            for (int* next = first, end = first + rows.Length; next < end; next++, left++)
            {
                int row = *next;
                nint step = side[nint.CreateTruncating(bin[(uint)row])];
                *left = row;
                right[rights] = row;
                rights += step;
                left -= step;
            }
        }

        spare.AsSpan(0, (int)rights).CopyTo(rows[^(int)rights..]);
        return rows.Length - (int)rights;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddLeaves<T>(ReadOnlySpan<int> rows, T[] bins, byte[] goesRight, ReadOnlySpan<float> leaves, float[] margins)
        where T : unmanaged, IBinaryInteger<T>
    {
        foreach (int row in rows)
        {
            margins[row] += leaves[goesRight[int.CreateTruncating(bins[row])]];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddLeaf(ReadOnlySpan<int> rows, float leaf, float[] margins)
    {
        foreach (int row in rows)
        {
            margins[row] += leaf;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Walk(Tree tree, float[]? margins)
    {
        if (_nodes.Count == 0)
        {
            FillIndices();
            _nodes.Add((0, _rows.Length));
        }

        for (int index = 0; index < tree.Nodes.Length; index++)
        {
            ref readonly TreeNode node = ref tree.Nodes[index];
            if (node.IsLeaf && margins is not null)
            {
                AddLeaf(RowsOf(index), node.Value, margins);
            }
            else if (node.Left == _nodes.Count)
            {
                Split(tree, index, margins);
            }
        }
    }

    private void Split(Tree tree, int index, float[]? margins)
    {
        TreeNode node = tree.Nodes[index], left = tree.Nodes[node.Left], right = tree.Nodes[node.Left + 1];
        (byte[]? narrow, ushort[]? wide) = (binned.Narrow[node.Feature], binned.Wide[node.Feature]);
        Span<int> rows = RowsOf(index);
        byte[] sides = SidesOf(node);
        if (margins is null || !left.IsLeaf || !right.IsLeaf)
        {
            int lefts = narrow is null ? Divide(rows, wide!, sides, scratch) : Divide(rows, narrow, sides, scratch);
            _nodes.AddRange((_nodes[index].Start, lefts), (_nodes[index].Start + lefts, rows.Length - lefts));
            return;
        }

        // If both children are leaves, their rows need not be partitioned. The leaves get empty ranges, so that no value is
        // added twice.
        _nodes.AddRange((0, 0), (0, 0));
        if (narrow is null)
        {
            AddLeaves(rows, wide!, sides, [left.Value, right.Value], margins);
        }
        else
        {
            AddLeaves(rows, narrow, sides, [left.Value, right.Value], margins);
        }
    }

    /// <summary>
    /// Returns a lookup table with 1 for each bin code that goes to the right child and 0 for the others. Codes above the last
    /// bin are missing values.
    /// </summary>
    private byte[] SidesOf(TreeNode node)
    {
        int bins = setup.BinsOf(problem, node.Feature);
        var sides = new byte[Math.Max(bins, byte.MaxValue) + 1];
        sides.AsSpan(bins).Fill(node.MissingGoesLeft ? (byte)0 : (byte)1);
        if (node.RightLevels is { } levels)
        {
            Array.ForEach(levels, level => sides[level] = 1);
        }
        else if (Array.BinarySearch(setup.Edges[node.Feature], node.Value) is >= 0 and var edge)
        {
            sides.AsSpan((edge + 1)..bins).Fill(1);
        }

        return sides;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void FillIndices()
    {
        int row = 0;
        for (; row + Vector<int>.Count <= _rows.Length; row += Vector<int>.Count)
        {
            (Vector<int>.Indices + new Vector<int>(row)).CopyTo(_rows, row);
        }

        for (; row < _rows.Length; row++)
        {
            _rows[row] = row;
        }
    }
}
