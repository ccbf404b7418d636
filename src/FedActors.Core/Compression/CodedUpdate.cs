using System.Numerics.Tensors;

namespace FedActors.Core.Compression;

/// <summary>A compressed update in memory, in the file format in which it is sent and stored.</summary>
internal sealed class CodedUpdate : IEncodedUpdate
{
    private readonly byte[] _head;
    private readonly (string Name, long Begin, byte[] Bytes)[] _tensors;

    internal CodedUpdate(CodePlan plan)
    {
        Plan = plan;
        _head = SafetensorsWriter.Head(plan.Tensors, metadata: null);
        _tensors = new (string, long, byte[])[plan.Tensors.Count];
        Length = _head.Length;
        foreach ((int index, SafetensorsTensor tensor) in SafetensorsHeaderText.InWriterOrder(plan.Tensors).Index())
        {
            _tensors[index] = (tensor.Name, Length, GC.AllocateUninitializedArray<byte>(checked((int)tensor.ByteLength)));
            Length += (long)tensor.ByteLength;
        }
    }

    public CodePlan Plan { get; }

    public long Length { get; }

    public long BodyBytes => Plan.Bytes;

    public static CodedUpdate Read(Stream file, CodePlan plan, string sourceName)
    {
        var update = new CodedUpdate(plan);
        var head = new byte[update._head.Length];
        bool isWhole = file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false) == head.Length && head.AsSpan().SequenceEqual(update._head);
        foreach ((_, _, byte[] bytes) in update._tensors)
        {
            isWhole = isWhole && file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) == bytes.Length;
        }

        return isWhole && file.ReadByte() < 0 ? update : throw new MalformedInputException(sourceName,
            "the file's header or length does not match the compressed update that was saved.");
    }

    public void WriteTo(Stream destination)
    {
        destination.Write(_head);
        foreach ((_, _, byte[] bytes) in _tensors)
        {
            destination.Write(bytes);
        }
    }

    public void CopyTo(long position, Span<byte> destination)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(position);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(destination.Length, Length - position);
        Copy(_head, 0, position, destination);
        foreach ((_, long begin, byte[] bytes) in _tensors)
        {
            Copy(bytes, begin, position, destination);
        }
    }

    /// <summary>Returns the update as its receiver decodes it.</summary>
    /// <exception cref="SafetensorsException">The update contains a non-finite value.</exception>
    public IUpdateSource Open() => CodedLayout.Read(_head, Length, Plan).Open(CopyTo);

    /// <summary>Scales the encoded update without repeating value selection or quantisation.</summary>
    internal void Scale(float factor)
    {
        Span<float> exact = MemoryMarshal.Cast<byte, float>(this[CodePlan.BuffersTensor]);
        TensorPrimitives.Multiply(exact, factor, exact);
        if (Plan.Compression.HasLevels)
        {
            Span<float> scales = MemoryMarshal.Cast<byte, float>(this[CodePlan.ScalesTensor]);
            TensorPrimitives.Multiply(scales, factor, scales);
            return;
        }

        SafetensorsDtype dtype = Plan.Compression.Values.Dtype();
        var values = new float[Plan.Kept];
        SafetensorsFloats.Read(this[CodePlan.ValuesTensor], dtype, values);
        TensorPrimitives.Multiply(values, factor, values);
        SafetensorsFloats.Write(values, dtype, this[CodePlan.ValuesTensor]);
    }

    internal Span<byte> this[string tensor] => Array.Find(_tensors, present => present.Name == tensor).Bytes;

    private static void Copy(byte[] source, long begin, long position, Span<byte> destination)
    {
        long from = Math.Max(begin, position), to = Math.Min(begin + source.Length, position + destination.Length);
        if (from < to)
        {
            source.AsSpan((int)(from - begin), (int)(to - from)).CopyTo(destination[(int)(from - position)..]);
        }
    }
}
