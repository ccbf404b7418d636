using System.IO.Compression;

namespace FedActors.Data.Streams;

/// <summary>
/// Decompresses a gzip file, and rejects it if it is truncated, damaged or exceeds <see cref="ExpansionLimit"/>.
/// </summary>
/// <remarks>
/// <see cref="GZipStream"/> does not report a truncated file unless a process-wide switch is set. To detect truncation, this
/// class appends one byte to the input. Decompression of a complete file stops before that byte, whereas decompression of a
/// truncated file consumes it and requests more input.
/// </remarks>
internal sealed class CheckedGzip : ForwardStream
{
    private readonly Padded _packed;
    private readonly GZipStream _contents;
    private readonly string _source;
    private long _unpackedBytes;
    private bool _hasEnded;

    private CheckedGzip(Padded packed, GZipStream contents, string source)
        : base(contents) => (_packed, _contents, _source) = (packed, contents, source);

    /// <summary>
    /// Returns a stream of the decompressed contents, or the file stream itself if the file is not compressed with gzip.
    /// </summary>
    public static Stream Open(Stream file, string source)
    {
        bool isGzip = file.ReadByte() == 0x1F && file.ReadByte() == 0x8B;
        file.Position = 0;
        if (!isGzip)
        {
            return file;
        }

        var packed = new Padded(file);
        return new CheckedGzip(packed, new GZipStream(packed, CompressionMode.Decompress), source);
    }

    public override int Read(Span<byte> buffer)
    {
        if (_hasEnded || buffer.IsEmpty)
        {
            return 0;
        }

        int count;
        try
        {
            count = _contents.Read(buffer);
        }
        catch (InvalidDataException)
        {
            throw Refuse(_packed.ReadsBeyondEnd > 0 ? "is truncated" : "is damaged");
        }

        if (_packed.ReadsBeyondEnd > (count == 0 ? 1 : 0))
        {
            throw Refuse("is truncated");
        }

        (_unpackedBytes, _hasEnded) = (_unpackedBytes + count, count == 0);
        ExpansionLimit.Require(_source, _packed.FileLength, _unpackedBytes);
        return count;
    }

    private MalformedInputException Refuse(string flaw) => new(_source, $"the gzip file {flaw}. Copy or export it again.");

    private sealed class Padded(Stream file) : ForwardStream(file)
    {
        public long FileLength { get; } = file.Length;

        public int ReadsBeyondEnd { get; private set; }

        public override int Read(Span<byte> buffer)
        {
            int count = file.Read(buffer);
            if (count > 0 || ++ReadsBeyondEnd > 1)
            {
                return count;
            }

            buffer[0] = 0;
            return 1;
        }
    }
}
