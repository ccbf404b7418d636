using System.Collections.Immutable;

namespace FedActors.Core.Safetensors;

/// <summary>
/// The positions of a model's parameters in a safetensors file that is not held in memory. The layout is built from the file's
/// header and validated against the model. It can then read any range of the flat vector. Thread-safe.
/// </summary>
internal sealed class SafetensorsLayout : UpdateLayout
{
    public const string RingTensor = "masked";

    public const string SumTensor = "sum";

    // Values are converted on the stack, 16 KiB at a time for two-byte types and 64 KiB for eight-byte types.
    private const int ConversionValues = 1 << 13;

    private readonly ImmutableArray<Place> _places;

    private SafetensorsLayout(ImmutableArray<Place> places, long dataOffset, int dimension)
    {
        _places = places;
        (DataOffset, Dimension) = (dataOffset, dimension);
        long expected = dataOffset;
        bool isFlat = true;
        foreach (Place place in places)
        {
            isFlat &= place.Dtype.Bits() == 32 && place.Position == expected;
            expected = place.Position + ((long)place.Length * sizeof(float));
        }

        IsFlat = isFlat;
    }

    /// <summary>
    /// Reads a file's header, which must list exactly the model's tensors. Each must be F32 or use the run's value encoding.
    /// </summary>
    /// <param name="head">The first <see cref="UpdateLayout.HeadLength"/> bytes of the file.</param>
    /// <param name="values">The run's value encoding. For quantised encodings, only F32 is accepted here.</param>
    public static SafetensorsLayout Read(ReadOnlySpan<byte> head, long fileLength, ModelShape expected, ValueCode values)
    {
        SafetensorsHeader header = ReadHeader(head, fileLength);
        SafetensorsModelShape.Require(header, expected);
        SafetensorsEntry? other = header.Entries.FirstOrDefault(entry => entry.Dtype != SafetensorsDtype.F32 && entry.Dtype != values.Dtype());
        SafetensorsFault.TypeNotSupported.Require(
            other is null,
            $"tensor '{other!.Name}' is {other.Dtype.Text()}; this run accepts only "
            + $"{(values.Dtype() == SafetensorsDtype.F32 ? "" : $"{values.Dtype().Text()} or ")}F32.");
        return Of(header, expected);
    }

    /// <summary>Builds the layout of a file whose tensors are known to match the model.</summary>
    internal static SafetensorsLayout Of(SafetensorsHeader header, ModelShape expected)
    {
        Dictionary<string, SafetensorsEntry> entries = header.Entries.ToDictionary(entry => entry.Name, StringComparer.Ordinal);
        return new SafetensorsLayout(
            [.. expected.Tensors.Select(tensor => PlaceOf(tensor, entries[tensor.Name], header.DataOffset))], header.DataOffset, expected.Dimension);
    }

    /// <summary>
    /// Reads the header of a masked update: one tensor of four-byte ring elements, whose bits are then read as floats.
    /// </summary>
    public static SafetensorsLayout ReadRing(ReadOnlySpan<byte> head, long fileLength, int least, int most)
    {
        SafetensorsHeader header = ReadHeader(head, fileLength);
        if (header.Entries is not [{ Name: RingTensor, Dtype: SafetensorsDtype.U32 } only] || only.Shape is not [var elements] || elements < (ulong)least || elements > (ulong)most)
        {
            throw new SafetensorsException(SafetensorsFault.ShapeMismatch,
                $"a masked update must be a single U32 tensor '{RingTensor}' of {least} "
                + $"elements{(most > least ? " or more" : "")}; this file has "
                + (header.Entries is [{ } other] ? $"'{other.Name}' with the shape [{string.Join(", ", other.Shape)}], {other.Dtype.Text()}." : $"{header.Entries.Count} tensors."));
        }

        return new SafetensorsLayout([new Place(0, (int)elements, header.DataOffset + (long)only.Begin, SafetensorsDtype.U32)], header.DataOffset, (int)elements);
    }

    /// <summary>Reads the header of a region's sum: one int64 tensor, which is then read as a <see cref="RegionBody"/>.</summary>
    public static SafetensorsLayout ReadSum(ReadOnlySpan<byte> head, long fileLength, int dimension)
    {
        SafetensorsHeader header = ReadHeader(head, fileLength);
        long length = RegionBody.LengthFor(dimension);
        if (header.Entries is not [{ Name: SumTensor, Dtype: SafetensorsDtype.I64, Shape: [var elements] } only] || elements != (ulong)length / RegionBody.PerElement || length > Array.MaxLength)
        {
            throw new SafetensorsException(
                SafetensorsFault.ShapeMismatch, "a region must send either the model's tensors or a single I64 tensor "
                    + $"'{SumTensor}' of {length / RegionBody.PerElement} elements; this file has neither.");
        }

        return new SafetensorsLayout([new Place(0, (int)length, header.DataOffset + (long)only.Begin, SafetensorsDtype.U32)], header.DataOffset, (int)length);
    }

    public override IUpdateSource Open(FileReader file) => new Source(this, file);

    /// <summary>Reads a range of the flat vector.</summary>
    /// <param name="destination">The buffer, which is filled completely. The range must lie within the vector.</param>
    /// <param name="file">The file that the header came from.</param>
    public void Read(int offset, Span<float> destination, FileReader file)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(destination.Length, Dimension - offset);
        while (!destination.IsEmpty)
        {
            Place place = _places[IndexOf(offset)];
            int skipped = offset - place.Offset;
            Span<float> part = destination[..Math.Min(Math.Min(destination.Length, LargeVectors.PieceValues), place.Length - skipped)];
            if (place.Dtype.Bits() == 32)
            {
                file(place.Position + ((long)skipped * sizeof(float)), MemoryMarshal.AsBytes(part));
            }
            else
            {
                Convert(place.Position + ((long)skipped * place.Dtype.Bits() / 8), place.Dtype, part, file);
            }

            offset += part.Length;
            destination = destination[part.Length..];
        }
    }

    private static void Convert(long position, SafetensorsDtype dtype, Span<float> destination, FileReader file)
    {
        int size = dtype.Bits() / 8;
        Span<byte> bytes = stackalloc byte[Math.Min(destination.Length, ConversionValues) * size];
        while (!destination.IsEmpty)
        {
            Span<float> piece = destination[..Math.Min(destination.Length, ConversionValues)];
            Span<byte> source = bytes[..(piece.Length * size)];
            file(position, source);
            SafetensorsFloats.Read(source, dtype, piece);
            position += source.Length;
            destination = destination[piece.Length..];
        }
    }

    /// <summary>Returns the index of the tensor that contains the given offset. Tensors are never empty.</summary>
    private int IndexOf(int offset)
    {
        int low = 0, high = _places.Length - 1;
        while (low < high)
        {
            int middle = (low + high + 1) / 2;
            (low, high) = _places[middle].Offset <= offset ? (middle, high) : (low, middle - 1);
        }

        return low;
    }

    private static Place PlaceOf(TensorShape tensor, SafetensorsEntry entry, long dataOffset) =>
        new(tensor.Offset, tensor.Length, dataOffset + (long)entry.Begin, entry.Dtype);

    private readonly record struct Place(int Offset, int Length, long Position, SafetensorsDtype Dtype);

    /// <summary>Presents an update's tensors as one flat vector.</summary>
    private sealed class Source(SafetensorsLayout layout, FileReader file) : IUpdateSource
    {
        public int Length => layout.Dimension;

        public void Read(int offset, Span<float> destination) => layout.Read(offset, destination, file);
    }
}
