namespace FedActors.Core.Safetensors;

/// <summary>
/// Takes a model's safetensors file piece by piece as it arrives, straight into the model: no second copy, no file. Only float32, which is
/// how models are stored.
/// </summary>
/// <param name="fileLength">Bytes of the whole file, as the sender says.</param>
/// <param name="expected">The model's tensors, which the file must have exactly; null takes what the file has.</param>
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

    public ModelVector Model => IsComplete ? _model! : throw new InvalidOperationException($"{Position} of {fileLength} bytes have come.");

    /// <summary>Takes the next bytes.</summary>
    /// <exception cref="MalformedInputException">They are not the expected model's file.</exception>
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

    /// <summary>Gives back what was taken, as it came, so that a file cut on the way can be kept.</summary>
    /// <returns>How many bytes were written, perhaps fewer than there are; 0 at <see cref="Position"/>.</returns>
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
                // Counted in values, because a tensor can have more bytes than a span.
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
        SafetensorsFault.MetadataIncompleteBuffer.Require(bytes.Length <= fileLength - Position, $"more than the stated {fileLength} bytes came.");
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

    /// <summary>The head first in full, because it says where everything goes.</summary>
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
        // The buffer grows with what has come, never by what was announced.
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
            : new ModelVector(shape, GC.AllocateUninitializedArray<float>(shape.Dimension));
    }

    private ReadOnlySpan<byte> AddValues(ReadOnlySpan<byte> bytes)
    {
        Invariant.Require(BitConverter.IsLittleEndian);
        TensorShape tensor = _places![_place].Tensor;

        // Counted in values, because a tensor can have more bytes than a span.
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
