using System.IO.MemoryMappedFiles;

namespace FedActors.Core.Vectors;

/// <summary>
/// A vector in a temporary file that is mapped into memory. A node keeps a large model in one, so that only its update needs memory.
/// </summary>
/// <remarks>
/// The mapping and its file are released when this object is garbage-collected. A span does not keep it alive, so hold the
/// <see cref="ModelVector"/> while a span of it is in use.
/// </remarks>
internal sealed unsafe partial class MappedVector : MemoryManager<float>
{
    // A page fault also maps neighbouring pages, up to this far before the one that was read.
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

            // Blocks are reserved now, because a write to a mapping cannot report a full disk.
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

    /// <summary>Evicts the values from resident memory, if they are mapped. They remain readable.</summary>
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
        // A mapping never moves.
    }

    protected override void Dispose(bool disposing) => _view.Dispose();

    [LibraryImport("libc", EntryPoint = "madvise")]
    private static partial int Advise(nuint address, nuint length, int advice);
}
