namespace FedActors.Cluster.Trust;

/// <summary>Restricts which actors can receive messages from other members.</summary>
internal static class SelectionGuard
{
    /// <summary>
    /// Returns the reason why a message to an actor selection is refused, or null if it is allowed. The reason is a sentence
    /// fragment.
    /// </summary>
    /// <param name="envelope">The serialised selection, whose elements are actor names from the root down.</param>
    public static string? Objection(ReadOnlySpan<byte> envelope)
    {
        Span<ProtoField> element = stackalloc ProtoField[3];
        var fields = new ProtoFields(envelope);
        var path = new List<byte>();
        while (fields.Next())
        {
            if (fields.Number != 2)
            {
                continue;
            }

            ReadOnlySpan<byte> name = ProtoField.TryRead(fields.Bytes, element) ? element[2].Of(fields.Bytes) : default;
            if (name.IsEmpty || name.IndexOfAny("*?"u8) >= 0)
            {
                return "sent a message to a wildcard selection; specify a single actor";
            }

            path.Add((byte)'/');
            path.AddRange(name);
        }

        return fields.IsBroken ? "sent an actor selection that cannot be read" : OfPath([.. path]);
    }

    /// <summary>
    /// Returns the reason why an actor may not receive remote messages, or null if it may receive them. The reason is a
    /// sentence fragment.
    /// </summary>
    /// <param name="path">The actor's path without the address, including the leading slash.</param>
    public static string? OfPath(ReadOnlySpan<byte> path) =>
        path.StartsWith("/user"u8) || path.StartsWith("/temp/"u8) || path.StartsWith("/system/cluster/"u8) || path.StartsWith("/system/remote-watcher"u8)
            || path.StartsWith("/deadLetters"u8) || path.SequenceEqual("/"u8)
            ? null
            : $"sent a message to the actor {System.Text.Encoding.UTF8.GetString(path[..Math.Min(path.Length, 100)])}; only "
                + "actors under /user can be reached remotely";
}
