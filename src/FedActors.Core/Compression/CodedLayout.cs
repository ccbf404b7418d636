namespace FedActors.Core.Compression;

/// <summary>
/// The positions of a compressed update's tensors in its file. The update is decoded on demand, one range at a time, and is
/// never unpacked as a whole.
/// </summary>
internal sealed class CodedLayout : UpdateLayout
{
    private const int ReadValues = 1 << 10;

    private readonly CodePlan _plan;
    private readonly Dictionary<string, long> _places;

    private CodedLayout(CodePlan plan, SafetensorsHeader header)
    {
        _plan = plan;
        _places = header.Entries.ToDictionary(entry => entry.Name, entry => header.DataOffset + (long)entry.Begin, StringComparer.Ordinal);
        (DataOffset, Dimension) = (header.DataOffset, plan.Parts.Length);
    }

    /// <summary>Reads a file's header, which must list exactly the plan's tensors.</summary>
    /// <param name="head">The first <see cref="UpdateLayout.HeadLength"/> bytes of the file.</param>
    public static CodedLayout Read(ReadOnlySpan<byte> head, long fileLength, CodePlan plan)
    {
        SafetensorsHeader header = ReadHeader(head, fileLength);
        foreach (SafetensorsTensor tensor in plan.Tensors)
        {
            SafetensorsEntry? entry = header.Entries.FirstOrDefault(entry => entry.Name == tensor.Name);
            SafetensorsFault.ShapeMismatch.Require(
                entry is not null && entry.Dtype == tensor.Dtype && entry.Shape.SequenceEqual(tensor.Shape),
                $"a compressed update of this run must contain the tensor {Show(tensor.Name, tensor.Dtype, tensor.Shape)}; "
                + $"{(entry is null ? "this file has no tensor with that name" : $"in this file it is {Show(entry.Name, entry.Dtype, entry.Shape)}")}.");
        }

        SafetensorsFault.ShapeMismatch.Require(
            header.Entries.Count == plan.Tensors.Count, $"the file has {header.Entries.Count} tensors; a compressed update of this run has {plan.Tensors.Count}.");
        return new CodedLayout(plan, header);
    }

    public override IUpdateSource Open(FileReader file)
    {
        int[]? starts = _plan.IsSparse ? StartsIn(file) : null;
        RequireScales(file);
        ulong seed = 0;
        if (_plan.Compression.Rotation)
        {
            file(PlaceOf(CodePlan.SeedTensor), MemoryMarshal.AsBytes(new Span<ulong>(ref seed)));
        }

        return new CodedSource(_plan, this, file, seed, starts);
    }

    internal long PlaceOf(string tensor) => _places[tensor];

    /// <summary>
    /// Returns, for each chunk, the number of indices that precede it. Also checks that the indices are ascending and in range.
    /// </summary>
    private int[] StartsIn(FileReader file)
    {
        int values = _plan.Parts.Values;
        var starts = new int[((values - 1) / CodedSource.PieceValues) + 2];
        Span<int> buffer = stackalloc int[ReadValues];
        int last = -1, piece = 0;
        for (int from = 0; from < _plan.Kept; from += ReadValues)
        {
            Span<int> indices = buffer[..Math.Min(ReadValues, _plan.Kept - from)];
            file(PlaceOf(CodePlan.IndicesTensor) + ((long)from * sizeof(int)), MemoryMarshal.AsBytes(indices));
            for (int i = 0; i < indices.Length; i++)
            {
                if (indices[i] <= last || indices[i] >= values)
                {
                    throw new SafetensorsException(SafetensorsFault.ShapeMismatch, $"index {from + i} is {indices[i]} after "
                        + $"{last}; indices must be ascending and below {values}.");
                }

                last = indices[i];
                for (; piece <= last / CodedSource.PieceValues; piece++)
                {
                    starts[piece] = from + i;
                }
            }
        }

        starts.AsSpan(piece).Fill(_plan.Kept);
        return starts;
    }

    private void RequireScales(FileReader file)
    {
        Span<float> buffer = stackalloc float[ReadValues];
        for (int from = 0; from < _plan.BlockCount; from += ReadValues)
        {
            Span<float> scales = buffer[..Math.Min(ReadValues, _plan.BlockCount - from)];
            file(PlaceOf(CodePlan.ScalesTensor) + ((long)from * sizeof(float)), MemoryMarshal.AsBytes(scales));
            int bad = scales.IndexOfAnyExceptInRange(float.MinValue, float.MaxValue);
            SafetensorsFault.ShapeMismatch.Require(bad < 0, $"the scale of block {from + bad} is {scales[bad]}; it must be finite.");
        }
    }

    private static string Show(string name, SafetensorsDtype dtype, IReadOnlyList<ulong> shape) => $"'{name}' {dtype.Text()} [{string.Join(", ", shape)}]";
}
