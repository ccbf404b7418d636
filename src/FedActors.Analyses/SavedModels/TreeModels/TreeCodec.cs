namespace FedActors.Analyses.SavedModels.TreeModels;

/// <summary>The binary form of trees in queries, checkpoints and results.</summary>
internal static class TreeCodec
{
    [Flags]
    private enum Form : byte { Leaf = 0, Split = 1, MissingLeft = 2, Levels = 4, Statistics = 8, NoValue = 16 }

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

    /// <exception cref="InvalidDataException">The bytes are not a sequence of trees.</exception>
    public static Tree[] Decode(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var trees = new List<Tree>();
        try
        {
            while (reader.BaseStream.Position < bytes.Length)
            {
                trees.Add(ReadTree(reader));
            }
        }
        catch (Exception error) when (error is EndOfStreamException or FormatException)
        {
            throw new InvalidDataException("a tree is truncated or damaged.");
        }

        return [.. trees];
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

    private static Tree ReadTree(BinaryReader reader)
    {
        var nodes = new List<TreeNode>();
        for (int count = 1; nodes.Count < count;)
        {
            var form = (Form)reader.ReadByte();
            bool isSplit = form.HasFlag(Form.Split), hasStatistics = form.HasFlag(Form.Statistics);
            bool hasValue = (isSplit && !form.HasFlag(Form.Levels)) || !form.HasFlag(Form.NoValue);
            float value = hasValue ? reader.ReadSingle() : 0;
            nodes.Add(new TreeNode(isSplit ? ReadIndex(reader) : -1, value, isSplit ? count : -1)
            {
                MissingGoesLeft = form.HasFlag(Form.MissingLeft),
                RightLevels = form.HasFlag(Form.Levels) ? ReadLevels(reader) : null,
                Cover = hasStatistics ? reader.ReadSingle() : 0,
                Gain = hasStatistics ? reader.ReadSingle() : 0,
            });
            count += isSplit ? 2 : 0;
        }

        return new Tree([.. nodes]);
    }

    private static int[] ReadLevels(BinaryReader reader)
    {
        var levels = new int[ReadIndex(reader)];
        for (int i = 0; i < levels.Length; i++)
        {
            levels[i] = ReadIndex(reader);
        }

        return levels;
    }

    private static int ReadIndex(BinaryReader reader) =>
        reader.Read7BitEncodedInt() is >= 0 and <= ushort.MaxValue and var index ? index : throw new FormatException();

    /// <summary>Writes trees as one base64 string.</summary>
    internal sealed class Converter : JsonConverter<IReadOnlyList<Tree>>
    {
        public override IReadOnlyList<Tree> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Decode(reader.GetBytesFromBase64());

        public override void Write(Utf8JsonWriter writer, IReadOnlyList<Tree> value, JsonSerializerOptions options) =>
            writer.WriteBase64StringValue(WithStatistics(value));
    }
}
