namespace FedActors.Cluster.Trust;

/// <summary>Validates a message's content before any serializer reads it.</summary>
internal static class ContentGuard
{
    // Akka reserves the serializer ids up to this value.
    private const int AkkaSerializersMax = 40, Selection = 6, DepthMax = 4;

    /// <summary>
    /// Returns the reason why the content is refused, or null if it is allowed. The reason is worded to follow the sender's
    /// name in a sentence.
    /// </summary>
    /// <param name="from">The sender.</param>
    /// <param name="depth">The nesting depth within other messages.</param>
    public static string? Objection(MemberName from, SerializedMessage content, int depth = 0)
    {
        if (content.Serializer > AkkaSerializersMax)
        {
            return null;
        }

        if (depth > DepthMax)
        {
            return $"sent a message nested more than {DepthMax} levels deep";
        }

        if (content.Serializer == Selection)
        {
            return SelectionGuard.Objection(content.Bytes) ?? Wrapped(from, content.Bytes, depth);
        }

        foreach (ContentRule rule in ContentRule.All)
        {
            if (rule.Serializer == content.Serializer && content.Manifest.SequenceEqual(rule.Manifest))
            {
                return rule.IsOfSeeds && !from.IsSeed ? $"sent {Name(content)}, which only seed nodes may "
                    + "send" : Check(rule.Check, from, content, depth);
            }
        }

        return $"sent {Name(content)}, which is not allowed between cluster members; send text, numbers, bytes, actor "
            + $"references, or messages with a custom serializer whose id is above {AkkaSerializersMax}";
    }

    private static string? Check(ContentCheck check, MemberName from, SerializedMessage content, int depth) => check switch
    {
        ContentCheck.Wrapped => Wrapped(from, content.Bytes, depth),
        ContentCheck.Origin => IsFrom(content.Bytes, from) ? null : $"sent {Name(content)} in the name of another member",
        ContentCheck.Self => IsAddress(content.Bytes, from) ? null : $"sent {Name(content)} in the name of another member",
        ContentCheck.Address => IsOf(content.Bytes, from) ? null : $"sent {Name(content)} in the name of another member",
        ContentCheck.Join => !IsFrom(content.Bytes, from) ? "tried to join as another member" : Roles(from, content.Bytes),
        _ => null,
    };

    private static string? Wrapped(MemberName from, ReadOnlySpan<byte> message, int depth)
    {
        Span<ProtoField> fields = stackalloc ProtoField[2];
        return ProtoField.TryRead(message, fields) && SerializedMessage.TryRead(fields[1].Of(message), out SerializedMessage inner)
            ? Objection(from, inner, depth + 1) : "sent a message that cannot be read";
    }

    /// <summary>Whether the unique address (address and UID) in protobuf field 1 belongs to the member.</summary>
    private static bool IsFrom(ReadOnlySpan<byte> message, MemberName from)
    {
        Span<ProtoField> fields = stackalloc ProtoField[2];
        return ProtoField.TryRead(message, fields) && IsOf(fields[1].Of(message), from);
    }

    /// <summary>Whether the address in protobuf field 1 belongs to the given member.</summary>
    private static bool IsOf(ReadOnlySpan<byte> process, MemberName from)
    {
        Span<ProtoField> fields = stackalloc ProtoField[2];
        return ProtoField.TryRead(process, fields) && IsAddress(fields[1].Of(process), from);
    }

    private static bool IsAddress(ReadOnlySpan<byte> address, MemberName from)
    {
        Span<ProtoField> fields = stackalloc ProtoField[4];
        return ProtoField.TryRead(address, fields) && Ascii.Equals(fields[2].Of(address), from.Host);
    }

    private static string? Roles(MemberName from, ReadOnlySpan<byte> join)
    {
        var fields = new ProtoFields(join);
        while (fields.Next())
        {
            // Akka automatically adds a role for its multi-data-centre feature. All members use the default data centre.
            if (fields.Number == 2 && !Ascii.Equals(fields.Bytes, from.ClusterRole) && !fields.Bytes.SequenceEqual("dc-default"u8))
            {
                return $"tried to join with the role '{Shown(fields.Bytes)}'; its certificate allows only the role "
                    + $"'{from.ClusterRole}'";
            }
        }

        return fields.IsBroken ? "sent a join request that cannot be read" : null;
    }

    private static string Name(SerializedMessage content) => "a message with Akka serializer id "
        + $"{content.Serializer}{(content.Manifest.IsEmpty ? "" : $" and manifest '{Shown(content.Manifest)}'")}";

    private static string Shown(ReadOnlySpan<byte> text) => ShownText.Shorten(Encoding.UTF8.GetString(text), 100);
}
