using System.Buffers.Binary;

namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>The binary form of trees in queries, checkpoints and results.</summary>
internal static class TreeCodec
{
    [Flags]
    private enum Form : byte { Leaf = 0, Split = 1, MissingLeft = 2, Levels = 4, Statistics = 8, NoValue = 16, Twin = 32 }

    /// <summary>
    /// Encodes the trees without node statistics, because Hessian sums and gains would disclose information about other sites'
    /// rows.
    /// </summary>
    public static byte[] ForSites(IEnumerable<Tree> trees) => Encode(trees, Form.Leaf);

    /// <summary>
    /// Also omits the leaves' values, which a growing tree does not have yet. Earlier releases cannot read this.
    /// </summary>
    public static byte[] EncodeSplits(IEnumerable<Tree> trees) => Encode(trees, Form.NoValue);

    public static byte[] WithStatistics(IEnumerable<Tree> trees) => Encode(trees, Form.Statistics);

    /// <summary>
    /// Like <see cref="WithStatistics"/>, but a tree that follows from its leaves and the tree before it has only its leaves.
    /// Earlier releases cannot read this.
    /// </summary>
    public static byte[] EncodeTwins(IReadOnlyList<Tree> trees)
    {
        var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        for (int at = 0; at < trees.Count; at++)
        {
            if (at > 0 && IsTwin(trees[at], trees[at - 1]))
            {
                WriteTwin(writer, trees[at]);
            }
            else
            {
                WriteTree(writer, trees[at], Form.Statistics);
            }
        }

        return bytes.ToArray();
    }

    /// <exception cref="InvalidDataException">The bytes are not a sequence of trees.</exception>
    public static Tree[] Decode(byte[] bytes)
    {
        (List<Tree> trees, List<TreeNode> nodes) = ([], []);
        for (var reader = new Reader(bytes); !reader.IsAtEnd;)
        {
            ReadTree(ref reader, nodes);
            trees.Add(new Tree([.. nodes]));
        }

        return [.. trees];
    }

    /// <summary>Checks and counts the trees, without keeping them.</summary>
    /// <inheritdoc cref="Decode"/>
    public static int Count(byte[] bytes)
    {
        (int count, List<TreeNode> nodes) = (0, []);
        for (var reader = new Reader(bytes); !reader.IsAtEnd; count++)
        {
            ReadTree(ref reader, nodes);
        }

        return count;
    }

    private static byte[] Encode(IEnumerable<Tree> trees, Form content)
    {
        var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (Tree tree in trees)
        {
            WriteTree(writer, tree, content);
        }

        return bytes.ToArray();
    }

