using System.Text.Json.Serialization.Metadata;

namespace FedActors.Core.Records;

/// <summary>Receipts as JSON: one that was countersigned, as a site keeps it, and all of a round, as the aggregator's store keeps them.</summary>
internal static class ReceiptJson
{
    /// <summary>The longest text of one receipt: two certificates, two signatures and a path leave half of it free.</summary>
    public const int BytesMax = 32 * 1024;

    // Those of a round's receipts; a countersigned one has a format of its own. The first carried each certificate in every round.
    private const int RoundFormatWithCertificates = 1, RoundFormat = 2;

    public static byte[] Write(CountersignedReceipt receipt) => JsonSerializer.SerializeToUtf8Bytes(
        new CountersignedText(
            receipt.Format, ReceiptText<byte[]>.Of(receipt.Signed, receipt.Signed.Seal.Certificate), receipt.Round, receipt.Record, receipt.Root, receipt.Index, receipt.Count, receipt.Path,
            receipt.Certificate, receipt.Signature),
        RecordTypes.Default.CountersignedText);

    /// <summary>All receipts of a round, with the digests of their certificates: a certificate is as long as all else, and the same in every round.</summary>
    public static byte[] Write(IReadOnlyList<SignedReceipt> receipts) => JsonSerializer.SerializeToUtf8Bytes(
        new RoundText<Sha256Digest>(RoundFormat, [.. receipts.Select(receipt => ReceiptText<Sha256Digest>.Of(receipt, receipt.Receipt.Certificate))]),
        RecordTypes.Default.RoundTextSha256Digest);

    /// <summary>Reads one that was countersigned.</summary>
    /// <exception cref="MalformedInputException">The bytes are none.</exception>
    public static CountersignedReceipt ReadCountersigned(ReadOnlyMemory<byte> utf8, string source) => Read(utf8, source, CountersignedReceipt.FormatOfRound, (json, format) =>
    {
        CountersignedText text = As(json, RecordTypes.Default.CountersignedText);
        return new CountersignedReceipt(
            text.Receipt.ToSigned(text.Receipt.Certificate), text.Record, text.Round, text.Root, text.Index, text.Count, text.Path,
            Bounded(text.Certificate, ReceiptSeal.CertificateBytesMax), Bounded(text.Signature, ReceiptSeal.SignatureBytesMax)) { Format = format };
    });

    /// <summary>Reads those of a round.</summary>
    /// <param name="findCertificate">Finds a certificate by its digest; null where it is not there.</param>
    /// <exception cref="MalformedInputException">The bytes are none, or a certificate is missing.</exception>
    public static IReadOnlyList<SignedReceipt> ReadRound(ReadOnlyMemory<byte> utf8, string source, Func<Sha256Digest, byte[]?> findCertificate) =>
        Read<IReadOnlyList<SignedReceipt>>(utf8, source, RoundFormat, (json, format) => format == RoundFormatWithCertificates
            ? [.. As(json, RecordTypes.Default.RoundTextByteArray).Receipts.Select(receipt => receipt.ToSigned(receipt.Certificate))]
            : [.. As(json, RecordTypes.Default.RoundTextSha256Digest).Receipts.Select(receipt => receipt.ToSigned(findCertificate(receipt.Certificate)
                ?? throw new FormatException($"the certificate {receipt.Certificate.Short}, which it names, is missing.")))]);

    public static byte[] Bounded(byte[] bytes, int lengthMax) =>
        bytes.Length <= lengthMax ? bytes : throw new FormatException($"a certificate or signature has {bytes.Length} bytes; at most {lengthMax} are allowed.");

    private static T Read<T>(ReadOnlyMemory<byte> utf8, string source, int formatMax, Func<JsonElement, int, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(utf8);
            int format = document.RootElement.GetProperty("format").GetInt32();
            return format >= 1 && format <= formatMax ? read(document.RootElement, format)
                : throw new MalformedInputException(source, $"the receipt has format {format}; this version reads formats up to {formatMax}.");
        }
        catch (Exception error) when (RecordTypes.IsOfInput(error))
        {
            throw new MalformedInputException(source, $"this is no receipt: {error.Message}");
        }
    }

    private static T As<T>(JsonElement json, JsonTypeInfo<T> type) => json.Deserialize(type) ?? throw new JsonException("it is null.");
}

/// <summary>A site's receipt as its JSON has it.</summary>
internal sealed record ReceiptText<TCertificate>(
    string Run, RoundNumber Round, int Attempt, int Slot, ClientId Client, Sha256Digest Model, Sha256Digest Body, long Examples, Guid Nonce, TCertificate Certificate, byte[] Signature)
{
    public static ReceiptText<TCertificate> Of(SignedReceipt signed, TCertificate certificate)
    {
        UpdateReceipt said = signed.Receipt;
        return new(said.RunId, said.Key.Round, said.Key.Attempt, said.Key.Slot, said.Client, said.Model, said.Body, said.Examples, said.Nonce, certificate, signed.Seal.Signature);
    }

    public SignedReceipt ToSigned(byte[] certificate) => new(
        new UpdateReceipt(Run, new TaskKey(Round, Attempt, Slot), Client, Model, Body, Examples, Nonce, Sha256Digest.Of(certificate)),
        new ReceiptSeal(Nonce, Model, ReceiptJson.Bounded(certificate, ReceiptSeal.CertificateBytesMax), ReceiptJson.Bounded(Signature, ReceiptSeal.SignatureBytesMax)));
}

internal sealed record RoundText<TCertificate>(int Format, IReadOnlyList<ReceiptText<TCertificate>> Receipts);

internal sealed record CountersignedText(
    int Format, ReceiptText<byte[]> Receipt, RoundNumber Round, Sha256Digest Record, Sha256Digest Root, int Index, int Count, IReadOnlyList<Sha256Digest> Path, byte[] Certificate, byte[] Signature);
