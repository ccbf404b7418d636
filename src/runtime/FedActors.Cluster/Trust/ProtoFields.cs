using System.Buffers.Binary;

namespace FedActors.Cluster.Trust;

/// <summary>
/// Enumerates the fields of a Protocol Buffers message in place, without allocating. It is used to inspect frames before Akka
/// reads them, so that a type named by a peer is never instantiated.
/// </summary>
internal ref struct ProtoFields(ReadOnlySpan<byte> message)
{
    private readonly ReadOnlySpan<byte> _message = message;
    private int _at;
    private int _begin;

    /// <summary>The current field's number.</summary>
    public int Number { get; private set; }

    /// <summary>The offset of the field's content, if it is a string, bytes or a nested message.</summary>
    public int Start { get; private set; }

    public int Length { get; private set; }

    /// <summary>The field's value, if it is numeric.</summary>
    public ulong Value { get; private set; }

    /// <summary>Whether the message was truncated or malformed. Enumeration stops at that point.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>The current field's content.</summary>
    public readonly ReadOnlySpan<byte> Bytes => _message.Slice(Start, Length);

    /// <summary>The current field's raw bytes, including its tag and length.</summary>
    public readonly ReadOnlySpan<byte> Whole => _message[_begin.._at];

    /// <summary>Advances to the next field. Returns false at the end.</summary>
    public bool Next()
    {
        if (_at == _message.Length || IsBroken)
        {
            return false;
        }

        (_begin, Start, Length, Value) = (_at, 0, 0, 0);
        if (TryVarint(out ulong tag) && tag >> 3 is > 0 and < int.MaxValue && TryValue((int)(tag & 7)))
        {
            Number = (int)(tag >> 3);
            return true;
        }

        IsBroken = true;
        return false;
    }

    private bool TryValue(int type)
    {
        int left = _message.Length - _at;
        switch (type)
        {
            case 0 when TryVarint(out ulong value):
                Value = value;
                return true;
            case 1 when left >= sizeof(ulong):
                Value = BinaryPrimitives.ReadUInt64LittleEndian(_message[_at..]);
                _at += sizeof(ulong);
                return true;
            case 2 when TryVarint(out ulong length) && length <= (ulong)(_message.Length - _at):
                (Start, Length) = (_at, (int)length);
                _at += Length;
                return true;
            case 5 when left >= sizeof(uint):
                Value = BinaryPrimitives.ReadUInt32LittleEndian(_message[_at..]);
                _at += sizeof(uint);
                return true;
            default:
                return false;
        }
    }

    private bool TryVarint(out ulong value)
    {
        value = 0;
        for (int shift = 0; shift < 64 && _at < _message.Length; shift += 7)
        {
            byte next = _message[_at++];
            value |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80)
            {
                return true;
            }
        }

        return false;
    }
}

/// <summary>One field of a Protocol Buffers message: the location of its content, or its numeric value.</summary>
internal readonly record struct ProtoField(bool IsPresent, int Start, int Length, ulong Value)
{
    /// <summary>
    /// Locates the fields of a message and indexes them by field number. Returns false if the message is malformed or repeats
    /// an indexed field, because parsers handle duplicates differently and an attacker could exploit that.
    /// </summary>
    /// <param name="fields">Receives the fields. Its length must be the highest field number plus one.</param>
    public static bool TryRead(ReadOnlySpan<byte> message, Span<ProtoField> fields)
    {
        fields.Clear();
        var reader = new ProtoFields(message);
        while (reader.Next())
        {
            if (reader.Number < fields.Length)
            {
                if (fields[reader.Number].IsPresent)
                {
                    return false;
                }

                fields[reader.Number] = new ProtoField(true, reader.Start, reader.Length, reader.Value);
            }
        }

        return !reader.IsBroken;
    }

    /// <summary>Returns the field's content; empty if the field is numeric or absent.</summary>
    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> message) => message.Slice(Start, Length);
}

/// <summary>
/// Modifies Protocol Buffers messages by appending to them. Parsers take the last value of a singular field, concatenate
/// repeated fields and merge nested messages, so no reparsing is needed.
/// </summary>
internal static class ProtoBytes
{
    /// <summary>Returns the message with a length-delimited field appended.</summary>
    public static byte[] With(ReadOnlySpan<byte> message, int number, ReadOnlySpan<byte> value)
    {
        var output = new ArrayBufferWriter<byte>(message.Length + value.Length + 10);
        output.Write(message);
        AddVarint(output, ((uint)number << 3) | 2);
        AddVarint(output, (uint)value.Length);
        output.Write(value);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Returns a message that contains only the given field, copied verbatim.</summary>
    public static byte[] Only(ReadOnlySpan<byte> message, int number)
    {
        var output = new ArrayBufferWriter<byte>(16);
        var fields = new ProtoFields(message);
        while (fields.Next())
        {
            if (fields.Number == number)
            {
                output.Write(fields.Whole);
            }
        }

        return output.WrittenSpan.ToArray();
    }

    /// <summary>Encodes integers as the content of a packed repeated field.</summary>
    public static byte[] Packed(params ReadOnlySpan<int> numbers)
    {
        var output = new ArrayBufferWriter<byte>(5 * Math.Max(1, numbers.Length));
        foreach (int number in numbers)
        {
            AddVarint(output, (uint)number);
        }

        return output.WrittenSpan.ToArray();
    }

    private static void AddVarint(ArrayBufferWriter<byte> output, uint value)
    {
        for (; value >= 0x80; value >>= 7)
        {
            output.Write([(byte)(value | 0x80)]);
        }

        output.Write([(byte)value]);
    }
}