    // Child indices are not stored, because breadth-first order determines them.
    private static void WriteTree(BinaryWriter writer, Tree tree, Form content)
    {
        foreach (ref readonly TreeNode node in tree.Nodes.AsSpan())
        {
            writer.Write((byte)(content | (node.IsLeaf ? 0 : Form.Split) | (node.MissingGoesLeft ? Form.MissingLeft : 0)
                | (node.RightLevels is null ? 0 : Form.Levels)));
            if (node is { IsLeaf: false, RightLevels: null } || content != Form.NoValue)
            {
                writer.Write(node.Value);
            }

            if (!node.IsLeaf)
            {
                writer.Write7BitEncodedInt(node.Feature);
            }

            if (node.RightLevels is { } levels)
            {
                writer.Write7BitEncodedInt(levels.Length);
                Array.ForEach(levels, writer.Write7BitEncodedInt);
            }

            if (content == Form.Statistics)
            {
                writer.Write(node.Cover);
                writer.Write(node.Gain);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static bool IsTwin(Tree tree, Tree earlier)
    {
        TreeNode[] nodes = tree.Nodes;
        bool isTwin = tree.HasSplitsOf(earlier);
        for (int at = 0; isTwin && at < nodes.Length; at++)
        {
            ref readonly TreeNode node = ref nodes[at];
            isTwin = node.Gain == earlier.Nodes[at].Gain
                && (node.IsLeaf || node.Cover == nodes[node.Left].Cover + nodes[node.Left + 1].Cover);
        }

        return isTwin;
    }

    /// <summary>Writes the last leaf first, so that a reader has the covers of a split's children.</summary>
    private static void WriteTwin(BinaryWriter writer, Tree tree)
    {
        writer.Write((byte)Form.Twin);
        for (int at = tree.Nodes.Length - 1; at >= 0; at--)
        {
            if (tree.Nodes[at] is { IsLeaf: true } leaf)
            {
                writer.Write(leaf.Value);
                writer.Write(leaf.Cover);
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void ReadTwin(ref Reader reader, Span<TreeNode> nodes)
    {
        for (int at = nodes.Length - 1; at >= 0; at--)
        {
            ref TreeNode node = ref nodes[at];
            node = node.IsLeaf
                ? node with { Value = reader.ReadSingle(), Cover = reader.ReadSingle() }
                : node with { Cover = nodes[node.Left].Cover + nodes[node.Left + 1].Cover };
        }
    }

    /// <param name="nodes">Has the tree before this one, if any.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void ReadTree(ref Reader reader, List<TreeNode> nodes)
    {
        if (nodes.Count > 0 && reader.TakeIf(Form.Twin))
        {
            ReadTwin(ref reader, CollectionsMarshal.AsSpan(nodes));
            return;
        }

        nodes.Clear();
        for (int count = 1; nodes.Count < count;)
        {
            var form = (Form)reader.Take(1)[0];
            bool isSplit = form.HasFlag(Form.Split), hasStatistics = form.HasFlag(Form.Statistics);
            bool hasValue = (isSplit && !form.HasFlag(Form.Levels)) || !form.HasFlag(Form.NoValue);
            float value = hasValue ? reader.ReadSingle() : 0;
            nodes.Add(new TreeNode(isSplit ? reader.ReadIndex() : -1, value, isSplit ? count : -1)
            {
                MissingGoesLeft = form.HasFlag(Form.MissingLeft),
                RightLevels = form.HasFlag(Form.Levels) ? ReadLevels(ref reader) : null,
                Cover = hasStatistics ? reader.ReadSingle() : 0,
                Gain = hasStatistics ? reader.ReadSingle() : 0,
            });
            count += isSplit ? 2 : 0;
        }
    }

    private static int[] ReadLevels(ref Reader reader)
    {
        var levels = new int[reader.ReadIndex()];
        for (int i = 0; i < levels.Length; i++)
        {
            levels[i] = reader.ReadIndex();
        }

        return levels;
    }

    /// <summary>Writes trees as one base64 string.</summary>
    internal sealed class Converter : JsonConverter<IReadOnlyList<Tree>>
    {
        public override IReadOnlyList<Tree> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new EncodedTrees(reader.GetBytesFromBase64());

        public override void Write(Utf8JsonWriter writer, IReadOnlyList<Tree> value, JsonSerializerOptions options) =>
            writer.WriteBase64StringValue((value as EncodedTrees)?.Bytes ?? WithStatistics(value));
    }

    private ref struct Reader(ReadOnlySpan<byte> bytes)
    {
        // An index has up to 16 bits, in groups of seven.
        private const int IndexShiftMax = 14;

        private ReadOnlySpan<byte> _rest = bytes;

        public readonly bool IsAtEnd => _rest.IsEmpty;

        public ReadOnlySpan<byte> Take(int count)
        {
            ReadOnlySpan<byte> taken = count <= _rest.Length ? _rest[..count] : throw ReportDamage();
            _rest = _rest[count..];
            return taken;
        }

        public bool TakeIf(Form form)
        {
            bool isNext = _rest[0] == (byte)form;
            _rest = isNext ? _rest[1..] : _rest;
            return isNext;
        }

        public float ReadSingle() => BinaryPrimitives.ReadSingleLittleEndian(Take(sizeof(float)));

        public int ReadIndex()
        {
            for (int index = 0, shift = 0; shift <= IndexShiftMax; shift += 7)
            {
                byte part = Take(1)[0];
                index |= (part & 0x7F) << shift;
                if (part < 0x80)
                {
                    return index <= ushort.MaxValue ? index : throw ReportDamage();
                }
            }

            throw ReportDamage();
        }

        private static InvalidDataException ReportDamage() => new("a tree is truncated or damaged.");
    }
}
