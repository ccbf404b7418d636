using System.Runtime.InteropServices;

namespace FedActors.Seed.Tests.Operations;

/// <summary>Asks Linux whether any process has opened a folder or a file in it.</summary>
internal sealed partial class OpenedFiles : IDisposable
{
    private const int NonBlocking = 0x800, CloseOnExec = 0x80000, Opened = 0x20;

    private readonly int _watch;

    public OpenedFiles(string folder)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Watching for opened files needs Linux's inotify.");
        _watch = Create(NonBlocking | CloseOnExec);
        Assert.True(_watch >= 0 && Watch(_watch, folder, Opened) >= 0);
    }

    /// <summary>Whether anything has been opened since the last call.</summary>
    public bool Any()
    {
        byte[] events = new byte[1 << 16];
        return Read(_watch, events, events.Length) > 0;
    }

    public void Dispose() => _ = Close(_watch);

    [LibraryImport("libc", EntryPoint = "inotify_init1")]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "inotify_add_watch", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Watch(int watch, string path, int events);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int watch, [Out] byte[] buffer, nint length);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int watch);
}
