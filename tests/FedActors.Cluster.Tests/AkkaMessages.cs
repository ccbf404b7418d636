using FedActors.Cluster.Trust;
using Google.Protobuf;

namespace FedActors.Cluster.Tests;

/// <summary>Messages of Akka.Remote's protocol, written field by field.</summary>
internal static class AkkaMessages
{
    /// <summary>A user's message to an actor.</summary>
    public static ByteString ToActor(string path, byte[] content, int serializer = 4, string manifest = "", string? sender = null) =>
        Message((1, Message((2, Message(
            (1, Message((1, ByteString.CopyFromUtf8(path)))),
            (2, Payload(content, serializer, manifest)),
            (4, sender is null ? null : Message((1, ByteString.CopyFromUtf8(sender)))),
            (5, null))))));

    /// <summary>Returns the payload of a message to an actor.</summary>
    public static ReadOnlySpan<byte> ContentOf(byte[] message) => AkkaMessage.TryRead(message, out AkkaMessage read) ? read.Content.Bytes : default;

    /// <summary>The handshake of the member with that host.</summary>
    public static ByteString Handshake(string host) => Message((2, Message((2, Message((1, Message((1, ByteString.CopyFromUtf8("fedactors")), (2, ByteString.CopyFromUtf8(host)))))))));

    /// <summary>Builds a complete handshake, which Akka.NET accepts as coming from the actor system with the given UID.</summary>
    public static ByteString Handshake(string host, long process)
    {
        byte[] associate = [0x08, 1], port = [0x18, 1], uid = [0x11, .. BitConverter.GetBytes(process)];
        ByteString origin = ByteString.CopyFrom([.. Message((1, ByteString.CopyFromUtf8("fedactors")), (2, ByteString.CopyFromUtf8(host))), .. port, .. Message((4, ByteString.CopyFromUtf8("fed")))]);
        return Message((2, ByteString.CopyFrom([.. associate, .. Message((2, ByteString.CopyFrom([.. Message((1, origin)), .. uid])))])));
    }

    /// <summary>A message as a serializer writes it.</summary>
    public static ByteString Payload(byte[] content, int serializer, string manifest) =>
        Write(output =>
        {
            output.WriteTag(1, WireFormat.WireType.LengthDelimited);
            output.WriteBytes(ByteString.CopyFrom(content));
            output.WriteTag(2, WireFormat.WireType.Varint);
            output.WriteInt32(serializer);
            output.WriteTag(3, WireFormat.WireType.LengthDelimited);
            output.WriteString(manifest);
        });

    /// <summary>Builds a message from byte fields. A null field 5 encodes Akka.NET's "no sequence number".</summary>
    public static ByteString Message(params (int Number, ByteString? Value)[] fields) => Write(output =>
    {
        foreach ((int number, ByteString? value) in fields)
        {
            if (value is not null)
            {
                output.WriteTag(number, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(value);
            }
            else if (number == 5)
            {
                output.WriteTag(number, WireFormat.WireType.Fixed64);
                output.WriteFixed64(ulong.MaxValue);
            }
        }
    });

    private static ByteString Write(Action<CodedOutputStream> write)
    {
        using var bytes = new MemoryStream();
        using (var output = new CodedOutputStream(bytes, leaveOpen: true))
        {
            write(output);
        }

        return ByteString.CopyFrom(bytes.ToArray());
    }
}
