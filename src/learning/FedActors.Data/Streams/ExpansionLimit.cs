namespace FedActors.Data.Streams;

/// <summary>Rejects a packed file of tables or text that would unpack to an excessive size.</summary>
internal static class ExpansionLimit
{
    /// <summary>
    /// The maximum compression ratio. Real tables have a ratio of 3 to 50, very sparse tables about 300, and a single repeated
    /// byte about 1,000.
    /// </summary>
    public const int ExpansionMax = 500;

    /// <summary>Contents up to this size are exempt from the limit on the compression ratio.</summary>
    public const long ExpansionFreeBytes = 100_000_000;

    /// <exception cref="MalformedInputException">
    /// The contents are large and have a higher compression ratio than any real table.
    /// </exception>
    public static void Require(string source, long packedBytes, long unpackedBytes)
    {
        if (unpackedBytes > ExpansionFreeBytes && unpackedBytes / ExpansionMax > packedBytes)
        {
            throw new MalformedInputException(source, $"the file unpacks to more than {ExpansionFreeBytes / 1_000_000} MB, over "
                + $"{ExpansionMax} times its compressed size. If it really is a table, unpack it and specify the unpacked "
                + "file.");
        }
    }
}
