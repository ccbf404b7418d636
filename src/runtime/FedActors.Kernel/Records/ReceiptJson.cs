using System.Text.Json.Serialization.Metadata;

namespace FedActors.Core.Records;

/// <summary>
/// Serialises receipts as JSON: a single countersigned receipt for a site, and all receipts of a round for the aggregator's
/// store.
/// </summary>
internal static class ReceiptJson
{
    /// <summary>
    /// The maximum size in bytes of one serialised receipt. Two certificates, two signatures and a proof take at most half of
    /// this size.
    /// </summary>
    public const int BytesMax = 32 * 1024;

    // The format versions of a round's receipt list. Format 1 stores the full certificates in every round. Countersigned
    // receipts have their own format version.
    private const int RoundFormatWithCertificates = 1, RoundFormat = 2;

    public static byte[] Write(CountersignedReceipt receipt) => JsonSerializer.SerializeToUtf8Bytes(
        new CountersignedText(
            receipt.Format, ReceiptText<byte[]>.Of(receipt.Signed, receipt.Signed.Seal.Certificate), receipt.Round, receipt.Record, receipt.Root, receipt.Index, receipt.Count, receipt.Path,
            receipt.Certificate, receipt.Signature),
        RecordTypes.Default.CountersignedText);

    /// <summary>
    /// Serialises a round's receipts. Each certificate is replaced by its digest, because certificates do not change between
    /// rounds and would double the size of the output.
    /// </summary>
    public static byte[] Write(IReadOnlyList<SignedReceipt> receipts) => JsonSerializer.SerializeToUtf8Bytes(
        new RoundText<Sha256Digest>(RoundFormat, [.. receipts.Select(receipt => ReceiptText<Sha256Digest>.Of(receipt, receipt.Receipt.Certificate))]),
        RecordTypes.Default.RoundTextSha256Digest);

    /// <summary>Reads a countersigned receipt.</summary>
    /// <exception cref="MalformedInputException">The bytes are not a countersigned receipt.</exception>
    public static CountersignedReceipt ReadCountersigned(ReadOnlyMemory<byte> utf8, string source) => Read(utf8, source, CountersignedReceipt.FormatOfRound, (json, format) =>
    {
        CountersignedText text = As(json, RecordTypes.Default.CountersignedText);
        return new CountersignedReceipt(
            text.Receipt.ToSigned(text.Receipt.Certificate), text.Record, text.Round, text.Root, text.Index, text.Count, text.Path,
            Bounded(text.Certificate, ReceiptSeal.CertificateBytesMax), Bounded(text.Signature, ReceiptSeal.SignatureBytesMax)) { Format = format };
    });

    /// <summary>Reads the receipts of a round.</summary>
    /// <param name="findCertificate">Returns the certificate with a given digest, or null if it is unknown.</param>
    /// <exception cref="MalformedInputException">The bytes are not a receipt list, or a certificate is missing.</exception>
    public static IReadOnlyList<SignedReceipt> ReadRound(ReadOnlyMemory<byte> utf8, string source, Func<Sha256Digest, byte[]?> findCertificate) =>
        Read<IReadOnlyList<SignedReceipt>>(utf8, source, RoundFormat, (json, format) => format == RoundFormatWithCertificates
            ? [.. As(json, RecordTypes.Default.RoundTextByteArray).Receipts.Select(receipt => receipt.ToSigned(receipt.Certificate))]
            : [.. As(json, RecordTypes.Default.RoundTextSha256Digest).Receipts.Select(receipt => receipt.ToSigned(findCertificate(receipt.Certificate)
                ?? throw new FormatException($"the referenced certificate {receipt.Certificate.Short} is missing.")))]);

    public static byte[] Bounded(byte[] bytes, int lengthMax) =>
        bytes.Length <= lengthMax ? bytes : throw new FormatException($"a certificate or signature is {bytes.Length} bytes "
            + $"long; the limit is {lengthMax}.");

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
            throw new MalformedInputException(source, $"not a valid receipt: {error.Message}");
        }
    }

    private static T As<T>(JsonElement json, JsonTypeInfo<T> type) => json.Deserialize(type) ?? throw new JsonException(
        "the JSON value is null.");
}

/// <summary>The JSON form of a site's receipt.</summary>
internal sealed record ReceiptText<TCertificate>(
    string Run, RoundNumber Round, int Attempt, int Slot, ClientId Client, Sha256Digest Model, Sha256Digest Body, long Examples, Guid Nonce, TCertificate Certificate, byte[] Signature)
    where TCertificate : notnull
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

internal sealed record RoundText<TCertificate>(int Format, IReadOnlyList<ReceiptText<TCertificate>> Receipts)
    where TCertificate : notnull;

internal sealed record CountersignedText(
    int Format, ReceiptText<byte[]> Receipt, RoundNumber Round, Sha256Digest Record, Sha256Digest Root, int Index, int Count, IReadOnlyList<Sha256Digest> Path, byte[] Certificate, byte[] Signature);
