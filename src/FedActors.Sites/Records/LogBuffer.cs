using System.IO.MemoryMappedFiles;

namespace FedActors.Sites.Records;

/// <summary>
/// The newest bytes of a log, in a small mapped file beside it. Adding to it needs no system call, and it survives the death of the
/// process as the log does. For one thread at a time.
/// </summary>
internal sealed class LogBuffer : IDisposable
{
    public const int Capacity = 32 << 10;

    // The file has the position in the log at which the bytes belong, their number, and the bytes.
    private const int PositionAt = 0, CountAt = 8, BytesAt = 16;

    private readonly MemoryMappedFile _file;
    private readonly MemoryMappedViewAccessor _view;
    private readonly byte[] _copy = new byte[Capacity];
    private int _count;

    /// <summary>Makes an empty buffer in place of the log's present one, whose <see cref="Missing"/> bytes must be in the log by now.</summary>
    public LogBuffer(string log)
    {
        // The zeros are written, so that a full disk is an error here and no fault when a page is first used.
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

    /// <summary>What a log's buffer holds now, and where in the log it belongs.</summary>
    public static (long Position, byte[] Bytes) Read(string log)
    {
        if (!File.Exists(PathOf(log)))
        {
            return (0, []);
        }

        using var file = new FileStream(PathOf(log), FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        byte[] all = new byte[BytesAt + Capacity], position = new byte[sizeof(long)];
        int length = file.ReadAtLeast(all, all.Length, throwOnEndOfStream: false), count = BitConverter.ToInt32(all, CountAt);

        // If the position has changed meanwhile, the bytes have gone into the log, and others may have taken their place.
        RandomAccess.Read(file.SafeFileHandle, position, PositionAt);
        return count <= 0 || count > length - BytesAt || !all.AsSpan().StartsWith(position) ? (0, [])
            : (BitConverter.ToInt64(position), all[BytesAt..(BytesAt + count)]);
    }

    /// <summary>The part of a buffer's content that a log of this length lacks; all of it if the log has been archived since.</summary>
    public static ReadOnlySpan<byte> Missing((long Position, byte[] Bytes) buffered, long length) =>
        buffered.Bytes.AsSpan((int)Math.Clamp(length - buffered.Position, 0, buffered.Bytes.Length));

    /// <param name="end">The length of the log.</param>
    /// <returns>False if there is no room.</returns>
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

    /// <summary>Moves the bytes into the log. If that fails, they stay here, and the next call writes them to the same place.</summary>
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
