namespace FedActors.Core.Safetensors;

/// <summary>A model that stays in its file and is read in pieces. It does not own the stream. For one thread at a time.</summary>
internal sealed class SafetensorsFile : IUpdateSource
{
    private readonly Stream _file;
    private readonly string _sourceName;
    private readonly SafetensorsLayout _layout;

    /// <param name="file">Seekable. Only its header is read here.</param>
    /// <exception cref="MalformedInputException">It is not a model's file.</exception>
    public SafetensorsFile(Stream file, string sourceName)
    {
        (_file, _sourceName) = (file, sourceName);
        SafetensorsHeader header = SafetensorsReader.ReadHeader(file, sourceName);
        Shape = SafetensorsReader.In(sourceName, () => SafetensorsModelShape.Of(header));
        _layout = SafetensorsLayout.Of(header, Shape);
    }

    /// <summary>The tensors in the order of their bytes.</summary>
    public ModelShape Shape { get; }

    public int Length => Shape.Dimension;

    public void Read(int offset, Span<float> destination)
    {
        try
        {
            SafetensorsReader.Fill(destination, offset, _layout, _file);
        }
        catch (SafetensorsException flaw)
        {
            throw flaw.In(_sourceName);
        }
    }

    /// <summary>Writes the model as it is stored: float32, in the writer's order, without notes.</summary>
    public void WriteTo(LargeVectors.Sink sink)
    {
        SafetensorsWriter.Layout stored = SafetensorsWriter.LayoutOf(Shape, metadata: null);
        sink(stored.Head);
        var buffer = new float[Math.Min(Length, LargeVectors.PieceValues)];
        foreach (TensorShape tensor in stored.Tensors)
        {
            for (int done = 0; done < tensor.Length; done += buffer.Length)
            {
                Span<float> piece = buffer.AsSpan(0, Math.Min(buffer.Length, tensor.Length - done));
                Read(tensor.Offset + done, piece);
                sink(MemoryMarshal.AsBytes(piece));
            }
        }
    }

    /// <summary>The model's <see cref="ModelFile.Digest"/>.</summary>
    public Sha256Digest Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        WriteTo(hash.AppendData);
        return new Sha256Digest(hash.GetHashAndReset());
    }
}
