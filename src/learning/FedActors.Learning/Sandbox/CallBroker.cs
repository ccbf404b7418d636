using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>
/// Answers the system calls that neither Landlock nor a filter can decide. The caller can change its memory at any time, so the
/// broker acts only on its own copy of a path, and lets a call proceed only if any path would be safe.
/// </summary>
/// <param name="memory">The private folder that stands in for /dev/shm. Only the broker can create files in it.</param>
internal sealed class CallBroker(ProcessGroup group, string scratch, ScratchFolder memory)
{
    /// <summary>Answers calls until the last confined process has ended. Without a listener, such calls fail.</summary>
    public void Serve(SafeFileHandle listener, CancellationToken ended)
    {
        // Since Linux 6.6, the caller and the broker can take turns on one processor, which is faster.
        const int SetFlagsRequest = 0x40082104, SameProcessor = 1, Readable = 1;
        Linux.Call("ioctl", listener.Number(), SetFlagsRequest, SameProcessor);
        while (!ended.IsCancellationRequested && UnixSocket.Wait(listener, milliseconds: 500) is (0 or Readable) and var events)
        {
            if (events == Readable && BrokeredCall.Receive(listener) is { } call)
            {
                try
                {
                    call.Answer(Decide(call));
                }
                catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidOperationException)
                {
                    call.Answer(-Linux.Denied);
                }
            }
        }
    }

    /// <summary>Returns the name of a file directly in /dev/shm, or null for any other path.</summary>
    private static byte[]? SharedName(BrokeredCall call, int argument) =>
        call.PathAt(call[argument], lengthMax: 300).Split('/') is ["", "dev", "shm", not ("" or "." or "..") and var name]
            ? Linux.Text(name) : null;

    private long Decide(BrokeredCall call) => call.Name switch
    {
        "open" => Open(call, 0),
        "openat" => Open(call, 1),
        "link" => Link(call, 0, 1),
        "linkat" => Link(call, 1, 3),
        "unlink" => Unlink(call, 0),
        "unlinkat" => Unlink(call, 1),
        "chmod" => SkipInScratch(call, Linux.CurrentFolder, call.PathAt(call[0])),
        "fchmod" => SkipInScratch(call, (int)call[0], ""),
        "fchmodat" or "utimensat" => SkipInScratch(call, (int)call[0], call.PathAt(call[1])),
        "connect" => Connect(call),
        "fallocate" => SkipWithinFile(call),

        // The first argument of the remaining calls is a process or a thread.
        _ => group.Check((int)call[0]) is < 0 and var error ? error : BrokeredCall.Proceed,
    };

    private long Open(BrokeredCall call, int path)
    {
        const int Modes = 3, Create = 0x40, Truncate = 0x200, OwnerOnly = 0x180;
        if (SharedName(call, path) is not { } name)
        {
            return BrokeredCall.Proceed;
        }

        int flags = (int)call[path + 1], kept = flags & (Modes | Create | Truncate | Linux.Exclusive);
        long opened = Linux.At("openat", memory.Descriptor, name, kept | Linux.NoFollow | Linux.CloseOnExec, OwnerOnly);
        using SafeFileHandle? file = opened < 0 ? null : Linux.Own(opened);
        return file is null ? opened : call.Return(file, flags);
    }

    private long Link(BrokeredCall call, int from, int to) =>
        (SharedName(call, from), SharedName(call, to)) is ({ } old, { } name)
            ? Linux.Between("linkat", memory.Descriptor, old, memory.Descriptor, name) : BrokeredCall.Proceed;

    private long Unlink(BrokeredCall call, int path) =>
        SharedName(call, path) is { } name ? Linux.At("unlinkat", memory.Descriptor, name) : BrokeredCall.Proceed;

    /// <summary>Landlock does not protect modes and times, so they never change. Copying a file must still succeed.</summary>
    private long SkipInScratch(BrokeredCall call, int folder, string path)
    {
        using SafeFileHandle? file = Find(call, folder, path);
        return file is null ? -Linux.NotFound : IsInScratch(file) ? 0 : -Linux.NotPermitted;
    }

    /// <summary>Reserves nothing. PyTorch has already set the file's length, and otherwise the C library writes it.</summary>
    private static long SkipWithinFile(BrokeredCall call) =>
        Linux.Stat(Linux.CurrentFolder, Linux.Text($"/proc/{call.Thread}/fd/{(int)call[0]}"), follows: true, out var file) == 0
            && (Int128)call[2] + call[3] <= file.Length ? 0 : -Linux.Unsupported;

    /// <summary>Connects to a socket in the scratch folder, over which a data loader's workers pass their batches.</summary>
    private long Connect(BrokeredCall call)
    {
        const int PathAt = 2, PathMax = 108;
        string path = call.PathAt(call[1] + PathAt, Math.Clamp((int)call[2] - PathAt, 0, PathMax));
        using SafeFileHandle? target = path.Length == 0 ? null : Find(call, Linux.CurrentFolder, path);
        if (target is null || !IsInScratch(target))
        {
            return -Linux.Denied;
        }

        int flags = Convert.ToInt32(File.ReadLines($"/proc/{call.Thread}/fdinfo/{(int)call[0]}")
            .First(line => line.StartsWith("flags:", StringComparison.Ordinal)).Split('\t')[1], fromBase: 8);
        using SafeFileHandle socket = UnixSocket.Create(Linux.NonBlocking);
        long result = 0;
        SpinWait.SpinUntil(
            () => (result = UnixSocket.Connect(socket, $"/proc/self/fd/{target.Number()}")) != -Linux.TryAgain,
            TimeSpan.FromSeconds(1));
        Linux.Require("fcntl", socket.Number(), Linux.SetFlags, flags & Linux.NonBlocking);
        return result < 0 ? result : call.Replace((int)call[0], socket, flags);
    }

    private static SafeFileHandle? Find(BrokeredCall call, int folder, string path) =>
        Linux.Open(Path.Combine($"/proc/{call.Thread}", folder == Linux.CurrentFolder ? "cwd" : $"fd/{folder}", path));

    private bool IsInScratch(SafeFileHandle file) => Linux.PathOf(file) is { } path && Linux.IsBelow($"{path}/", scratch);
}
