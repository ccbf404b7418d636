namespace FedActors.Network.Server;

/// <summary>
/// Deduplicates the certificates in one session's receipts. Certificates make up most of a receipt and are the same in every
/// round. One thread reads the node's update offers and another writes receipts.
/// </summary>
internal sealed class SessionReceipts
{
    private readonly SaidOnce _node = new(), _seed = new();
    private volatile ReceiptSeal? _offered;

    /// <summary>
    /// Restores the certificate in an UpdateReady message if the node omitted it because it was sent earlier in the session.
    /// </summary>
    public WireMessage Complete(WireMessage message)
    {
        if (message is not WireMessage.FromNode { Message: AggregatorMessage.UpdateReady { Note.Seal: { } seal } offer } node)
        {
            return message;
        }

        ReceiptSeal whole = seal with { Certificate = _node.Hear(seal.Certificate) };
        _offered = whole;
        return node with { Message = offer with { Note = offer.Note with { Seal = whole } } };
    }

    /// <summary>
    /// Returns a receipt's frame. The short form is used only for the update most recently offered in this session.
    /// </summary>
    public byte[] FrameOf(ClientMessage.Receipted message) => SessionFrames.Of(
        message.Receipt.Signed.Seal.Nonce == _offered?.Nonce
            ? new WireMessage.Countersigned(ShortReceipt.Of(message.Receipt, _seed.Say(message.Receipt.Certificate)))
            : new WireMessage.FromSeed(message));
}

/// <summary>Serialises a message to frame bytes once, so that it can be sent to many sessions.</summary>
internal static class SessionFrames
{
    [ThreadStatic]
    private static ArrayBufferWriter<byte>? s_spare;

    public static byte[] Of(ClientMessage message, EnclosedBody? enclosed = null, AttachmentNote? letter = null) => Of(new WireMessage.FromSeed(message, enclosed, letter));

    /// <param name="binary">The encoder of binary frames; null for a text frame.</param>
    public static byte[] Of(WireMessage message, RoundFrames? binary = null)
    {
        ArrayBufferWriter<byte> buffer = s_spare ??= new ArrayBufferWriter<byte>(WireLimits.MessageBytesMax);
        buffer.ResetWrittenCount();
        RoundFrames.Write(message, buffer, binary);
        return buffer.WrittenSpan.ToArray();
    }
}
