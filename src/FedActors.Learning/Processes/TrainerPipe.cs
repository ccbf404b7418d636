using System.Buffers.Binary;

namespace FedActors.Learning.Processes;

/// <summary>
/// Frames over two streams, at either end: 16 bytes (kind u32, length of the text u32, bytes of the numbers u64), a JSON object, raw float32 values. All little-endian.
/// </summary>
/// <param name="input">What the other side says.</param>
/// <param name="output">Where it is answered.</param>
public sealed class TrainerPipe(Stream input, Stream output)
{
    private const int HeadBytes = 16, TextMax = 1 << 24;

    // Marks the length of numbers that lie in shared memory.
    private const ulong IsShared = 1UL << 63;

    private readonly Lock _writing = new();
    private SharedVectors? _shared;
    private bool _sharesToo;
    private int _sharedAt = -1;

    /// <summary>From now on vectors may lie in shared memory, as far as they have room there.</summary>
    /// <param name="memory">It; the other side has it, too.</param>
    /// <param name="begins">Whether this side uses it from now on; the other one does after that.</param>
    internal void Share(SharedVectors? memory, bool begins) => (_shared, _sharesToo) = (memory, begins && memory is not null);

    /// <summary>Where a vector can be made that is written next, so that it need not be copied; empty where there is no room.</summary>
    internal Span<float> Room(int floats) => _sharesToo && floats <= _shared!.Values.Length ? _shared.Values[..floats] : default;

    /// <summary>Writes a frame with up to three vectors, one after the other.</summary>
    /// <exception cref="IOException">Nobody reads any more.</exception>
    public void Write(FrameKind kind, byte[] text, ReadOnlySpan<float> first = default, ReadOnlySpan<float> second = default, ReadOnlySpan<float> third = default)
    {
        lock (_writing)
        {
            Span<byte> head = stackalloc byte[HeadBytes];
            BinaryPrimitives.WriteUInt32LittleEndian(head, (uint)kind);
            BinaryPrimitives.WriteUInt32LittleEndian(head[4..], (uint)text.Length);
            long floats = (long)first.Length + second.Length + third.Length;
            bool isShared = _sharesToo && floats > 0 && floats <= _shared!.Values.Length;
            BinaryPrimitives.WriteUInt64LittleEndian(head[8..], (sizeof(float) * (ulong)floats) | (isShared ? IsShared : 0));
            if (isShared)
            {
                first.CopyTo(_shared!.Values);
                second.CopyTo(_shared.Values[first.Length..]);
                third.CopyTo(_shared.Values[(first.Length + second.Length)..]);
                first = second = third = default;
            }

            output.Write(head);
            output.Write(text);
            LargeVectors.Write(first, output.Write);
            LargeVectors.Write(second, output.Write);
            LargeVectors.Write(third, output.Write);
            output.Flush();
        }
    }

    /// <summary>Writes a short frame unless another is being written, which may never end.</summary>
    /// <returns>Whether it was written.</returns>
    public bool TryWrite(FrameKind kind, byte[] text)
    {
        if (!_writing.TryEnter())
        {
            return false;
        }

        try
        {
            Write(kind, text);
            return true;
        }
        catch (IOException)
        {
            // Whoever waits for an answer finds that out, too.
            return false;
        }
        finally
        {
            _writing.Exit();
        }
    }

    /// <summary>Reads the next frame but for its numbers; null at the end of the stream.</summary>
    /// <exception cref="IOException">The stream ends within a frame, or has something else in it.</exception>
    public TrainerFrame? Read()
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        int got = input.ReadAtLeast(head, HeadBytes, throwOnEndOfStream: false);
        if (got == 0)
        {
            return null;
        }

