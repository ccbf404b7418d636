using System.ComponentModel.DataAnnotations;

namespace FedActors.Network.Wire;

/// <summary>Serialises the lists that a whole cohort receives (keys, survivors or signatures) as attachments.</summary>
internal static class AttachmentText
{
    /// <summary>
    /// Returns the list that the message carries, or null if it has none. The same list instance is used throughout a protocol
    /// stage, so lists can be compared by reference.
    /// </summary>
    public static object? ListOf(SecAggAsk ask) => ask switch
    {
        SecAggAsk.Share share => share.Cohort.Advertised,
        SecAggAsk.Sign sign => sign.Survivors.Survivors,
        SecAggAsk.Reveal reveal => reveal.Request.Signatures,
        _ => null,
    };

    public static int CountOf(SecAggAsk ask) => ask switch
    {
        SecAggAsk.Share share => share.Cohort.Advertised.Count,
        SecAggAsk.Sign sign => sign.Survivors.Survivors.Count,
        SecAggAsk.Reveal reveal => reveal.Request.Signatures.Count,
        _ => 0,
    };

    /// <summary>Serialises the message's list as an attachment.</summary>
    /// <exception cref="WireException">The list exceeds the attachment size limit.</exception>
    public static byte[] ToLetter(SecAggAsk ask)
    {
        var buffer = new ArrayBufferWriter<byte>(WireLimits.InlineBytesMax);
        WireJson.Write(
            ask switch
            {
                SecAggAsk.Share share => new KeysAttachment(KeysEntry.Of(share)),
                SecAggAsk.Sign sign => new SurvivorsAttachment(sign.Survivors.Survivors),
                SecAggAsk.Reveal reveal => new SignaturesAttachment(SignedEntry.Of(reveal.Request.Signatures)),
                _ => throw new ArgumentException($"{ask.GetType().Name} has no list to send as an attachment.", nameof(ask)),
            },
            buffer);
        return buffer.WrittenCount <= WireLimits.AttachmentBytesMax ? buffer.WrittenSpan.ToArray()
            : throw new WireException(Reasons.TooLarge, $"the attachment is {buffer.WrittenCount} bytes long; the limit is "
                + $"{WireLimits.AttachmentBytesMax}.");
    }

    /// <summary>Inserts an attachment's list into the message that references it.</summary>
    /// <exception cref="WireException">The attachment does not match the kind of message.</exception>
    public static SecAggAsk Fill(SecAggAsk ask, ReadOnlySpan<byte> letter) => ask switch
    {
        SecAggAsk.Share share => KeysEntry.Share(WireJson.Read<KeysAttachment>(letter, "letter").Keys, share.Cohort.Context),
        SecAggAsk.Sign sign => new SecAggAsk.Sign(sign.Survivors with { Survivors = WireJson.Read<SurvivorsAttachment>(letter, "letter").Survivors }),
        SecAggAsk.Reveal { Request: var request } => new SecAggAsk.Reveal(
            request with { Signatures = SignedEntry.Signatures(WireJson.Read<SignaturesAttachment>(letter, "letter").Signatures, request.Context) }),
        _ => throw new WireException(Reasons.Malformed, "letter: this kind of message cannot have an attachment."),
    };
}

/// <summary>The attachment of <see cref="ShareSecretsFrame"/>.</summary>
internal sealed record KeysAttachment([property: MaxLength(WireLimits.MaskedCohortMax)] IReadOnlyList<KeysEntry> Keys);

/// <summary>The attachment of <see cref="SignSurvivorsFrame"/>.</summary>
internal sealed record SurvivorsAttachment([property: MaxLength(WireLimits.MaskedCohortMax), Range(0, WireLimits.SlotMax)] IReadOnlyList<int> Survivors);

/// <summary>The attachment of <see cref="RevealSharesFrame"/>.</summary>
internal sealed record SignaturesAttachment([property: MaxLength(WireLimits.MaskedCohortMax)] IReadOnlyList<SignedEntry> Signatures);

/// <summary>
/// A reference to a list that is too long for its message. The sending seed node serves it at <c>GET /v1/blobs/{digest}</c>
/// while the round needs it.
/// </summary>
/// <param name="Digest">The SHA-256 of the attachment.</param>
/// <param name="Bytes">The length of the attachment.</param>
internal sealed record AttachmentNote([property: JsonPropertyName("sha256")] Sha256Digest Digest, [property: Range(1, WireLimits.AttachmentBytesMax)] int Bytes);
