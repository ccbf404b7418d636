namespace FedActors.Data.Streams;

/// <summary>
/// Limits on table files. A file that exceeds them is rejected before it can use excessive memory or time. The limits are
/// documented in docs/reference/input-files.md#table-files.
/// </summary>
internal static class TableLimits
{
    /// <summary>
    /// The maximum line length, in characters. The buffer of the CSV parser (the Sep library) is only slightly larger.
    /// </summary>
    public const int LineCharactersMax = 16_000_000;

    public const int ColumnsMax = 1_000_000;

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
    public static void RequireExpansion(string source, long packedBytes, long unpackedBytes)
    {
        if (unpackedBytes > ExpansionFreeBytes && unpackedBytes / ExpansionMax > packedBytes)
        {
            throw new MalformedInputException(source, $"the file unpacks to more than {ExpansionFreeBytes / 1_000_000} MB, over "
                + $"{ExpansionMax} times its compressed size. If it really is a table, unpack it and specify the unpacked "
                + "file.");
        }
    }
}
