namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>
/// Evaluates trees for many rows. The results are bit-identical to summing the results of <see cref="Tree.Predict"/> in tree
/// order. Eight rows descend a tree together in branch-free code, so that their memory loads overlap and no branch is
/// mispredicted.
/// </summary>
internal sealed class BatchPredictor
{
    private const int Lanes = 8;

    private readonly FeatureKeys _keys;
    private readonly FlatTree[] _trees;

    public BatchPredictor(IReadOnlyList<Tree> trees, IReadOnlyList<StudyColumn> features)
    {
        _keys = new FeatureKeys(features);
        _trees = new FlatTree[trees.Count];
        for (int at = 0; at < _trees.Length; at++)
        {
            FlatTree? twin = at > 0 && trees[at].HasSplitsOf(trees[at - 1]) ? _trees[at - 1] : null;
            _trees[at] = new FlatTree(trees[at], _keys, twin);
        }
    }

    /// <summary>Returns the margins of all rows, with one array per model output.</summary>
    public float[][] Margins(ISiteData data, float[] baseMargins)
    {
        float[][] margins = [.. baseMargins.Select(margin => Enumerable.Repeat(margin, data.Rows).ToArray())];
        Add(data, [.. Enumerable.Range(0, data.Rows)], margins);
        return margins;
    }

    /// <inheritdoc cref="SiteMargins.Add"/>
    public void Add(ISiteData data, ReadOnlySpan<int> rows, float[][] margins)
    {
        const int Block = FeatureKeys.BlockRows;
        (int[] keys, float[] sums) = (new int[_keys.Length], new float[margins.Length * Block]);
        for (int start = 0; start < rows.Length && _trees.Length > 0; start += Block)
        {
            int count = Math.Min(Block, rows.Length - start);
            _keys.Fill(data, rows.Slice(start, count), keys);
            for (int output = 0; output < margins.Length; output++)
            {
                Span<float> block = sums.AsSpan(output * Block, Block), target = margins[output].AsSpan(start, count);
                target.CopyTo(block);
                for (int tree = output; tree < _trees.Length; tree += margins.Length)
                {
                    if (_trees[tree].LevelBits is { } bits)
                    {
                        AddTree(_trees[tree], new MixedStep(bits), keys, block);
                    }
                    else
                    {
                        AddTree(_trees[tree], default(NumericStep), keys, block);
                    }
                }

                block[..count].CopyTo(target);
            }
        }
    }

    // FlatTree and FeatureKeys keep every index in range, including those of the unused rows of the last block.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void AddTree<TStep>(FlatTree tree, TStep step, int[] block, Span<float> sums)
        where TStep : struct, IStep
    {
        ref FlatNode nodes = ref MemoryMarshal.GetArrayDataReference(tree.Nodes);
        for (int row = 0; row < sums.Length; row += Lanes)
        {
            ref int keys = ref block[row];
            nuint a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0;
            for (int level = tree.Depth; level > 0; level--)
            {
                a = step.Next(ref Unsafe.Add(ref nodes, a), ref keys, 0);
                b = step.Next(ref Unsafe.Add(ref nodes, b), ref keys, 1);
                c = step.Next(ref Unsafe.Add(ref nodes, c), ref keys, 2);
                d = step.Next(ref Unsafe.Add(ref nodes, d), ref keys, 3);
                e = step.Next(ref Unsafe.Add(ref nodes, e), ref keys, 4);
                f = step.Next(ref Unsafe.Add(ref nodes, f), ref keys, 5);
                g = step.Next(ref Unsafe.Add(ref nodes, g), ref keys, 6);
                h = step.Next(ref Unsafe.Add(ref nodes, h), ref keys, 7);
            }

            ref float values = ref MemoryMarshal.GetArrayDataReference(tree.Values);
            Span<float> lanes = sums.Slice(row, Lanes);
            lanes[0] += Unsafe.Add(ref values, a);
            lanes[1] += Unsafe.Add(ref values, b);
            lanes[2] += Unsafe.Add(ref values, c);
            lanes[3] += Unsafe.Add(ref values, d);
            lanes[4] += Unsafe.Add(ref values, e);
            lanes[5] += Unsafe.Add(ref values, f);
            lanes[6] += Unsafe.Add(ref values, g);
            lanes[7] += Unsafe.Add(ref values, h);
        }
    }

    private interface IStep
    {
        /// <summary>Returns the index of the child node that the row descends to.</summary>
        nuint Next(ref FlatNode node, ref int keys, nuint lane);
    }

    private readonly struct NumericStep : IStep
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public nuint Next(ref FlatNode node, ref int keys, nuint lane) =>
            node.Left + (Unsafe.Add(ref Unsafe.Add(ref keys, node.Keys), lane) >= node.Threshold ? 1u : 0u);
    }

    private readonly struct MixedStep(uint[] levelBits) : IStep
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public nuint Next(ref FlatNode node, ref int keys, nuint lane)
        {
            int key = Unsafe.Add(ref Unsafe.Add(ref keys, node.Keys), lane);

            // For a numeric split, the index is forced to 0. That bit is always clear, so only the threshold decides the
            // branch.
            uint bit = (uint)((node.FirstBit + key) & (-node.FirstBit >> 31));
            uint listed = (Unsafe.Add(ref MemoryMarshal.GetArrayDataReference(levelBits), bit >> 5) >> (int)bit) & 1;
            return node.Left + listed + (key >= node.Threshold ? 1u : 0u);
        }
    }
}
