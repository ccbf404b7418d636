namespace FedActors.Core.Safetensors;

/// <summary>
/// A tensor that is loaded lazily: its values are read only while it is being written out. Floating-point values are converted
/// to float32.
/// </summary>
/// <param name="Write">Writes the tensor's bytes to a sink in chunks.</param>
internal sealed record StoredTensor(SafetensorsTensor Form, Action<LargeVectors.Sink> Write)
{
    public string Name => Form.Name;

    public bool IsFloat => Form.Dtype == SafetensorsDtype.F32;

    public int[] Dimensions => [.. Form.Shape.Select(size => (int)Math.Min(size, int.MaxValue))];

    /// <summary>The tensor as its file has it; null unless it is converted to float32.</summary>
    public StoredTensor? Unconverted { get; init; }

    /// <summary>The tensor with its own element type.</summary>
    public StoredTensor Exact => Unconverted?.Named(Name) ?? this;

    public StoredTensor Named(string name) => this with { Form = Form with { Name = name } };

    public void CopyTo(Memory<float> values) => Write(bytes =>
    {
        ReadOnlySpan<float> piece = MemoryMarshal.Cast<byte, float>(bytes);
        piece.CopyTo(values.Span);
        values = values[piece.Length..];
    });
}

/// <summary>A safetensors file assembled from the tensors of vectors and other files, without copying them in memory.</summary>
internal sealed record TensorFile(IReadOnlyList<StoredTensor> Tensors, IReadOnlyDictionary<string, string>? Notes = null)
{
    public long Length => SafetensorsWriter.Head([.. Tensors.Select(tensor => tensor.Form)], Notes).Length
        + Tensors.Sum(tensor => (long)tensor.Form.ByteLength);

    public static TensorFile Of(ModelVector model) => new([.. model.Shape.Tensors.Select(tensor => new StoredTensor(
        SafetensorsWriter.Describe(tensor, SafetensorsDtype.F32), sink => LargeVectors.Write(model[tensor], sink)))]);

    /// <summary>Reads a file's header. The file is reopened for each chunk of data.</summary>
    /// <exception cref="MalformedInputException">The file is not a safetensors file.</exception>
    public static TensorFile Open(string path)
    {
        using FileStream file = DurableFile.OpenRead(path);
        return Of(SafetensorsReader.ReadHeader(file, path), (position, bytes) =>
        {
            using FileStream again = DurableFile.OpenRead(path);
            again.Position = position;
            again.ReadExactly(bytes);
        });
    }

    /// <summary>Returns the non-empty tensors of a file, ordered by byte offset.</summary>
    public static TensorFile Of(SafetensorsHeader header, UpdateLayout.FileReader read) => new(
        [.. header.Entries.Where(entry => entry.End > entry.Begin).Select(entry => Stored(entry, header.DataOffset, read))],
        header.Metadata);

    /// <summary>Reads the tensors of a file in memory.</summary>
    /// <exception cref="MalformedInputException">The bytes are not a safetensors file.</exception>
    public static TensorFile Read(byte[] file, string source) => Of(
        SafetensorsReader.ReadHeader(new MemoryStream(file, writable: false), source),
        (position, bytes) => file.AsSpan((int)position, bytes.Length).CopyTo(bytes));

    public void Write(LargeVectors.Sink sink)
    {
        Dictionary<string, StoredTensor> named = Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
        SafetensorsTensor[] forms = [.. Tensors.Select(tensor => tensor.Form)];
        sink(SafetensorsWriter.Head(forms, Notes));
        foreach (SafetensorsTensor form in SafetensorsHeaderText.InWriterOrder(forms))
        {
            named[form.Name].Write(sink);
        }
    }

    public byte[] ToBytes()
    {
        using var content = new MemoryStream();
        Write(content.Write);
        return content.ToArray();
    }

    /// <summary>Writes the file atomically.</summary>
    public void Save(string path) => ResultFiles.Write(path, stream => Write(stream.Write));

    /// <summary>
    /// Returns the file's SHA-256 digest. If the file has no metadata, this equals the <see cref="ModelFile.Digest"/> of a
    /// model with these tensors.
    /// </summary>
    public Sha256Digest Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Write(hash.AppendData);
        return new Sha256Digest(hash.GetHashAndReset());
    }

    private static StoredTensor Stored(SafetensorsEntry entry, long dataOffset, UpdateLayout.FileReader read)
    {
        StoredTensor exact = Stored(entry, dataOffset, read, converts: false);
        bool converts = SafetensorsModelShape.IsParameter(entry.Dtype) && entry.Dtype != SafetensorsDtype.F32;
        return converts ? Stored(entry, dataOffset, read, converts: true) with { Unconverted = exact } : exact;
    }

    private static StoredTensor Stored(SafetensorsEntry entry, long dataOffset, UpdateLayout.FileReader read, bool converts)
    {
        long length = (long)(entry.End - entry.Begin), size = entry.Dtype.Bits() / 8;
        var form = new SafetensorsTensor(entry.Name, entry.Dtype, entry.Shape, (ulong)length);
        form = converts ? form with { Dtype = SafetensorsDtype.F32, ByteLength = (ulong)(length / size * sizeof(float)) } : form;
        return new StoredTensor(form, sink =>
        {
            const int PieceBytes = 1 << 20;
            byte[] bytes = ArrayPool<byte>.Shared.Rent(PieceBytes);
            float[] values = ArrayPool<float>.Shared.Rent(PieceBytes / sizeof(ushort));
            for (long done = 0; done < length; done += PieceBytes)
            {
                Span<byte> piece = bytes.AsSpan(0, (int)Math.Min(PieceBytes, length - done));
                read(dataOffset + (long)entry.Begin + done, piece);
                if (converts)
                {
                    Span<float> widened = values.AsSpan(0, piece.Length / (int)size);
                    SafetensorsFloats.Read(piece, entry.Dtype, widened);
                    piece = MemoryMarshal.AsBytes(widened);
                }

                sink(piece);
            }

            ArrayPool<byte>.Shared.Return(bytes);
            ArrayPool<float>.Shared.Return(values);
        });
    }
}
