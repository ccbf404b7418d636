using Microsoft.Win32.SafeHandles;

namespace FedActors.Data.Streams;

/// <summary>
/// An unlinked temporary file, or its content in memory. No other process can open it, and it disappears even if this process
/// is killed.
/// </summary>
internal sealed class SnapshotFile : IDisposable
{
    private const int BufferBytes = 1 << 16;

    private readonly Stream _content;
    private readonly Func<Stream> _open;

    private SnapshotFile(FileStream file)
    {
        (SafeFileHandle handle, long length) = (file.SafeFileHandle, file.Length);
        _content = file;
        _open = () => new BufferedStream(new Reader(handle, length), BufferBytes);
    }

    private SnapshotFile(MemoryStream memory)
    {
        (byte[] bytes, int length) = (memory.GetBuffer(), (int)memory.Length);
        _content = memory;
        _open = () => new MemoryStream(bytes, 0, length, writable: false);
    }

    public static SnapshotFile WriteInMemory(Action<Stream> write)
    {
        var memory = new MemoryStream();
        write(memory);
        return new SnapshotFile(memory);
    }

    /// <exception cref="IOException">The temporary directory is missing or full.</exception>
    public static SnapshotFile Write(Action<Stream> write)
    {
        string path = Path.Combine(Path.GetTempPath(), $"fedactors-rows-{Path.GetRandomFileName()}");
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = BufferBytes };
        if (OperatingSystem.IsWindows())
        {
            options.Options = FileOptions.DeleteOnClose;
        }
        else
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        var file = new FileStream(path, options);
        try
        {
            if (!OperatingSystem.IsWindows())
            {
                File.Delete(path);
            }

            write(file);
            file.Flush();
            return new SnapshotFile(file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public static SnapshotFile CopyOf(string path)
    {
        var source = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        try
        {
            SnapshotFile copy = Write(source.CopyTo);
            source.Dispose();
            return copy;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // If there is no space for a copy, keep the original file open instead. The open handle still reads the same rows
            // if the file is later appended to or replaced.
            return new SnapshotFile(source);
        }
    }

    /// <summary>Opens a read-only stream whose position is independent of other streams on this file.</summary>
    public Stream OpenRead() => _open();

    public void Dispose() => _content.Dispose();

    private sealed class Reader(SafeFileHandle handle, long length) : Stream
    {
        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length => length;

        public override long Position { get; set; }

        public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

        public override int Read(Span<byte> buffer)
        {
            int count = RandomAccess.Read(handle, buffer[..(int)Math.Clamp(length - Position, 0, buffer.Length)], Position);
            Position += count;
            return count;
        }

        public override long Seek(long offset, SeekOrigin origin) =>
            Position = offset + origin switch { SeekOrigin.Begin => 0, SeekOrigin.Current => Position, _ => length };

        public override void Flush()
        {
        }

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
    }
}
