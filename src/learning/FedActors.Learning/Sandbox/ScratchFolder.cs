using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>A private temporary folder, whose names, modes and depth are chosen by untrusted code.</summary>
internal sealed class ScratchFolder : IDisposable
{
    public const string MemoryRoot = "/dev/shm";
    public const int EntriesMax = 100_000;

    private const string Prefix = "fedactors-scratch-";
    private const int DepthMax = 64, OwnerOnly = 0x1c0, LockAtOnce = 6, RemoveFolder = 0x200;

    // The folder is locked while it is in use. Null on other systems than Linux.
    private readonly SafeFileHandle? _folder;

    public ScratchFolder(string root, TimeProvider time)
    {
        if (!SystemCalls.AreKnown)
        {
            Path = Directory.CreateTempSubdirectory(Prefix).FullName;
            return;
        }

        RemoveAbandoned(root, time);
        Path = $"{Linux.RealPath(root)}/{Prefix}{RandomNumberGenerator.GetHexString(10, lowercase: true)}";
        Linux.Check(Linux.At("mkdirat", Linux.CurrentFolder, Linux.Text(Path), OwnerOnly), Path);
        _folder = TryLock(Path) ?? throw new IOException($"{Path} cannot be locked");
    }

    /// <summary>The temporary folder, unless sockets below it would exceed the 107 bytes of an address.</summary>
    public static string DiskRoot =>
        SystemCalls.AreKnown && Linux.RealPath(System.IO.Path.GetTempPath()) is { Length: <= 36 } path ? path : "/tmp";

    public string Path { get; }

    public int Descriptor => _folder!.Number();

    /// <summary>Returns the bytes in use, or null if the content is unreadable, too deep or has too many entries.</summary>
    public long? Measure()
    {
        int entries = 0;
        return Sum(Descriptor, Linux.Text("."), depth: 0);

        long? Sum(int parent, byte[] name, int depth)
        {
            if (Linux.Stat(parent, name, follows: false, out FileStatus status) == -Linux.Denied
                || ++entries > EntriesMax || depth > DepthMax)
            {
                return null;
            }

            long opened = status.IsFolder ? OpenFolder(parent, name) : -Linux.NotFound;
            using SafeFileHandle? folder = opened < 0 ? null : Linux.Own(opened);
            long? bytes = opened == -Linux.Denied ? null : status.Bytes;
            foreach (byte[] entry in folder is null ? [] : Linux.List(folder))
            {
                bytes += bytes is null ? 0 : Sum(folder!.Number(), entry, depth + 1);
            }

            return bytes;
        }
    }

    /// <summary>Frees the space, and keeps the folder. Linux only.</summary>
    public void Clear() => Empty(_folder!);

    public void Dispose()
    {
        if (_folder is not null)
        {
            Remove(Path, _folder);
            _folder.Dispose();
            return;
        }

        try
        {
            Directory.Delete(Path, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A file that is still open is left to the system's cleaning of temporary files.
        }
    }

    private static long OpenFolder(int parent, byte[] name) =>
        Linux.At("openat", parent, name, Linux.FolderOnly | Linux.NoFollow | Linux.CloseOnExec);

    private static SafeFileHandle? TryLock(string path)
    {
        SafeFileHandle? folder = Linux.Open(path, Linux.FolderOnly | Linux.NoFollow);
        if (folder is not null && Linux.Stat(folder.Number(), [0], follows: false, out FileStatus status) == 0
            && status.Owner == Linux.Call("geteuid") && Linux.Call("flock", folder.Number(), LockAtOnce) == 0)
        {
            return folder;
        }

        folder?.Dispose();
        return null;
    }

    /// <summary>Removes the folders of killed nodes. A new folder is spared, because its owner is about to lock it.</summary>
    private static void RemoveAbandoned(string root, TimeProvider time)
    {
        DateTime recently = time.GetUtcNow().UtcDateTime.AddMinutes(-1);
        foreach (string path in Directory.GetDirectories(root, $"{Prefix}*"))
        {
            using SafeFileHandle? folder = Directory.GetLastWriteTimeUtc(path) < recently ? TryLock(path) : null;
            if (folder is not null)
            {
                Remove(path, folder);
            }
        }
    }

    private static void Remove(string path, SafeFileHandle folder)
    {
        Empty(folder);
        Linux.At("unlinkat", Linux.CurrentFolder, Linux.Text(path), RemoveFolder);
    }

    /// <summary>Moves each inner folder to the top before emptying it, so that depth needs no stack and no long path.</summary>
    private static void Empty(SafeFileHandle top)
    {
        var waiting = new Stack<byte[]>([Linux.Text(".")]);
        while (waiting.TryPop(out byte[]? name))
        {
            using SafeFileHandle? folder = OpenFolder(top.Number(), name) is >= 0 and var opened ? Linux.Own(opened) : null;
            foreach (byte[] entry in folder is null ? [] : Linux.List(folder))
            {
                const int IsFolder = 21;
                if (Linux.At("unlinkat", folder!.Number(), entry) == -IsFolder)
                {
                    waiting.Push(Linux.Text(RandomNumberGenerator.GetHexString(16)));
                    Linux.At("fchmodat", folder!.Number(), entry, OwnerOnly);
                    Linux.Between("renameat", folder!.Number(), entry, top.Number(), waiting.Peek());
                }
            }

            Linux.At("unlinkat", top.Number(), name, RemoveFolder);
        }
    }
}
