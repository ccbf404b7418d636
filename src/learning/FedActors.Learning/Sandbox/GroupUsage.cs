using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>What some processes use together at one moment, according to /proc.</summary>
internal sealed class GroupUsage
{
    /// <summary>Each open file is inspected, so more of them would delay the enforcement of every limit.</summary>
    public const int DescriptorsMax = 100_000;

    private readonly List<string> _running = [];
    private readonly Dictionary<(ulong Device, ulong Inode), long> _unlinked = [];
    private readonly long _resident;
    private readonly ulong _disk;

    public GroupUsage(int[] processes, ScratchFolder scratch)
    {
        Linux.Stat(scratch.Descriptor, [0], follows: false, out FileStatus folder);
        _disk = folder.Device;
        foreach (int process in processes)
        {
            if (FindThread(process) is ({ } thread, var status))
            {
                _running.Add(thread);
                Threads += Field(status, "Threads");
                _resident += (Field(status, "VmRSS") + Field(status, "VmSwap")) << 10;
                AddUnlinked($"{thread}/fd");
            }
        }
    }

    public long Threads { get; }

    /// <summary>The number of open files. Counting stops above <see cref="DescriptorsMax"/>.</summary>
    public int Descriptors { get; private set; }

    /// <summary>The size of the deleted scratch files that are still open.</summary>
    public long UnlinkedDiskBytes => _unlinked.Where(file => file.Key.Device == _disk).Sum(file => file.Value);

    public static bool IsRunning(int process) => FindThread(process).Folder is not null;

    /// <summary>
    /// Returns the memory in use, or an upper bound of it that is within the limit. Workers share most pages with their parent,
    /// but counting each page once is slow.
    /// </summary>
    /// <param name="named">The size of the named shared memory.</param>
    public long MemoryBytes(long named, long limit)
    {
        long files = named + _unlinked.Values.Sum() - UnlinkedDiskBytes;
        if (_resident + files <= limit)
        {
            return _resident + files;
        }

        string[] shares = [.. _running.Select(thread => Read($"{thread}/smaps_rollup"))];
        long Total(string name) => shares.Sum(text => Field(text, name)) << 10;
        return Total("Pss") + Total("SwapPss") + Math.Max(0, files - Total("Pss_Shmem"));
    }

    /// <summary>A process whose first thread has exited shows its memory and files only through another thread.</summary>
    private static (string? Folder, string Status) FindThread(int process)
    {
        using SafeFileHandle? threads = Linux.Open($"/proc/{process}/task", Linux.FolderOnly);
        return (threads is null ? [] : Linux.List(threads))
            .Select(name => $"/proc/{process}/task/{Encoding.ASCII.GetString(name).TrimEnd('\0')}")
            .Select(folder => (Folder: (string?)folder, Status: Read($"{folder}/status")))
            .FirstOrDefault(thread => Field(thread.Status, "VmSize") > 0);
    }

    private static long Field(string text, string name)
    {
        int at = text.IndexOf($"\n{name}:", StringComparison.Ordinal);
        ReadOnlySpan<char> rest = at < 0 ? "0\n" : text.AsSpan(at + name.Length + 2).TrimStart();
        return long.Parse(rest[..rest.IndexOfAny(' ', '\n')], CultureInfo.InvariantCulture);
    }

    /// <summary>Returns nothing if the process has ended. File.ReadAllText would fail on a file that the process locks.</summary>
    private static string Read(string path)
    {
        using SafeFileHandle? file = Linux.Open(path, flags: 0);
        byte[] buffer = ArrayPool<byte>.Shared.Rent(1 << 16);
        long length = file is null ? 0 : Linux.At("read", file.Number(), buffer, buffer.Length);
        string text = Encoding.ASCII.GetString(buffer, 0, (int)Math.Max(0, length));
        ArrayPool<byte>.Shared.Return(buffer);
        return text;
    }

    private void AddUnlinked(string path)
    {
        using SafeFileHandle? folder = Descriptors > DescriptorsMax ? null : Linux.Open(path, Linux.FolderOnly);
        foreach (byte[] name in folder is null ? [] : Linux.List(folder))
        {
            if (++Descriptors <= DescriptorsMax
                && Linux.Stat(folder!.Number(), name, follows: true, out FileStatus file) == 0 && file.Links == 0)
            {
                _unlinked[(file.Device, file.Inode)] = file.Bytes;
            }
        }
    }
}
