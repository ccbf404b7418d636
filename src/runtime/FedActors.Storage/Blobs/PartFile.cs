namespace FedActors.Storage.Blobs;

/// <summary>
/// A write-only stream that hashes its content. It buffers in memory while the content is small, then spills to a file.
/// </summary>
internal sealed class PartFile : Stream
{
    // Writeback to disk is started each time this many bytes have been written.
    private const long StretchBytes = 1 << 23;

    // The size of each write. It is small enough that the data is still in the CPU cache when it is written after being hashed.
    private const int PieceBytes = 1 << 18;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly string _path;
    private readonly int _smallMax;
    private MemoryStream? _memory;
    private readonly IDisk _disk;
    private Stream? _file;
    private long _length;
    private long _begun;

    /// <param name="path">The path of the file, which is created on demand and never deleted by this class.</param>
    /// <param name="smallMax">The maximum number of bytes kept in memory; 0 creates the file immediately.</param>
    public PartFile(string path, int smallMax, IDisk disk)
    {
        (_path, _smallMax, _disk) = (path, smallMax, disk);
        if (smallMax == 0)
        {
            Spill();
        }
        else
        {
            _memory = new MemoryStream();
        }
    }

    /// <summary>Whether the file will be flushed, in which case writeback starts early.</summary>
    public bool IsDurable { get; init; }

    /// <summary>The content if it is still in memory; null if it has spilled to the file.</summary>
    public byte[]? Small => _memory?.ToArray();

    /// <summary>Returns the digest of the content. Call it only once.</summary>
    public Sha256Digest Digest() => Known ?? new(_hash.GetHashAndReset());

    /// <summary>The digest, if the writer has just computed it from the same memory. The content is then not hashed.</summary>
    public Sha256Digest? Known { get; set; }

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => _length;

    public override long Position { get => Length; set => throw new NotSupportedException(); }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_memory is { } memory && memory.Length + buffer.Length > _smallMax)
        {
            Spill();
        }

        for (; !buffer.IsEmpty; buffer = buffer[Math.Min(buffer.Length, PieceBytes)..])
        {
            ReadOnlySpan<byte> piece = buffer[..Math.Min(buffer.Length, PieceBytes)];
            _hash.AppendData(Known is null ? piece : []);
            (_memory ?? _file!).Write(piece);
            _length += piece.Length;
            if (IsDurable && _file is { } file && _length - _begun >= StretchBytes)
            {
                LocalDisk.Begin(file, _begun, _length - _begun);
                _begun = _length;
            }
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush()
    {
        // The file is unbuffered, so there is nothing to flush.
    }

    public void FlushToDisk() => _disk.Flush(_file!);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _file?.Dispose();
        _hash.Dispose();
        base.Dispose(disposing);
    }

    private void Spill()
    {
        _file = _disk.Create(_path, mode: null);
        _memory?.WriteTo(_file);
        _memory = null;
    }
}
