namespace FedActors.Core.Safetensors;

/// <summary>A model that is read from its file in chunks. It does not own the stream. Not thread-safe.</summary>
internal sealed class SafetensorsFile : IUpdateSource
{
    private readonly Stream _file;
    private readonly string _sourceName;
    private readonly SafetensorsLayout _layout;

    /// <param name="file">A seekable stream. The constructor reads only the header.</param>
    /// <exception cref="MalformedInputException">The stream is not a model file.</exception>
    public SafetensorsFile(Stream file, string sourceName)
    {
        (_file, _sourceName) = (file, sourceName);
        SafetensorsHeader header = SafetensorsReader.ReadHeader(file, sourceName);
        Shape = SafetensorsReader.In(sourceName, () => SafetensorsModelShape.Of(header));
        _layout = SafetensorsLayout.Of(header, Shape);
    }

    /// <summary>The file's tensors, ordered by byte offset.</summary>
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

    /// <summary>Writes the model in its canonical stored form: float32, in the writer's tensor order, without metadata.</summary>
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

    /// <summary>Returns the model's <see cref="ModelFile.Digest"/>.</summary>
    public Sha256Digest Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        WriteTo(hash.AppendData);
        return new Sha256Digest(hash.GetHashAndReset());
    }
}
