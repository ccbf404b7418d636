using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Processes;

/// <summary>
/// Memory shared between a trainer process and its parent on Linux. Sending vectors through a pipe instead would copy each one
/// twice and allocate pages for every transfer.
/// </summary>
internal sealed unsafe class SharedVectors : IDisposable
{
    private readonly MemoryMappedFile _memory;
    private readonly SafeBuffer _view;
    private readonly float* _values;

    private SharedVectors(MemoryMappedFile memory)
    {
        byte* first = null;
        _memory = memory;
        _view = memory.CreateViewAccessor().SafeMemoryMappedViewHandle;
        _view.AcquirePointer(ref first);
        _values = (float*)first;
    }

    public int File => (int)_memory.SafeMemoryMappedFileHandle.DangerousGetHandle();

    public Span<float> Values => new(_values, (int)Math.Min(Array.MaxLength, (long)_view.ByteLength / sizeof(float)));

    /// <summary>Creates anonymous shared memory. Returns null if the system does not allow it.</summary>
    public static SharedVectors? Make(long floats) => Try(() => MemoryMappedFile.CreateNew(null, sizeof(float) * floats));

    /// <summary>
    /// Opens shared memory created by another process that runs as the same user. Returns null if the system does not allow it.
    /// </summary>
    public static SharedVectors? Of(int process, int file) => Try(() => Map(
        System.IO.File.OpenHandle($"/proc/{process}/fd/{file}", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite)));

    /// <summary>
    /// Creates the memory for a confined trainer. Its size is sealed, because the node would crash if the file shrank. Pages
    /// take memory only once they are used.
    /// </summary>
    public static SharedVectors CreateSealed(long bytes)
    {
        const int CloseOnExecAndSealable = 3, AddSeals = 1033, SizeAndSeals = 7;
        fixed (byte* name = Linux.Text("fedactors-vectors"))
        {
            SafeFileHandle file = Linux.Own(Linux.Require("memfd_create", (long)name, CloseOnExecAndSealable));
            Linux.Require("ftruncate", file.Number(), bytes);
            Linux.Require("fcntl", file.Number(), AddSeals, SizeAndSeals);
            return new SharedVectors(Map(file));
        }
    }

    /// <summary>Maps the memory that the node gave this confined process. Returns null if there is none.</summary>
    public static SharedVectors? Inherited() =>
        int.TryParse(
            Environment.GetEnvironmentVariable(SandboxLauncher.SharedVariable), CultureInfo.InvariantCulture, out int file)
            ? new SharedVectors(Map(Linux.Own(file))) : null;

    public void Dispose()
    {
        _view.ReleasePointer();
        _view.Dispose();
        _memory.Dispose();
    }

    private static MemoryMappedFile Map(SafeFileHandle file) => MemoryMappedFile.CreateFromFile(
        file, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, leaveOpen: false);

    private static SharedVectors? Try(Func<MemoryMappedFile> open)
    {
        try
        {
            return OperatingSystem.IsLinux() ? new SharedVectors(open()) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
