namespace FedActors.Sites.Records;

/// <summary>
/// Reads the file in which releases up to 0.9.0 kept the newest bytes of a log. After a crash of such a release, the log itself
/// lacks them.
/// </summary>
internal static class LogBuffer
{
    // File layout: the log offset at which the bytes belong, the byte count, and the bytes.
    private const int PositionAt = 0, CountAt = 8, BytesAt = 16;

    public static string PathOf(string log) => $"{log}.buffer";

    /// <summary>Returns the content of a log's buffer and its offset in the log.</summary>
    public static (long Position, byte[] Bytes) Read(string log)
    {
        byte[] all = ReadFile(PathOf(log));
        int count = all.Length < BytesAt ? 0 : BitConverter.ToInt32(all, CountAt);
        return count <= 0 || count > all.Length - BytesAt ? (0, [])
            : (BitConverter.ToInt64(all, PositionAt), all[BytesAt..(BytesAt + count)]);
    }

    /// <summary>
    /// Returns the buffered bytes that are missing from a log of the given length. If the log has been archived in the
    /// meantime, all buffered bytes are returned.
    /// </summary>
    public static ReadOnlySpan<byte> Missing((long Position, byte[] Bytes) buffered, long length) =>
        buffered.Bytes.AsSpan((int)Math.Clamp(length - buffered.Position, 0, buffered.Bytes.Length));

    private static byte[] ReadFile(string path)
    {
        try
        {
            return File.Exists(path) ? DurableFile.ReadAllBytes(path) : [];
        }
        catch (FileNotFoundException)
        {
            // A node has just started, and has moved the bytes to the log.
            return [];
        }
    }
}
