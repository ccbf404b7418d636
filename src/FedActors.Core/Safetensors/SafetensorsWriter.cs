using System.Buffers.Binary;

namespace FedActors.Core.Safetensors;

/// <summary>
/// Writes models as safetensors files, byte for byte as the reference library would. The same model and metadata always give
/// the same file.
/// </summary>
/// <remarks>
/// Metadata keys are sorted, because the library leaves their order unspecified. Tensors are written directly, without a second
/// copy.
/// </remarks>
internal static class SafetensorsWriter
{
    // Caches layouts by shape instance, because the same few shapes are written repeatedly.
    private static readonly ConditionalWeakTable<ModelShape, Layout> Plain = [];

    /// <summary>Writes a model to a stream.</summary>
    /// <param name="model">float32[d], written as F32 tensors under their names.</param>
    public static void Write(Stream destination, ModelVector model, IReadOnlyDictionary<string, string>? metadata = null) =>
        Write(destination.Write, model, metadata);

    /// <summary>Returns the model's safetensors file as a byte array.</summary>
    /// <param name="model">float32[d] of fewer than about 500 million elements, because an array has at most 2^31 bytes.</param>
    public static byte[] ToArray(ModelVector model, IReadOnlyDictionary<string, string>? metadata = null)
    {
        var stream = new MemoryStream(checked((int)LengthOf(model, metadata)));
        Write(stream, model, metadata);
        return stream.GetBuffer();
    }

    /// <summary>Returns the length in bytes that the model's file would have, without writing the file.</summary>
    public static long LengthOf(ModelVector model, IReadOnlyDictionary<string, string>? metadata = null) =>
        LayoutOf(model.Shape, metadata).Head.Length + ((long)model.Dimension * sizeof(float));

    internal static void Write(LargeVectors.Sink sink, ModelVector model, IReadOnlyDictionary<string, string>? metadata)
    {
        Invariant.Require(BitConverter.IsLittleEndian);
        Layout layout = LayoutOf(model.Shape, metadata);
        sink(layout.Head);
        foreach (TensorShape tensor in layout.Tensors)
        {
            LargeVectors.Write(model[tensor], sink);
        }
    }

    /// <summary>
    /// Reads a model without parsing the file's header. Returns null unless this writer produced the file for the given shape
    /// and without metadata.
    /// </summary>
    internal static ModelVector? ReadBack(ReadOnlySpan<byte> file, ModelShape shape)
    {
        Layout layout = LayoutOf(shape, metadata: null);
        if (file.Length != layout.Head.Length + ((long)shape.Dimension * sizeof(float)) || !file.StartsWith(layout.Head))
        {
            return null;
        }

        var model = new ModelVector(shape, GC.AllocateUninitializedArray<float>(shape.Dimension));
        file = file[layout.Head.Length..];
        foreach (TensorShape tensor in layout.Tensors)
        {
            Span<byte> values = MemoryMarshal.AsBytes(model[tensor]);
            file[..values.Length].CopyTo(values);
            file = file[values.Length..];
        }

        return model;
    }

    internal static Layout LayoutOf(ModelShape shape, IReadOnlyDictionary<string, string>? metadata) =>
        metadata is null ? Plain.GetValue(shape, static shape => new Layout(shape, null)) : new Layout(shape, metadata);

    /// <summary>Returns the length prefix and the header, padded with spaces to a multiple of 8 bytes.</summary>
    internal static byte[] Head(
        IReadOnlyList<SafetensorsTensor> tensors, IReadOnlyDictionary<string, string>? metadata, bool keepsOrder = false)
    {
        List<byte> text = SafetensorsHeaderText.Of(tensors, metadata, keepsOrder);
        while (text.Count % sizeof(ulong) != 0)
        {
            text.Add((byte)' ');
        }

        if (text.Count > SafetensorsHeader.LengthMax)
        {
            throw new ArgumentException(
                $"The header would be {text.Count} bytes long; the format allows {SafetensorsHeader.LengthMax}. Use fewer or "
                + "shorter names.",
                nameof(tensors));
        }

        var head = new byte[SafetensorsHeader.PrefixLength + text.Count];
        BinaryPrimitives.WriteUInt64LittleEndian(head, (ulong)text.Count);
        text.CopyTo(head, SafetensorsHeader.PrefixLength);
        return head;
    }

    internal static SafetensorsTensor Describe(TensorShape tensor, SafetensorsDtype dtype) =>
        new(tensor.Name, dtype, [.. tensor.Dimensions.Select(size => (ulong)size)], (ulong)tensor.Length * (ulong)dtype.Bits() / 8);

    /// <summary>The file header and tensor order shared by all models of a given shape.</summary>
    internal sealed class Layout
    {
        public Layout(ModelShape shape, IReadOnlyDictionary<string, string>? metadata)
        {
            SafetensorsTensor[] tensors = [.. shape.Tensors.Select(tensor => Describe(tensor, SafetensorsDtype.F32))];
            Dictionary<string, TensorShape> places = shape.Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
            Head = SafetensorsWriter.Head(tensors, metadata);
            Tensors = [.. SafetensorsHeaderText.InWriterOrder(tensors).Select(tensor => places[tensor.Name])];
        }

        /// <summary>The bytes that precede the first value: the length prefix and the header.</summary>
        public byte[] Head { get; }

        public TensorShape[] Tensors { get; }
    }
}

/// <summary>Replaces the metadata of a safetensors file. The tensors, and therefore the model's digest, are unchanged.</summary>
internal static class SafetensorsNotes
{
    private const int PieceBytes = 1 << 20;

    /// <summary>Copies a file's tensors with new metadata, in chunks, so that the model need not fit into memory.</summary>
    /// <param name="file">A seekable stream, which is read from its start.</param>
    /// <exception cref="MalformedInputException">The stream is not a safetensors file.</exception>
    public static void Rewrite(Stream file, Stream destination, IReadOnlyDictionary<string, string> notes, string sourceName)
    {
        SafetensorsHeader header = SafetensorsReader.ReadHeader(file, sourceName);
        Dictionary<string, SafetensorsEntry> places = header.Entries.ToDictionary(entry => entry.Name, StringComparer.Ordinal);
        SafetensorsTensor[] tensors = [.. header.Entries.Select(entry => new SafetensorsTensor(entry.Name, entry.Dtype, entry.Shape, entry.End - entry.Begin))];
        destination.Write(SafetensorsWriter.Head(tensors, notes));
        var piece = new byte[PieceBytes];
        foreach (SafetensorsTensor tensor in SafetensorsHeaderText.InWriterOrder(tensors))
        {
            file.Position = header.DataOffset + (long)places[tensor.Name].Begin;
            for (long rest = (long)tensor.ByteLength; rest > 0;)
            {
                Span<byte> next = piece.AsSpan(0, (int)Math.Min(rest, piece.Length));
                file.ReadExactly(next);
                destination.Write(next);
                rest -= next.Length;
            }
        }
    }
}
