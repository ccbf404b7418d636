namespace FedActors.Data.Tables.Layout;

/// <summary>What a table file shows of its size before any row is parsed.</summary>
internal sealed record FileOutline(string Path, IReadOnlyList<string> Names, long Bytes)
{
    private const int BufferBytes = 1 << 20;

    /// <summary>Returns null for a folder, a pipe or a damaged file. Reading the table then reports any fault.</summary>
    public static FileOutline? Read(string path, TableOptions options)
    {
        try
        {
            return new FileInfo(path) is { Exists: true, Length: > 0 and var bytes }
                && TableFile.Open(path, options) is { Kind: TableFileKind.Text } file
                ? new(path, LayoutFinder.Find(file, path, options).Names, bytes)
                : null;
        }
        catch (Exception error) when (error is MalformedInputException or DecoderFallbackException or IOException)
        {
            return null;
        }
    }

    /// <summary>Counts line ends, unless the file is too short for so many rows. A compressed file counts as short.</summary>
    public bool HasMoreRowsThan(long limit)
    {
        if (Bytes / Math.Max(1, Names.Count) <= limit)
        {
            return false;
        }

        using var file = new FileStream(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 0);
        (byte[] buffer, long rows) = (new byte[BufferBytes], -1);
        for (int count; rows <= limit && (count = file.Read(buffer)) > 0;)
        {
            rows += buffer.AsSpan(0, count).Count((byte)'\n');
        }

        return rows > limit;
    }
}
