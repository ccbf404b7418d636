using System.Buffers.Binary;
using System.IO.Compression;

namespace FedActors.Data.Streams;

/// <summary>
/// Opens files that may be compressed with gzip. Compression is detected from the magic number, not the file name.
/// </summary>
internal static class GzipContents
{
    /// <summary>Returns a stream of the file's uncompressed contents, positioned at the start.</summary>
    /// <param name="statedLength">
    /// The uncompressed length in the gzip trailer, modulo 2^32; null for a plain file. Decompression ignores trailing bytes,
    /// so the caller detects them by comparing this value with the actual length.
    /// </param>
    public static Stream Open(FileStream file, out uint? statedLength)
    {
        Span<byte> ends = stackalloc byte[4];
        statedLength = null;
        bool isGzip = file.ReadAtLeast(ends[..2], 2, throwOnEndOfStream: false) == 2 && ends is [0x1F, 0x8B, ..];
        if (isGzip && file.Length >= ends.Length)
        {
            file.Seek(-ends.Length, SeekOrigin.End);
            file.ReadExactly(ends);
            statedLength = BinaryPrimitives.ReadUInt32LittleEndian(ends);
        }

        file.Position = 0;
        return isGzip ? new GZipStream(file, CompressionMode.Decompress) : file;
    }
}
