namespace FedActors.Learning.Sandbox;

/// <summary>
/// The system calls of a confined process, as a seccomp program. It covers what Landlock does not. A call that is not listed
/// fails as if the kernel lacked it, so that libraries fall back to older calls.
/// </summary>
internal sealed class SeccompFilter
{
    private const uint Allow = 0x7fff0000, AskBroker = 0x7fc00000, KillProcess = 0x80000000, Error = 0x50000;
    private const uint Skip = Error, Deny = Error | Linux.NotPermitted, NoTerminal = Error | 25, Unknown = Error | 38;
    private const uint Unsupported = Error | Linux.Unsupported;
    private const ushort Load = 0x20, And = 0x54, JumpIfEqual = 0x15, Return = 0x06;

    private static readonly Lazy<bool> Listens = new(TryListener);

    private readonly List<Instruction> _program = [];

    /// <summary>Whether a process can install a filter with a listener. A process can inherit only one, as under WSL 2.</summary>
    public static bool IsSupported => Listens.Value;

    public static byte[] For(int process, int landlock)
    {
        const uint ArchitectureAt = 4, NumberAt = 0, X64 = 0xc000003e, Arm64 = 0xc00000b7;
        var filter = new SeccompFilter();
        filter._program.AddRange(
            new Instruction(Load, 0, 0, ArchitectureAt), new(JumpIfEqual, 1, 0, SystemCalls.IsArm ? Arm64 : X64),
            new(Return, 0, 0, KillProcess), new(Load, 0, 0, NumberAt));
        filter.AddFiles(landlock);
        filter.AddDescriptors();
        filter.AddSockets(landlock);
        filter.AddProcesses(process, landlock);
        filter.Add(SystemCalls.Harmless, Allow);
        filter._program.Add(new(Return, 0, 0, Unknown));
        return MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(filter._program)).ToArray();
    }

    /// <summary>Installs a filter that allows everything, on a thread that then ends. It binds no other thread.</summary>
    private static unsafe bool TryListener()
    {
        const int NoNewPrivileges = 38, SetFilter = 1, NewListener = 8, KeepSpeculation = 4;
        long listener = -1;
        var thread = new Thread(() =>
        {
            var allow = new Instruction(Return, 0, 0, Allow);
            long* program = stackalloc long[] { 1, (long)&allow };
            Linux.Call("prctl", NoNewPrivileges, 1);
            listener = Linux.Call("seccomp", SetFilter, NewListener | KeepSpeculation, (long)program);
        });
        thread.Start();
        thread.Join();
        using IDisposable? closed = listener < 0 ? null : Linux.Own(listener);
        return listener >= 0;
    }

    private static Case Is(int argument, int value, uint action) => new(argument, -1, value, action);

    private static Case Has(int argument, int flags, uint action) => new(argument, flags, flags, action);

    private void AddFiles(int landlock)
    {
        const int Modes = 3, Truncate = 0x200;
        foreach ((string call, int flags) in new[] { ("open", 1), ("openat", 2) })
        {
            // Landlock does not check a file that is opened for neither reading nor writing, and its first versions let a
            // reader truncate. shm_open and sem_open use one of the last two flags.
            Add([call], Allow, Has(flags, Modes, Deny), new(flags, Modes | Truncate, Truncate, Deny),
                Has(flags, Linux.FolderOnly, Allow), Has(flags, Linux.NoFollow, AskBroker),
                Has(flags, Linux.Exclusive, AskBroker));
        }

        Add(["link", "linkat", "unlink", "unlinkat", "chmod", "fchmod", "fchmodat", "utimensat"], AskBroker);
        Add(["truncate"], landlock >= LandlockRules.TruncateVersion ? Allow : Deny);
        Add(["chown", "fchown", "lchown", "fchownat"], Deny);
        Add(["getxattr", "lgetxattr", "fgetxattr", "listxattr", "llistxattr", "flistxattr"], Unsupported);

        // Reserving space could fill the disk between two measurements.
        Add(["fallocate"], Unsupported, Is(1, 0, AskBroker));
    }

    private void AddDescriptors()
    {
        const int SetOwnerExtended = 15, SetLease = 1024, Notify = 1026, Unshare = 2, Driver = 0xff00;

        // A descriptor's owner receives signals, and a lease blocks other processes.
        Add(["fcntl"], Allow,
            Is(1, Linux.SetOwner, Deny), Is(1, SetOwnerExtended, Deny), Is(1, SetLease, Deny), Is(1, Notify, Deny));

        // 'T' has the requests for any descriptor, and the other two are NVIDIA's. File systems' requests bypass Landlock.
        Add(["ioctl"], NoTerminal, new(1, Driver, 'T' << 8, Allow), new(1, Driver, 'F' << 8, Allow), new(1, Driver, 0, Allow));
        Add(["close_range"], Allow, Has(2, Unshare, Deny));
    }

    private void AddSockets(int landlock)
    {
        const int Types = 0xf, Packets = 5;

        // A datagram socket could send to any address without connecting.
        Add(["socket", "socketpair"], Deny, Is(0, Linux.UnixFamily, Deny) with { IsNegated = true },
            new(1, Types, Linux.StreamSocket, Allow), new(1, Types, Packets, Allow));
        Add(["connect"], landlock >= LandlockRules.SocketsVersion ? Allow : AskBroker);
    }

    private void AddProcesses(int process, int landlock)
    {
        const int Namespaces = 0x7e020000, Sibling = 0x8000, NewThread = 0x10000, SharedFiles = 0x400;
        const int SetDumpable = 4, CoreScheduling = 62;

        // The node must find every process in one group, and all of a process's files in one table that it may read.
        Add(["setsid", "setpgid"], Skip);
        Add(["clone"], Allow, new(0, Namespaces | Sibling, 0, Deny, IsNegated: true),
            new(0, NewThread | SharedFiles, NewThread, Deny));
        Add(["prctl"], Allow, Is(0, SetDumpable, Deny), Is(0, CoreScheduling, Deny));

        Case[] itself = [Is(0, 0, Allow), Is(0, process, Allow)];
        Add(["kill", "tkill", "tgkill"], landlock >= LandlockRules.SignalsVersion ? Allow : AskBroker, itself);
        Add(["prlimit64", "sched_setaffinity", "sched_setscheduler", "sched_setparam"], AskBroker, itself);
        Add(["setpriority"], Deny, Is(0, 0, Deny) with { IsNegated = true }, Is(1, 0, Allow));
    }

    /// <summary>Adds calls whose action is that of the first matching case.</summary>
    private void Add(IEnumerable<string> calls, uint otherwise, params Case[] cases)
    {
        const int ArgumentsAt = 16;
        Instruction[] body =
        [
            .. cases.SelectMany(each => new Instruction[]
            {
                new(Load, 0, 0, (uint)(ArgumentsAt + (sizeof(long) * each.Argument))),
                new(And, 0, 0, (uint)each.Mask),
                new(JumpIfEqual, (byte)(each.IsNegated ? 1 : 0), (byte)(each.IsNegated ? 0 : 1), (uint)each.Value),
                new(Return, 0, 0, each.Action),
            }),
            new(Return, 0, 0, otherwise),
        ];
        foreach (string call in calls.Where(SystemCalls.Numbers.ContainsKey))
        {
            _program.Add(new(JumpIfEqual, 0, (byte)body.Length, (uint)SystemCalls.Numbers[call]));
            _program.AddRange(body);
        }
    }

    /// <summary>Compares the lower 32 bits of an argument. The kernel ignores the upper bits of those compared here.</summary>
    private readonly record struct Case(int Argument, int Mask, int Value, uint Action, bool IsNegated = false);

    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Operand);
}