        uint kind = BinaryPrimitives.ReadUInt32LittleEndian(head), length = BinaryPrimitives.ReadUInt32LittleEndian(head[4..]);
        ulong bytes = BinaryPrimitives.ReadUInt64LittleEndian(head[8..]);
        bool isShared = (bytes & IsShared) != 0;
        bytes &= ~IsShared;
        if (got < HeadBytes || (isShared && bytes / sizeof(float) > (ulong)(_shared?.Values.Length ?? 0)) || !Enum.IsDefined((FrameKind)kind) || length > TextMax || bytes % sizeof(float) != 0)
        {
            throw new IOException("what came is no frame of this protocol (docs/TRAINERS.md)");
        }

        if (bytes / sizeof(float) > ModelShape.DimensionMax)
        {
            throw new IOException(
                $"it sent {bytes / sizeof(float)} values, and the limit is {ModelShape.DimensionMax}. Train fewer tensors, such as LoRA adapters");
        }

        _sharesToo |= isShared;
        _sharedAt = isShared ? 0 : -1;
        var text = new byte[length];
        input.ReadExactly(text);
        return new TrainerFrame((FrameKind)kind, text, (int)(bytes / sizeof(float)));
    }

    /// <summary>Reads the numbers of the last frame, or some of them.</summary>
    /// <exception cref="IOException">The stream ends first.</exception>
    public void ReadFloats(Span<float> into)
    {
        if (_sharedAt < 0)
        {
            LargeVectors.Read(input, into);
            return;
        }

        _shared!.Values.Slice(_sharedAt, into.Length).CopyTo(into);
        _sharedAt += into.Length;
    }

    /// <summary>Discards numbers of the last frame.</summary>
    internal void SkipFloats(int count)
    {
        var piece = new float[Math.Min(count, LargeVectors.PieceValues)];
        for (; count > 0; count -= piece.Length)
        {
            ReadFloats(piece.AsSpan(0, Math.Min(count, piece.Length)));
        }
    }
}

/// <summary>A frame of which the text has been read; its numbers come next in the stream.</summary>
/// <param name="Kind">What it says.</param>
/// <param name="Text">One JSON object in UTF-8.</param>
/// <param name="Floats">How many float32 values follow.</param>
public readonly record struct TrainerFrame(FrameKind Kind, byte[] Text, int Floats);

/// <summary>What a frame between FedActors and a trainer process says; docs/TRAINERS.md has the protocol.</summary>
public enum FrameKind : uint
{
    /// <summary>To the trainer, first: the run's seed and what examples are like.</summary>
    Start = 1,

    /// <summary>From the trainer: its parameters' names and shapes, and the first model.</summary>
    Ready = 2,

    /// <summary>To the trainer: examples, which it keeps.</summary>
    Examples = 3,

    /// <summary>From the trainer: it has them.</summary>
    Taken = 4,

    /// <summary>To the trainer: how to train, and the model to start from.</summary>
    Train = 5,

    /// <summary>From the trainer, while it works: how many steps it has taken.</summary>
    Progress = 6,

    /// <summary>From the trainer: how training went, and the trained model.</summary>
    Trained = 7,

    /// <summary>To the trainer: which examples to measure a model on, and the model.</summary>
    Evaluate = 8,

    /// <summary>From the trainer: how good the model is.</summary>
    Evaluated = 9,

    /// <summary>To the trainer, while it trains: end it, and keep or drop what is done. Without work in hand it means nothing.</summary>
    Stop = 10,

    /// <summary>From the trainer, in the place of an answer: why there is none. It is ready for the next task.</summary>
    Failed = 11,

    /// <summary>To the trainer, before any task: which tensors are trained, and the whole first model. From then on vectors have only these. <see cref="Taken"/> answers it.</summary>
    Part = 12,

    /// <summary>A site's state, as opaque bytes: to the trainer before <see cref="Train"/>, from it before <see cref="Trained"/>.</summary>
    State = 20,

    /// <summary>To a trainer that forks: make a process for one site. From it: that process's id.</summary>
    Fork = 21,
}
