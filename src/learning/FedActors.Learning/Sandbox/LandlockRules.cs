using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>The files that a confined process may use, as a Landlock ruleset. Everything that is not added is denied.</summary>
internal sealed unsafe class LandlockRules : IDisposable
{
    /// <summary>The first Landlock versions that control truncation, signals and named Unix sockets.</summary>
    public const int TruncateVersion = 3, SignalsVersion = 6, SocketsVersion = 9;

    private static readonly string[] SystemFiles =
    [
        "/bin", "/sbin", "/lib", "/lib64", "/usr/bin", "/usr/sbin", "/usr/lib", "/usr/lib64", "/usr/libexec", "/usr/include",
        "/usr/local/lib", "/usr/local/lib64", "/usr/share/zoneinfo", "/usr/share/locale", "/usr/share/fonts", "/nix/store",
        "/etc/ld.so.cache", "/etc/localtime", "/etc/os-release", "/etc/passwd", "/etc/group", "/etc/nsswitch.conf",
        "/etc/mime.types", "/etc/ssl/openssl.cnf", "/etc/pki/tls/openssl.cnf", "/etc/crypto-policies",
        "/usr/share/crypto-policies", "/proc/cpuinfo", "/proc/meminfo", "/proc/stat", "/proc/sys/vm", "/sys/devices/system",
        "/sys/kernel/mm", "/sys/fs/cgroup/cpu.max", "/sys/fs/cgroup/memory.max", "/dev/random", "/dev/urandom",
        "/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "/sys/fs/cgroup/cpu/cpu.cfs_period_us",
        "/sys/fs/cgroup/memory/memory.limit_in_bytes",
    ];

    private static readonly string[] GpuFiles =
    [
        "/usr/local/cuda", "/proc/driver/nvidia", "/proc/driver/nvidia-uvm", "/proc/devices", "/proc/modules",
        "/sys/module/nvidia", "/sys/module/nvidia_uvm", "/sys/bus/pci",
    ];

    private readonly Access _handled;

    // Linux forgets an unused entry of /proc, and its rule with it, so these entries stay open.
    private readonly List<SafeFileHandle> _pinned = [];

    public LandlockRules(int version)
    {
        _handled = ChooseHandled(version);
        Handle = Linux.Own(Linux.Check(CreateRuleset(version), "landlock_create_ruleset"));
    }

    [Flags]
    private enum Access
    {
        Execute = 1, WriteFile = 2, ReadFile = 4, List = 8, RemoveFolder = 1 << 4, RemoveFile = 1 << 5, MakeFolder = 1 << 7,
        MakeFile = 1 << 8, MakeSocket = 1 << 9, Refer = 1 << 13, Truncate = 1 << 14, Connect = 1 << 16,
        FirstVersion = Refer - 1,
        Read = Execute | ReadFile | List,
        Write = ReadFile | WriteFile | Truncate,

        // The code can create no symbolic links, devices or named pipes.
        Scratch = Write | List | RemoveFolder | RemoveFile | MakeFolder | MakeFile | MakeSocket | Refer | Connect,
    }

    /// <summary>The latest Landlock version whose features the kernel accepts; 0 if it has none.</summary>
    public static int KernelVersion =>
        SystemCalls.AreKnown ? FindVersion((int)Linux.Call("landlock_create_ruleset", 0, 0, 1), IsAccepted) : 0;

    public SafeFileHandle Handle { get; }

    /// <summary>Steps down from the reported version, because some vendors' kernels lack a part of what they report.</summary>
    public static int FindVersion(int reported, Func<int, bool> isAccepted)
    {
        int version = Math.Max(0, reported);
        while (version > 0 && !isAccepted(version))
        {
            version--;
        }

        return version;
    }

    public void Allow(Confinement needs, string scratch, int process)
    {
        string[] all = [.. needs.Options.Hidden(), .. needs.Options.DataSets.Select(SandboxOptions.Resolve)];
        string[] gpus = needs.MayUseGpu ? new GpuDevices().Prepare() : [];
        AddReadable([.. SystemFiles, .. gpus.Length > 0 ? GpuFiles : [], .. needs.Readable, needs.Code, $"/proc/{process}"], all);
        AddReadable(needs.Options.Files, needs.Options.ResolveFiles().Hidden);
        Add(needs.Listable.Append(needs.Code), Access.List);
        Add([scratch], Access.Scratch);
        Add(["/dev/null", "/dev/zero", "/dev/full", .. gpus], Access.Write);

        // CUDA fails unless it can name its threads.
        Add(gpus.Length > 0 ? [$"/proc/{process}/task"] : [], Access.Write);
    }

    public void Dispose()
    {
        Handle.Dispose();
        _pinned.ForEach(file => file.Dispose());
    }

    private static Access ChooseHandled(int version) => Access.FirstVersion | (version >= 2 ? Access.Refer : 0)
        | (version >= TruncateVersion ? Access.Truncate : 0) | (version >= SocketsVersion ? Access.Connect : 0);

    private static long CreateRuleset(int version)
    {
        const ulong AbstractSocketsAndSignals = 3;
        ulong scopes = version >= SignalsVersion ? AbstractSocketsAndSignals : 0;
        ulong* attributes = stackalloc ulong[] { (ulong)ChooseHandled(version), 0, scopes };
        return Linux.Call("landlock_create_ruleset", (long)attributes, 3 * sizeof(ulong));
    }

    /// <summary>Only the errors for unknown features count. A shortage of descriptors must not weaken the sandbox.</summary>
    private static bool IsAccepted(int version)
    {
        const int TooBig = 7;
        long result = CreateRuleset(version);
        using SafeFileHandle? ruleset = result < 0 ? null : Linux.Own(result);
        return -result is not (Linux.Invalid or TooBig);
    }

    /// <summary>Landlock has no rules that deny, so a folder with a hidden path below it is allowed entry by entry.</summary>
    private void AddReadable(IEnumerable<string> paths, string[] hidden)
    {
        foreach (string path in paths.Select(Linux.RealPath).OfType<string>().Except(hidden))
        {
            string[] below = [.. hidden.Where(each => Linux.IsBelow(each, path))];
            if (below.Length == 0)
            {
                Add([path], Access.Read);
                continue;
            }

            // The right to list a folder extends to all folders below it.
            Add(below.Any(Directory.Exists) ? [] : [path], Access.List);
            var withoutLinks = new EnumerationOptions { AttributesToSkip = FileAttributes.ReparsePoint };
            AddReadable(Directory.GetFileSystemEntries(path, "*", withoutLinks), below);
        }
    }

    private void Add(IEnumerable<string> paths, Access access)
    {
        const int PathBeneath = 1;
        long* rule = stackalloc long[2];
        foreach (string path in paths)
        {
            using SafeFileHandle? file = Linux.Open(path);
            if (file is null)
            {
                continue;
            }

            rule[0] = (long)(access & _handled & (Directory.Exists(path) ? _handled : Access.Write | Access.Execute));
            rule[1] = file.Number();
            Linux.Check(Linux.Call("landlock_add_rule", Handle.Number(), PathBeneath, (long)rule), $"Landlock's rule for {path}");
            if ((Linux.IsBelow(path, "/proc") || Linux.IsBelow(path, "/sys")) && Linux.Open(path) is { } pinned)
            {
                _pinned.Add(pinned);
            }
        }
    }
}
