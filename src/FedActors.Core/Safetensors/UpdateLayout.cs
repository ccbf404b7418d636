namespace FedActors.Core.Safetensors;

/// <summary>
/// Where the values of an update lie in its file, read from the file's head alone. Safe for many threads. A file that is none is refused with a
/// <see cref="SafetensorsException"/>.
/// </summary>
internal abstract class UpdateLayout
{
    /// <summary>Reads bytes of the file: fills the destination from that position on.</summary>
    public delegate void FileReader(long position, Span<byte> destination);

    public long DataOffset { get; protected init; }

    public int Dimension { get; protected init; }

    /// <summary>Whether the bytes after the head are the values as they lie in memory, float32.</summary>
    public bool IsFlat { get; protected init; }

    /// <summary>How many bytes the head takes: the eight of its length and the text itself.</summary>
    /// <param name="prefix">The first bytes of the file: 8, or all where it has fewer.</param>
    public static int HeadLength(ReadOnlySpan<byte> prefix, long fileLength) => SafetensorsHeader.PrefixLength + SafetensorsHeader.ReadLength(prefix, fileLength);

    /// <summary>Makes the update readable once the whole file is there, and judges what its head does not say.</summary>
    /// <param name="file">The file that the head came from; read from any number of threads.</param>
    public abstract IUpdateSource Open(FileReader file);

    internal static SafetensorsHeader ReadHeader(ReadOnlySpan<byte> head, long fileLength) =>
        SafetensorsHeader.Read(head[SafetensorsHeader.PrefixLength..], fileLength - head.Length);
}
