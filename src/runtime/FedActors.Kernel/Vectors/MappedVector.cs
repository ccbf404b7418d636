using System.IO.MemoryMappedFiles;

namespace FedActors.Core.Vectors;

/// <summary>
/// A vector in a memory-mapped temporary file. A node stores a large model this way, so that only the update needs RAM.
/// </summary>
/// <remarks>
/// The mapping and its file are released when this object is garbage-collected. A span does not keep this object alive, so hold
/// a reference to the <see cref="ModelVector"/> while any of its spans is in use.
/// </remarks>
internal sealed unsafe partial class MappedVector : MemoryManager<float>
{
    // A page fault also maps neighbouring pages. Those pages start at most this many bytes before the page that was read.
    private const nuint NeighbourBytes = 1 << 21;
    private const int DontNeed = 4;

    private static readonly Lock Registering = new();
    private static WeakReference<MappedVector>[] _all = [];

    private readonly MemoryMappedViewAccessor _view;
    private readonly float* _values;
    private readonly int _length;

    private MappedVector(MemoryMappedViewAccessor view, int length)
    {
        (_view, _length) = (view, length);
        _values = (float*)view.SafeMemoryMappedViewHandle.DangerousGetHandle();
        lock (Registering)
        {
            Volatile.Write(ref _all, [.. _all.Where(other => other.TryGetTarget(out _)), new(this)]);
        }
    }

    /// <summary>Creates a vector of zeros. Returns null if the system is not Linux or the directory lacks space.</summary>
    public static MappedVector? Create(string directory, int length)
    {
        if (!OperatingSystem.IsLinux())
        {
            return null;
        }

        long bytes = (long)length * sizeof(float);
        try
        {
            Directory.CreateDirectory(directory);

            // Reserve the disk blocks now, because a write to mapped memory cannot report a full disk.
            using var file = new FileStream(Path.Combine(directory, $"{Path.GetRandomFileName()}.mapped"), new FileStreamOptions
            {
                Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Options = FileOptions.DeleteOnClose, PreallocationSize = bytes,
            });
            using MemoryMappedFile map = MemoryMappedFile.CreateFromFile(
                file, null, bytes, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: true);
            return new MappedVector(map.CreateViewAccessor(), length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Evicts the values from resident memory, if they are memory-mapped. The values remain readable.</summary>
    public static void Evict(ReadOnlySpan<float> values)
    {
        var first = (float*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(values));
        foreach (WeakReference<MappedVector> known in Volatile.Read(ref _all))
        {
            if (known.TryGetTarget(out MappedVector? vector) && first >= vector._values && first < vector._values + vector._length)
            {
                nuint page = (nuint)Environment.SystemPageSize, start = (nuint)vector._values;
                nuint from = Math.Max(start, ((nuint)first / page * page) - NeighbourBytes);
                _ = Advise(from, ((nuint)(first + values.Length) / page * page) - from, DontNeed);
                GC.KeepAlive(vector);
            }
        }
    }

    public override Span<float> GetSpan() => new(_values, _length);

    public override MemoryHandle Pin(int elementIndex = 0) => new(_values + elementIndex, pinnable: this);

    public override void Unpin()
    {
        // Mapped memory never moves, so there is nothing to unpin.
    }

    protected override void Dispose(bool disposing) => _view.Dispose();

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint address, nuint length, int advice);
}
