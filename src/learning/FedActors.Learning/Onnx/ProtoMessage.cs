using Google.Protobuf;

namespace FedActors.Learning.Onnx;

/// <summary>Writes a Protocol Buffers message field by field, in the order in which the fields are added.</summary>
internal sealed class ProtoMessage : IDisposable
{
    private readonly MemoryStream _bytes = new();
    private readonly CodedOutputStream _fields;

    public ProtoMessage() => _fields = new CodedOutputStream(_bytes, leaveOpen: true);

    public ProtoMessage Add(int field, long value)
    {
        _fields.WriteTag(field, WireFormat.WireType.Varint);
        _fields.WriteInt64(value);
        return this;
    }

    public ProtoMessage Add(int field, float value)
    {
        _fields.WriteTag(field, WireFormat.WireType.Fixed32);
        _fields.WriteFloat(value);
        return this;
    }

    public ProtoMessage Add(int field, string value)
    {
        _fields.WriteTag(field, WireFormat.WireType.LengthDelimited);
        _fields.WriteString(value);
        return this;
    }

    public ProtoMessage Add(int field, ReadOnlyMemory<byte> value)
    {
        _fields.WriteTag(field, WireFormat.WireType.LengthDelimited);
        _fields.WriteBytes(UnsafeByteOperations.UnsafeWrap(value));
        return this;
    }

    public ProtoMessage Add(int field, ProtoMessage message)
    {
        using (message)
        {
            return Add(field, message.ToMemory());
        }
    }

    /// <summary>Returns the bytes written so far. They are valid until more fields are added.</summary>
    public ReadOnlyMemory<byte> ToMemory()
    {
        _fields.Flush();
        return _bytes.GetBuffer().AsMemory(0, (int)_bytes.Length);
    }

    public void Dispose()
    {
        _fields.Dispose();
        _bytes.Dispose();
    }

    /// <summary>Returns the raw bytes of the values. The byte order is little-endian on all supported platforms.</summary>
    public static byte[] BytesOf<T>(ReadOnlySpan<T> values)
        where T : unmanaged => MemoryMarshal.AsBytes(values).ToArray();
}
