namespace FedActors.Core.Safetensors;

/// <summary>
/// Parses a streamed safetensors file directly into a model, without a second copy or a temporary file. Only float32, the type
/// in which models are stored, is accepted.
/// </summary>
/// <param name="fileLength">The file's total length in bytes, as stated by the sender.</param>
/// <param name="expected">The exact set of tensors that the file must contain; null accepts any tensors.</param>
/// <param name="mappedIn">A directory in which the model is kept as a <see cref="MappedVector"/>; null keeps it in memory.</param>
internal sealed class SafetensorsIntake(long fileLength, ModelShape? expected, string sourceName, string? mappedIn = null)
{
    private readonly ArrayBufferWriter<byte> _head = new();
    private int _headLength;
    private List<(TensorShape Tensor, SafetensorsEntry Entry)>? _places;
    private ModelVector? _model;
    private int _place;
    private long _filled;

    public long Position { get; private set; }

    public bool IsComplete => Position == fileLength && _model is not null;

    public ModelVector Model => IsComplete ? _model! : throw new InvalidOperationException(
        $"Only {Position} of {fileLength} bytes have arrived.");

    /// <summary>Consumes the next bytes.</summary>
    /// <exception cref="MalformedInputException">The bytes are not a valid file for the expected model.</exception>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        try
        {
            Take(bytes);
        }
        catch (SafetensorsException flaw)
        {
            throw flaw.In(sourceName);
        }
    }

    /// <summary>Copies previously received bytes to the destination, so that an interrupted download can be saved.</summary>
    /// <returns>
    /// The number of bytes written, which may be fewer than are available; 0 once the offset reaches <see cref="Position"/>.
    /// </returns>
    public int CopyTo(long from, Span<byte> destination)
    {
        destination = destination[..(int)Math.Min(destination.Length, Position - from)];
        if (from < _head.WrittenCount)
        {
            return Copy(_head.WrittenSpan[(int)from..], destination);
        }

        long begin = _head.WrittenCount;
        foreach ((TensorShape tensor, _) in _places ?? [])
        {
            long within = from - begin, length = (long)tensor.Length * sizeof(float);
            if (within < length)
            {
                // Index by element instead of by byte, because a tensor can exceed the maximum length of a byte span.
                Span<float> rest = _model![tensor][(int)(within / sizeof(float))..];
                rest = rest[..(int)Math.Min(rest.Length, ((long)destination.Length / sizeof(float)) + 2)];
                return Copy(MemoryMarshal.AsBytes(rest)[(int)(within % sizeof(float))..], destination);
            }

            begin += length;
        }

        return 0;
    }

    private static int Copy(ReadOnlySpan<byte> source, Span<byte> destination)
    {
        int count = Math.Min(source.Length, destination.Length);
        source[..count].CopyTo(destination);
        return count;
    }

    private void Take(ReadOnlySpan<byte> bytes)
    {
        SafetensorsFault.MetadataIncompleteBuffer.Require(bytes.Length <= fileLength - Position,
            $"more than the stated {fileLength} bytes arrived.");
        Position += bytes.Length;
        if (_model is null)
        {
            bytes = AddHead(bytes);
        }

        while (!bytes.IsEmpty && _model is not null)
        {
            bytes = AddValues(bytes);
        }

        SafetensorsFault.HeaderTooSmall.Require(Position < fileLength || _model is not null, $"the file has only {fileLength} bytes.");
    }

    /// <summary>Buffers the header until it is complete, because the header determines where the values go.</summary>
    private ReadOnlySpan<byte> AddHead(ReadOnlySpan<byte> bytes)
    {
        bytes = TakeHead(bytes, SafetensorsHeader.PrefixLength);
        if (_head.WrittenCount < SafetensorsHeader.PrefixLength)
        {
            return [];
        }

        if (_headLength == 0)
        {
            _headLength = SafetensorsHeader.PrefixLength + SafetensorsHeader.ReadLength(_head.WrittenSpan, fileLength);
        }

        bytes = TakeHead(bytes, _headLength);
        if (_head.WrittenCount == _headLength)
        {
            ReadHead();
        }

        return bytes;
    }

    private ReadOnlySpan<byte> TakeHead(ReadOnlySpan<byte> bytes, int upTo)
    {
        // The buffer grows with the number of bytes actually received, never with the stated length, which is untrusted.
        int count = Math.Clamp(upTo - _head.WrittenCount, 0, bytes.Length);
        _head.Write(bytes[..count]);
        return bytes[count..];
    }

    private void ReadHead()
    {
        var header = SafetensorsHeader.Read(_head.WrittenSpan[SafetensorsHeader.PrefixLength..], fileLength - _headLength);
        ModelShape shape = expected ?? SafetensorsModelShape.Of(header);
        SafetensorsModelShape.Require(header, shape);
        Dictionary<string, TensorShape> tensors = shape.Tensors.ToDictionary(tensor => tensor.Name, StringComparer.Ordinal);
        _places = [.. header.Entries.Select(entry => (tensors[entry.Name], entry))];
        foreach (SafetensorsEntry entry in header.Entries)
        {
            SafetensorsFault.TypeNotSupported.Require(entry.Dtype == SafetensorsDtype.F32, $"tensor '{entry.Name}' is {entry.Dtype.Text()}; models are stored as F32.");
        }

        _model = mappedIn is not null && MappedVector.Create(mappedIn, shape.Dimension) is { } mapped
            ? new ModelVector(shape, mapped)
            : new ModelVector(shape, LargeVectors.AllocateUninitialized(shape.Dimension));
    }

    private ReadOnlySpan<byte> AddValues(ReadOnlySpan<byte> bytes)
    {
        Invariant.Require(BitConverter.IsLittleEndian);
        TensorShape tensor = _places![_place].Tensor;

        // Index by element instead of by byte, because a tensor can exceed the maximum length of a byte span.
        Span<float> rest = _model![tensor][(int)(_filled / sizeof(float))..];
        int within = (int)(_filled % sizeof(float));
        Span<byte> target = MemoryMarshal.AsBytes(rest[..(int)Math.Min(rest.Length, ((long)bytes.Length / sizeof(float)) + 2)])[within..];
        int count = Math.Min(target.Length, bytes.Length);
        bytes[..count].CopyTo(target);
        MappedVector.Evict(rest[..(count / sizeof(float))]);
        _filled += count;
        if (_filled == (long)tensor.Length * sizeof(float))
        {
            (_place, _filled) = (_place + 1, 0);
        }

        return bytes[count..];
    }
}
