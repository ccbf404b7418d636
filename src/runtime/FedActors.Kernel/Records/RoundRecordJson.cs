namespace FedActors.Core.Rounds;

/// <summary>
/// The canonical JSON of a round record: properties in declaration order, no white space, and numbers in their shortest exact
/// form.
/// </summary>
internal static class RoundRecordJson
{
    /// <summary>Writes the record as UTF-8.</summary>
    public static byte[] Write(RoundRecord record) => JsonSerializer.SerializeToUtf8Bytes(record, RecordTypes.Default.RoundRecord);

    /// <summary>Parses a record.</summary>
    /// <exception cref="MalformedInputException">The bytes are not a record of a known format.</exception>
    public static RoundRecord Read(ReadOnlyMemory<byte> utf8, string source)
    {
        try
        {
            using var document = JsonDocument.Parse(utf8);
            int format = document.RootElement.GetProperty("format").GetInt32();
            return format is >= 1 and <= RoundRecord.FormatLast ? document.RootElement.Deserialize(RecordTypes.Default.RoundRecord)!
                : throw new MalformedInputException(source, $"the record has format {format}; this version reads formats 1 to {RoundRecord.FormatLast}.");
        }
        catch (Exception error) when (RecordTypes.IsOfInput(error))
        {
            throw new MalformedInputException(source, $"not a round record: {error.Message}");
        }
    }
}
