namespace FedActors.Cluster.Trust;

/// <summary>
/// Authorises frames: a member may send only under the name in its certificate, and only what its role permits. A seed node
/// validates all frames from nodes, and every member validates the frames addressed to it.
/// </summary>
internal static class FrameGuard
{
    private static readonly byte[] s_scheme = Encoding.ASCII.GetBytes($"akka.{MemberName.Scheme}://{MemberName.System}@");
    private static readonly byte[] s_port = Encoding.ASCII.GetBytes($":{MemberName.Port}");

    /// <summary>Returns the reason why a frame received on a connection is refused, or null if it is allowed.</summary>
    /// <param name="from">The connection's authenticated peer.</param>
    public static string? Objection(MemberName from, in Frame frame)
    {
        if (from.IsSeed)
        {
            return null;
        }

        string? flaw = frame.Sender != from ? $"sent a frame as {frame.Sender}; its certificate allows it to send only under "
            + "its own name"
            : frame.Kind is FrameKind.Greeting or FrameKind.Here or FrameKind.Gone or FrameKind.PutOut ?
                $"sent a frame of kind {frame.Kind}, which only seed nodes may send"
            : !frame.Receiver.IsSeed ? $"sent a frame to {frame.Receiver}; sites' nodes communicate only with seed nodes"
            : null;
        return flaw is null ? Objection(frame) : $"{from} {flaw}.";
    }

    /// <summary>Returns the reason why a frame's payload is refused, or null if it is allowed.</summary>
    public static string? Objection(in Frame frame)
    {
        if (frame.Kind != FrameKind.Data)
        {
            return null;
        }

        string? flaw = !AkkaMessage.TryRead(frame.Payload.Span, out AkkaMessage message) ?
            "sent a payload that is not an Akka.Remote message"
            : !message.Origin.IsEmpty && !Ascii.Equals(message.Origin, frame.Sender.Host) ?
                $"claimed to be '{Encoding.UTF8.GetString(message.Origin[..Math.Min(message.Origin.Length, 100)])}' in Akka's "
                + $"handshake; its certificate names {frame.Sender.Host}"
            : !message.HasEnvelope ? null
            : Objection(frame, message);
        return flaw is null ? null : $"{frame.Sender} {flaw}.";
    }

    private static string? Objection(in Frame frame, AkkaMessage message)
    {
        if (PathAt(message.Receiver, frame.Receiver) is not { IsEmpty: false } path)
        {
            return $"sent a message through {frame.Receiver} to an actor on another member";
        }

        // Only nodes must name one of their own actors as the sender. A seed node may forward a message on behalf of another
        // member's actor.
        return !frame.Sender.IsSeed && !message.Sender.IsEmpty && PathAt(message.Sender, frame.Sender).IsEmpty
            ? "sent a message in the name of another member's actor"
            : SelectionGuard.OfPath(path) ?? ContentGuard.Objection(frame.Sender, message.Content);
    }

    /// <summary>Returns an actor path without its address, or an empty span if the actor does not belong to the member.</summary>
    private static ReadOnlySpan<byte> PathAt(ReadOnlySpan<byte> path, MemberName member)
    {
        string host = member.Host;
        int slash = s_scheme.Length + host.Length + s_port.Length;
        return path.Length > slash && path.StartsWith(s_scheme) && Ascii.Equals(path.Slice(s_scheme.Length, host.Length), host)
            && path[..slash].EndsWith(s_port) && path[slash] == (byte)'/' ? path[slash..] : default;
    }
}
