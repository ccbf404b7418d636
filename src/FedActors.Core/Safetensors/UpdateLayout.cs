namespace FedActors.Core.Safetensors;

/// <summary>
/// The positions of an update's values in its file, read from the header alone. Thread-safe. An invalid file causes a
/// <see cref="SafetensorsException"/>.
/// </summary>
internal abstract class UpdateLayout
{
    /// <summary>Fills the destination with the file's bytes, starting at the given position.</summary>
    public delegate void FileReader(long position, Span<byte> destination);

    public long DataOffset { get; protected init; }

    public int Dimension { get; protected init; }

    /// <summary>Whether the data after the header consists of float32 values in the same order as the in-memory vector.</summary>
    public bool IsFlat { get; protected init; }

    /// <summary>Returns the length of the header, including its eight-byte length prefix.</summary>
    /// <param name="prefix">The first 8 bytes of the file, or all of them if it is shorter.</param>
    public static int HeadLength(ReadOnlySpan<byte> prefix, long fileLength) => SafetensorsHeader.PrefixLength + SafetensorsHeader.ReadLength(prefix, fileLength);

    /// <summary>
    /// Opens the update once the whole file has arrived, and performs the checks that need more than the header.
    /// </summary>
    /// <param name="file">The file that the header came from. It may be read from several threads.</param>
    public abstract IUpdateSource Open(FileReader file);

    internal static SafetensorsHeader ReadHeader(ReadOnlySpan<byte> head, long fileLength) =>
        SafetensorsHeader.Read(head[SafetensorsHeader.PrefixLength..], fileLength - head.Length);
}
