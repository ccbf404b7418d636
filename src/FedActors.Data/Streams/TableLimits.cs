namespace FedActors.Data.Streams;

/// <summary>The sizes beyond which a file is refused before it can exhaust memory or time. docs/TABLES.md states them.</summary>
internal static class TableLimits
{
    /// <summary>Sep's buffer holds little more.</summary>
    public const int LineCharactersMax = 16_000_000;

    public const int ColumnsMax = 1_000_000;

    /// <summary>Real tables compress 3 to 50 times, very sparse ones 300 times, and one repeated byte 1,000 times.</summary>
    public const int ExpansionMax = 500;

    /// <summary>Contents up to this size may be compressed by any factor.</summary>
    public const long ExpansionFreeBytes = 100_000_000;

    /// <exception cref="MalformedInputException">Large contents are compressed more than a table can be.</exception>
    public static void RequireExpansion(string source, long packedBytes, long unpackedBytes)
    {
        if (unpackedBytes > ExpansionFreeBytes && unpackedBytes / ExpansionMax > packedBytes)
        {
            throw new MalformedInputException(source, $"the file unpacks to more than {ExpansionFreeBytes / 1_000_000} MB and to more than "
                + $"{ExpansionMax} times its size. If it really is a table, unpack it and name the unpacked file.");
        }
    }
}
