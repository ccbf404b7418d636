namespace FedActors.Cluster.Trust;

/// <summary>
/// What is let through: each member speaks as the one that its certificate names, and says only what its role may say. A seed judges what data centres
/// send, and each member what is for itself.
/// </summary>
internal static class FrameGuard
{
    private static readonly byte[] s_scheme = Encoding.ASCII.GetBytes($"akka.{MemberName.Scheme}://{MemberName.System}@");
    private static readonly byte[] s_port = Encoding.ASCII.GetBytes($":{MemberName.Port}");

    /// <summary>Why a frame that came on a connection is refused, as a sentence; null where it is not.</summary>
    /// <param name="from">Whose connection it came on, as the certificate says.</param>
    public static string? Objection(MemberName from, in Frame frame)
    {
        if (from.IsSeed)
        {
            return null;
        }

        string? flaw = frame.Sender != from ? $"sends a frame as {frame.Sender}; its certificate lets it speak only for itself"
            : frame.Kind is FrameKind.Greeting or FrameKind.Here or FrameKind.Gone or FrameKind.PutOut ? $"sends a frame of the kind {frame.Kind}, which only seeds send"
            : !frame.Receiver.IsSeed ? $"writes to {frame.Receiver}; data centres talk with seeds only"
            : null;
        return flaw is null ? Objection(frame) : $"{from} {flaw}.";
    }

    /// <summary>Why what a frame carries is refused, as a sentence; null where it is not.</summary>
    public static string? Objection(in Frame frame)
    {
        if (frame.Kind != FrameKind.Data)
        {
            return null;
        }

        string? flaw = !AkkaMessage.TryRead(frame.Payload.Span, out AkkaMessage message) ? "sends something that is no message of Akka.Remote"
            : !message.Origin.IsEmpty && !Ascii.Equals(message.Origin, frame.Sender.Host) ? $"calls itself '{Encoding.UTF8.GetString(message.Origin[..Math.Min(message.Origin.Length, 100)])}' in Akka's handshake; its certificate says {frame.Sender.Host}"
            : !message.HasEnvelope ? null
            : Objection(frame, message);
        return flaw is null ? null : $"{frame.Sender} {flaw}.";
    }

    private static string? Objection(in Frame frame, AkkaMessage message)
    {
        if (PathAt(message.Receiver, frame.Receiver) is not { IsEmpty: false } path)
        {
            return $"writes through {frame.Receiver} to an actor that is elsewhere";
        }

        // A seed's actor may pass on what another member asked it.
        return !frame.Sender.IsSeed && !message.Sender.IsEmpty && PathAt(message.Sender, frame.Sender).IsEmpty
            ? "sends a message in the name of another member's actor"
            : SelectionGuard.OfPath(path) ?? ContentGuard.Objection(frame.Sender, message.Content);
    }

    /// <summary>The path of an actor of that member without the address; empty where it is none of its.</summary>
    private static ReadOnlySpan<byte> PathAt(ReadOnlySpan<byte> path, MemberName member)
    {
        string host = member.Host;
        int slash = s_scheme.Length + host.Length + s_port.Length;
        return path.Length > slash && path.StartsWith(s_scheme) && Ascii.Equals(path.Slice(s_scheme.Length, host.Length), host)
            && path[..slash].EndsWith(s_port) && path[slash] == (byte)'/' ? path[slash..] : default;
    }
}
