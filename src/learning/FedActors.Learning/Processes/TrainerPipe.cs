using System.Buffers.Binary;

namespace FedActors.Learning.Processes;

/// <summary>
/// Sends and receives frames over two streams. A frame is a 16-byte header (kind u32, text length u32, value bytes u64), a JSON
/// object, and raw float32 values, all little-endian.
/// </summary>
/// <param name="input">The stream of incoming frames.</param>
/// <param name="output">The stream of outgoing frames.</param>
public sealed class TrainerPipe(Stream input, Stream output)
{
    private const int HeadBytes = 16, TextMax = 1 << 24;

    // A flag in the frame header's length field, set if the values are in shared memory.
    private const ulong IsShared = 1UL << 63;

    private readonly Lock _writing = new();
    private SharedVectors? _shared;
    private bool _sharesToo;
    private int _sharedAt = -1;

    /// <summary>Allows later vectors to be passed in shared memory, if they fit.</summary>
    /// <param name="memory">The shared memory, which the other process has also mapped.</param>
    /// <param name="begins">
    /// Whether this process starts using the shared memory immediately. If false, it starts after receiving the first frame
    /// that uses the shared memory.
    /// </param>
    internal void Share(SharedVectors? memory, bool begins) => (_shared, _sharesToo) = (memory, begins && memory is not null);

    /// <summary>
    /// Returns a span of shared memory in which the next outgoing vector can be built without copying, or an empty span if the
    /// vector does not fit.
    /// </summary>
    internal Span<float> Room(int floats) => _sharesToo && floats <= _shared!.Values.Length ? _shared.Values[..floats] : default;

    /// <summary>Writes a frame with up to three vectors, one after the other.</summary>
    /// <exception cref="IOException">The other side has closed the stream.</exception>
    public void Write(FrameKind kind, byte[] text, ReadOnlySpan<float> first = default, ReadOnlySpan<float> second = default, ReadOnlySpan<float> third = default)
    {
        lock (_writing)
        {
            Span<byte> head = stackalloc byte[HeadBytes];
            BinaryPrimitives.WriteUInt32LittleEndian(head, (uint)kind);
            BinaryPrimitives.WriteUInt32LittleEndian(head[4..], (uint)text.Length);
            long floats = (long)first.Length + second.Length + third.Length;

            // Rows are fetched during a task, whose result may already be in the shared memory. A model follows a state.
            bool isShared = _sharesToo && kind is not (FrameKind.Fetch or FrameKind.State)
                && floats > 0 && floats <= _shared!.Values.Length;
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

    /// <summary>
    /// Writes a short frame unless another write is in progress, because waiting for that write might block indefinitely.
    /// </summary>
    /// <returns>Whether the frame was written.</returns>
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
            // Ignore the broken pipe here, because the thread that waits for the response also detects it.
            return false;
        }
        finally
        {
            _writing.Exit();
        }
    }

    /// <summary>Reads the header and text of the next frame, but not its values. Returns null at the end of the stream.</summary>
    /// <exception cref="IOException">The stream ends within a frame, or does not contain a valid frame.</exception>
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
            throw new IOException("the received data is not a valid protocol frame (docs/reference/trainer-protocol.md)");
        }

        if (bytes / sizeof(float) > ModelShape.DimensionMax)
        {
            throw new IOException(
                $"it sent {bytes / sizeof(float)} values, but the limit is {ModelShape.DimensionMax}. Train fewer tensors, for "
                + "example only LoRA adapters");
        }

        _sharesToo |= isShared;
        _sharedAt = isShared ? 0 : -1;
        var text = new byte[length];
        input.ReadExactly(text);
        return new TrainerFrame((FrameKind)kind, text, (int)(bytes / sizeof(float)));
    }

    /// <summary>Reads some or all of the float32 values of the frame that was read last.</summary>
    /// <exception cref="IOException">The stream ends before all requested values have been read.</exception>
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

    /// <summary>Skips the given number of float32 values of the frame that was read last.</summary>
    internal void SkipFloats(int count)
    {
        var piece = new float[Math.Min(count, LargeVectors.PieceValues)];
        for (; count > 0; count -= piece.Length)
        {
            ReadFloats(piece.AsSpan(0, Math.Min(count, piece.Length)));
        }
    }
}

/// <summary>A frame whose header and JSON text have been read. Its float32 values have yet to be read from the stream.</summary>
/// <param name="Kind">The kind of frame.</param>
/// <param name="Text">One JSON object in UTF-8.</param>
/// <param name="Floats">The number of float32 values that follow.</param>
public readonly record struct TrainerFrame(FrameKind Kind, byte[] Text, int Floats);

/// <summary>The kind of a frame between FedActors and a trainer process. See docs/reference/trainer-protocol.md.</summary>
public enum FrameKind : uint
{
    /// <summary>To the trainer, as the first frame: the run's random seed and the shape of the examples.</summary>
    Start = 1,

    /// <summary>From the trainer: its parameters' names and shapes, and the initial model.</summary>
    Ready = 2,

    /// <summary>To the trainer: a set of examples to store.</summary>
    Examples = 3,

    /// <summary>From the trainer: acknowledges <see cref="Examples"/> or <see cref="Part"/>.</summary>
    Taken = 4,

    /// <summary>To the trainer: the training settings and the model to start from.</summary>
    Train = 5,

    /// <summary>From the trainer, during training: the number of steps taken.</summary>
    Progress = 6,

    /// <summary>From the trainer: the training result and the trained model.</summary>
    Trained = 7,

    /// <summary>To the trainer: a model and the examples to evaluate it on.</summary>
    Evaluate = 8,

    /// <summary>From the trainer: the evaluation result.</summary>
    Evaluated = 9,

    /// <summary>
    /// To the trainer, during training: stop, and keep or discard the work so far. It is ignored if no task is running.
    /// </summary>
    Stop = 10,

    /// <summary>
    /// From the trainer, instead of a response: the reason for the failure. The trainer is then ready for the next task.
    /// </summary>
    Failed = 11,

    /// <summary>
    /// To the trainer, before any task: the trained tensors and the complete initial model. Later vectors contain only those
    /// tensors. The response is <see cref="Taken"/>.
    /// </summary>
    Part = 12,

    /// <summary>
    /// A site's state, as opaque bytes. It is sent to the trainer before <see cref="Train"/>, and by the trainer before
    /// <see cref="Trained"/>.
    /// </summary>
    State = 20,

    /// <summary>
    /// To a trainer that supports forking: create a process for one site. From the trainer: the new process's id.
    /// </summary>
    Fork = 21,

    /// <summary>To a trainer that supports it: the run has ended. The trainer does its remaining work and exits.</summary>
    Finish = 22,

    /// <summary>From the trainer, during a task or an evaluation: some rows of a set. To the trainer: their features.</summary>
    Fetch = 23,
}
