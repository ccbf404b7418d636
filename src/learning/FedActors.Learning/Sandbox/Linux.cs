using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>Makes the system calls that .NET does not offer. As in the kernel, a negative result is an error number.</summary>
internal static unsafe partial class Linux
{
    public const int NotPermitted = 1, NotFound = 2, NoProcess = 3, Interrupted = 4, TryAgain = 11, Denied = 13, Invalid = 22;
    public const int Unsupported = 95;
    public const int CurrentFolder = -100, CloseOnExec = 0x80000, PathOnly = 0x200000, NonBlocking = 0x800, Exclusive = 0x80;
    public const int UnixFamily = 1, StreamSocket = 1, SetFlags = 4, SetOwner = 8;

    public static int FolderOnly => SystemCalls.IsArm ? 0x4000 : 0x10000;

    public static int NoFollow => SystemCalls.IsArm ? 0x8000 : 0x20000;

    public static long Call(string name, long a = 0, long b = 0, long c = 0, long d = 0, long e = 0)
    {
        long result;
        do
        {
            result = Invoke(SystemCalls.Numbers[name], a, b, c, d, e);
            result = result == -1 ? -Marshal.GetLastPInvokeError() : result;
        }
        while (result == -Interrupted);
        return result;
    }

    /// <exception cref="IOException">The call fails.</exception>
    public static long Require(string name, long a = 0, long b = 0, long c = 0, long d = 0) =>
        Check(Call(name, a, b, c, d), name);

    public static long Check(long result, string what) =>
        result >= 0 ? result : throw new IOException($"{what}: {Marshal.GetPInvokeErrorMessage((int)-result)}");

    /// <summary>Makes a call whose first arguments are a folder's descriptor and a null-terminated path.</summary>
    public static long At(string name, long folder, byte[] path, long a = 0, long b = 0, long c = 0)
    {
        fixed (byte* text = path)
        {
            return Call(name, folder, (long)text, a, b, c);
        }
    }

    public static long Between(string name, long folder, byte[] path, long newFolder, byte[] newPath)
    {
        fixed (byte* text = newPath)
        {
            return At(name, folder, path, newFolder, (long)text);
        }
    }

    public static byte[] Text(string text) => Encoding.UTF8.GetBytes($"{text}\0");

    public static SafeFileHandle Own(long descriptor) => new((nint)descriptor, ownsHandle: true);

    public static int Number(this SafeHandle file) => (int)file.DangerousGetHandle();

    /// <summary>Returns null if the file cannot be opened.</summary>
    public static SafeFileHandle? Open(string path, int flags = PathOnly) =>
        At("openat", CurrentFolder, Text(path), flags | CloseOnExec) is >= 0 and var file ? Own(file) : null;

    public static string? PathOf(SafeFileHandle file) => new FileInfo($"/proc/self/fd/{file.Number()}").LinkTarget;

    /// <summary>Resolves all symbolic links. Returns null if the path does not exist.</summary>
    public static string? RealPath(string path)
    {
        using SafeFileHandle? file = Open(path);
        return file is null ? null : PathOf(file);
    }

    public static bool IsBelow(string path, string folder) =>
        path != folder && path.StartsWith($"{folder.TrimEnd('/')}/", StringComparison.Ordinal);

    public static long Stat(long folder, byte[] name, bool follows, out FileStatus status)
    {
        const int KeepLink = 0x100, EmptyPath = 0x1000, BasicFields = 0x7ff;
        FileStatus found = default;
        long result = At("statx", folder, name, EmptyPath | (follows ? 0 : KeepLink), BasicFields, (long)&found);
        status = found;
        return result;
    }

    /// <summary>Lists a newly opened folder. Names are null-terminated bytes, because they need not be valid UTF-8.</summary>
    public static List<byte[]> List(SafeFileHandle folder)
    {
        const int BufferBytes = 8192, LengthAt = 16, NameAt = 19;
        byte* buffer = stackalloc byte[BufferBytes];
        List<byte[]> names = [];
        while (Call("getdents64", folder.Number(), (long)buffer, BufferBytes) is > 0 and var filled)
        {
            for (byte* entry = buffer; entry < buffer + filled; entry += *(ushort*)(entry + LengthAt))
            {
                ReadOnlySpan<byte> name = MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + NameAt);
                if (!name.SequenceEqual("."u8) && !name.SequenceEqual(".."u8))
                {
                    names.Add([.. name, 0]);
                }
            }
        }

        return names;
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static partial long Invoke(long number, long a, long b, long c, long d, long e);
}

/// <summary>The fields of <c>struct statx</c> that the sandbox reads.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal struct FileStatus
{
    [FieldOffset(16)] public uint Links;
    [FieldOffset(20)] public uint Owner;
    [FieldOffset(28)] public ushort Mode;
    [FieldOffset(32)] public ulong Inode;
    [FieldOffset(40)] public long Length;
    [FieldOffset(48)] public long Blocks;
    [FieldOffset(136)] public ulong Device;

    public readonly bool IsFolder => Mode >> 12 == 4;

    public readonly long Bytes => Blocks * 512;
}
