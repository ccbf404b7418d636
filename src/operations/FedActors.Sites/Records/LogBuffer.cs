using System.IO.MemoryMappedFiles;

namespace FedActors.Sites.Records;

/// <summary>
/// Buffers the newest bytes of a log in a small memory-mapped file. Appending needs no system call, and the content survives a
/// process crash. Not thread-safe.
/// </summary>
internal sealed class LogBuffer : IDisposable
{
    public const int Capacity = 32 << 10;

    // File layout: the log offset at which the bytes belong, the byte count, and the bytes.
    private const int PositionAt = 0, CountAt = 8, BytesAt = 16;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private readonly byte[] _copy = new byte[Capacity];
    private int _count;

    /// <summary>
    /// Replaces the log's buffer with an empty one. The old buffer's <see cref="Missing"/> bytes must already be in the log.
    /// </summary>
    public LogBuffer(string log)
    {
        // Write the zeros explicitly, so that a full disk causes an exception here instead of a fault on first access to a
        // page.
        var file = new FileStream(PathOf(log), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        try
        {
            file.Write(new byte[BytesAt + Capacity]);
            _file = MemoryMappedFile.CreateFromFile(file, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: false);
        }
        catch
        {
            file.Dispose();
            throw;
        }

        _view = _file.CreateViewAccessor();
    }

    public bool IsEmpty => _count == 0;

    /// <summary>Returns the current content of a log's buffer and its offset in the log.</summary>
    public static (long Position, byte[] Bytes) Read(string log)
    {
        if (!File.Exists(PathOf(log)))
        {
            return (0, []);
        }

        using var file = new FileStream(PathOf(log), FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        byte[] all = new byte[BytesAt + Capacity], position = new byte[sizeof(long)];
        int length = file.ReadAtLeast(all, all.Length, throwOnEndOfStream: false), count = BitConverter.ToInt32(all, CountAt);

        // If the offset changed during the read, the bytes were moved to the log and may have been overwritten.
        RandomAccess.Read(file.SafeFileHandle, position, PositionAt);
        return count <= 0 || count > length - BytesAt || !all.AsSpan().StartsWith(position) ? (0, [])
            : (BitConverter.ToInt64(position), all[BytesAt..(BytesAt + count)]);
    }

    /// <summary>
    /// Returns the buffered bytes that are missing from a log of the given length. If the log has been archived in the
    /// meantime, all buffered bytes are returned.
    /// </summary>
    public static ReadOnlySpan<byte> Missing((long Position, byte[] Bytes) buffered, long length) =>
        buffered.Bytes.AsSpan((int)Math.Clamp(length - buffered.Position, 0, buffered.Bytes.Length));

    /// <param name="end">The current length of the log.</param>
    /// <returns>False if the buffer is too full.</returns>
    public bool TryAdd(ReadOnlySpan<byte> bytes, long end)
    {
        if (bytes.Length > Capacity - _count)
        {
            return false;
        }

        if (_count == 0)
        {
            _view.Write(PositionAt, end);
        }

        _view.SafeMemoryMappedViewHandle.WriteSpan((ulong)(BytesAt + _count), bytes);
        Interlocked.MemoryBarrier();
        _view.Write(CountAt, _count += bytes.Length);
        return true;
    }

    /// <summary>
    /// Moves the buffered bytes to the log. On failure they stay buffered, and the next call writes them to the same offset.
    /// </summary>
    public void MoveTo(Stream log)
    {
        Span<byte> bytes = _copy.AsSpan(0, _count);
        _view.SafeMemoryMappedViewHandle.ReadSpan(BytesAt, bytes);
        log.Position = _view.ReadInt64(PositionAt);
        log.Write(bytes);
        _view.Write(CountAt, _count = 0);
    }

    public void Dispose()
    {
        _view.Dispose();
        _file.Dispose();
    }

    private static string PathOf(string log) => $"{log}.buffer";
}
