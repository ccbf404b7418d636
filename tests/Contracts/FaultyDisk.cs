using FedActors.Core.Edges;
using FedActors.Core.Files;

namespace Contracts;

/// <summary>The local disk with a configurable capacity and injectable flush failures.</summary>
public sealed class FaultyDisk : IDisk
{
    /// <summary>The errno values ENOSPC, EDQUOT and EIO.</summary>
    public const int NoSpace = 28, Quota = 122, Failed = 5;

    private readonly List<string> _flushed = [];

    /// <summary>The number of bytes that can still be written.</summary>
    public long Room { get; set; } = long.MaxValue;

    /// <summary>The error code of a write that exceeds the capacity.</summary>
    public int RoomError { get; set; } = NoSpace;

    /// <summary>
    /// The error code of the next file flush, or 0 for success. As with a real fsync, a second flush of the file succeeds.
    /// </summary>
    public int FlushError { get; set; }

    /// <summary>The error code of the next directory flush.</summary>
    public int DirectoryError { get; set; }

    /// <summary>The flushed paths in order, including failed flushes.</summary>
    public IReadOnlyList<string> Flushed => _flushed;

    public Stream Create(string path, UnixFileMode? mode) => new BoundedStream(this, (FileStream)LocalDisk.Instance.Create(path, mode));

    public Stream Continue(string path) => LocalDisk.Instance.Continue(path);

    public void Rename(string source, string target) => LocalDisk.Instance.Rename(source, target);

    public void Flush(Stream file)
    {
        FileStream real = file is BoundedStream bounded ? bounded.File : (FileStream)file;
        _flushed.Add(real.Name);
        int error = FlushError;
        FlushError = 0;
        ThrowIf(error);
        LocalDisk.Instance.Flush(real);
    }

    public void FlushDirectory(string directory)
    {
        _flushed.Add(directory);
        int error = DirectoryError;
        DirectoryError = 0;
        ThrowIf(error);
        LocalDisk.Instance.FlushDirectory(directory);
    }

    private static void ThrowIf(int error)
    {
        if (error != 0)
        {
            throw new IOException(error switch { NoSpace => "No space left on device", Quota => "Disk quota exceeded", _ => "Input/output error" }, error);
        }
    }

    /// <summary>Writes as many bytes as fit and then fails, like the operating system.</summary>
    private sealed class BoundedStream(FaultyDisk disk, FileStream file) : Stream
    {
        public FileStream File => file;

        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => file.Length;

        public override long Position { get => file.Position; set => throw new NotSupportedException(); }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            int count = (int)Math.Min(buffer.Length, disk.Room);
            file.Write(buffer[..count]);
            disk.Room -= count;
            ThrowIf(count < buffer.Length ? disk.RoomError : 0);
        }

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Flush() => file.Flush();

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            file.Dispose();
            base.Dispose(disposing);
        }
    }
}
