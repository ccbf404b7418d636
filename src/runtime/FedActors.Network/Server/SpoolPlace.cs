using Microsoft.Win32.SafeHandles;

namespace FedActors.Network.Server;

/// <summary>The storage for one update's bytes while the update is being uploaded or is waiting to be summed.</summary>
internal abstract class SpoolPlace
{
    /// <summary>Writes bytes at an offset. Calls must be sequential and must not overlap.</summary>
    public abstract void Write(in ReadOnlySequence<byte> bytes, long position);

    /// <summary>Reads previously written bytes. Thread-safe.</summary>
    public abstract void Read(long position, Span<byte> destination);

    /// <summary>Keeps the content readable for the caller even if the update is removed meanwhile.</summary>
    public virtual void Hold()
    {
    }

    /// <summary>Releases resources, such as the file handle, until the next read or write.</summary>
    public virtual void Rest()
    {
    }

    /// <summary>Marks the update as complete, so that it is recognised after a restart.</summary>
    public virtual void Complete()
    {
    }

    /// <summary>Deletes the content.</summary>
    /// <param name="isRead">Whether a reader may be active and must be able to finish.</param>
    public virtual void Remove(bool isRead)
    {
    }
}

/// <summary>
/// A small update in memory. This is much cheaper than a file, and the node can resend it if this process dies.
/// </summary>
internal sealed class MemoryPlace(int length) : SpoolPlace
{
    // Arrays of at least this size are pooled, because allocating one for each update would cause frequent garbage collections.
    private const int PooledBytesMin = 17_000;

    private readonly Lock _reading = new();
    private byte[] _bytes =
        length >= PooledBytesMin ? ArrayPool<byte>.Shared.Rent(length) : GC.AllocateUninitializedArray<byte>(length);

    /// <summary>Whether the bytes are in a pooled array. If so, the update is read in place instead of being copied.</summary>
    public bool IsPooled => length >= PooledBytesMin;

    public override void Write(in ReadOnlySequence<byte> bytes, long position) => bytes.CopyTo(_bytes.AsSpan((int)position));

    public override void Read(long position, Span<byte> destination)
    {
        lock (_reading)
        {
            byte[] bytes = _bytes.Length >= length ? _bytes : throw new IOException("The update was removed from the spool.");
            bytes.AsSpan((int)position, destination.Length).CopyTo(destination);
        }
    }

    public override void Remove(bool isRead)
    {
        lock (_reading)
        {
            if (IsPooled && !isRead)
            {
                ArrayPool<byte>.Shared.Return(_bytes);
                _bytes = [];
            }
        }
    }
}

/// <summary>
/// An update in a spool file. It is never flushed: a process crash loses nothing, and the digest detects damage from a power
/// failure.
/// </summary>
internal sealed class FilePlace : SpoolPlace
{
    private readonly Lock _opening = new();
    private readonly string _completePath;
    private string _path;
    // Opened on demand, so that a thousand waiting updates do not hold a thousand file handles.
    private SafeFileHandle? _file;
    private bool _isRemoved;

    private FilePlace(string path, string completePath) => (_path, _completePath) = (path, completePath);

    public static FilePlace Create(string path, string completePath) => new(path, completePath) { _file = Open(path, FileMode.OpenOrCreate) };

    public static FilePlace Found(string path, string completePath) => new(path, completePath);

    public long Length => new FileInfo(_path).Length;

    public override void Write(in ReadOnlySequence<byte> bytes, long position)
    {
        foreach (ReadOnlyMemory<byte> piece in bytes)
        {
            RandomAccess.Write(Open(), piece.Span, position);
            position += piece.Length;
        }
    }

    public override void Read(long position, Span<byte> destination)
    {
        SafeFileHandle file = Open();
        while (!destination.IsEmpty)
        {
            int count = RandomAccess.Read(file, destination, position);
            if (count == 0)
            {
                throw new EndOfStreamException($"The spool file {_path} was truncated.");
            }

            position += count;
            destination = destination[count..];
        }
    }

    public override void Hold() => Open();

    public override void Rest()
    {
        lock (_opening)
        {
            _file?.Dispose();
            _file = null;
        }
    }

    public override void Complete()
    {
        DurableFile.Move(_path, _completePath);
        _path = _completePath;
    }

    public override void Remove(bool isRead)
    {
        lock (_opening)
        {
            _isRemoved = true;
            File.Delete(_path);
        }

        if (!isRead)
        {
            Rest();
        }
    }

    private SafeFileHandle Open()
    {
        if (Volatile.Read(ref _file) is { } open)
        {
            return open;
        }

        lock (_opening)
        {
            // A later upload for the same task can have this path by now.
            return _file ??= _isRemoved
                ? throw new FileNotFoundException("The update was removed from the spool.", _path)
                : Open(_path, FileMode.Open);
        }
    }

    private static SafeFileHandle Open(string path, FileMode mode) =>
        File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
}
