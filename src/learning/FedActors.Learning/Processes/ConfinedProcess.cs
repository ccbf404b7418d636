using System.ComponentModel;

namespace FedActors.Learning.Processes;

/// <summary>A confined trainer with all processes that it starts. Their limits also hold between requests.</summary>
internal sealed class ConfinedProcess : ChildProcess
{
    private const int LookMilliseconds = 200;

    private static readonly TimeSpan WrapperEndMax = TimeSpan.FromSeconds(2);

    private readonly ConfinedLaunch _launch;
    private readonly SandboxOptions _options;
    private readonly long _memoryBytesMax;
    private readonly CancellationTokenSource _ended;
    private readonly Thread _watcher;
    private int _disposals;

    private ConfinedProcess(ConfinedLaunch launch, Confinement needs, long memoryBytesMax)
        : base(launch.Start())
    {
        (_launch, _options, _memoryBytesMax) = (launch, needs.Options, memoryBytesMax);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(needs.Ended);
        _watcher = new Thread(Watch) { IsBackground = true, Name = "sandbox-watch" };
        _watcher.Start();
    }

    /// <summary>The memory that the node created for vectors; null if they travel through the pipe.</summary>
    public SharedVectors? Shared => _launch.Shared;

    /// <inheritdoc cref="ConfinedLaunch.Work"/>
    public string Work => _launch.Work;

    /// <exception cref="TrainerException">The sandbox is unavailable, even in part. The code has not run.</exception>
    public static ConfinedProcess Start(TrainerCommand command, Confinement needs, TimeProvider time)
    {
        if (needs.Options.Flaw() is { } flaw)
        {
            throw new TrainerException(flaw, isOver: true) { Kind = TrainerFailure.Sandbox };
        }

        ConfinedLaunch? launch = null;
        try
        {
            return new ConfinedProcess(launch = new ConfinedLaunch(command, needs, time), needs, command.MemoryBytesMax);
        }
        catch (Exception error) when (error is IOException or Win32Exception or UnauthorizedAccessException)
        {
            launch?.Dispose();
            throw new TrainerException(
                $"the trainer cannot be started with {needs.Options.Summary}: {error.Message.TrimEnd('.')}. "
                + "See docs/reference/site-code.md#the-sandbox",
                isOver: true) { Kind = TrainerFailure.Sandbox };
        }
    }

    /// <summary>Lets the trainer fill a scratch file that the node already has open, and copies it out of its reach.</summary>
    public void ReceiveFile(string target, Action<string> write)
    {
        string path = Path.Combine(Directory.CreateDirectory(_launch.Scratch).FullName, Path.GetRandomFileName());
        using var source = new FileStream(
            path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, 0, FileOptions.DeleteOnClose);
        write(path);
        using FileStream copy = File.Create(target);
        var piece = new byte[1 << 16];
        while (source.Read(piece) is > 0 and var count)
        {
            if (Math.Max(source.Length, source.Position) > _options.DiskBytesMax)
            {
                throw new TrainerException("the saved tensors exceed trainer.sandbox.disk-max", isOver: false)
                {
                    Kind = TrainerFailure.Disk,
                };
            }

            copy.Write(piece, 0, count);
        }
    }

    public override void Kill()
    {
        try
        {
            // A container's client can pass on SIGTERM, but not SIGKILL.
            if (_options.Kind == SandboxKind.Wrapper && !HasExited && _launch.Group?.AskToEnd() == true)
            {
                WaitForExit(WrapperEndMax);
            }

            // Without the built-in sandbox, a descendant may have left the group.
            if (_launch.Sandbox is null)
            {
                base.Kill();
            }
        }
        catch (Exception error) when (error is InvalidOperationException or Win32Exception or AggregateException)
        {
            // The process has exited, or belongs to a wrapper's other user.
        }

        _launch.Group?.Kill();
    }

    public override void Dispose()
    {
        if (Interlocked.Increment(ref _disposals) == 1)
        {
            _ended.Cancel();
            _watcher.Join();
            _ended.Dispose();
            _launch.Dispose();
            Output.Dispose();
            base.Dispose();
        }
    }

    private void Watch()
    {
        try
        {
            while (!_ended.Token.WaitHandle.WaitOne(LookMilliseconds) && !HasExited)
            {
                if (_launch.Group is { } group && FindExcess(group.Members()) is { } excess)
                {
                    Terminate(excess);
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Terminate(new(TrainerFailure.Sandbox, $"its use of the machine could not be measured: {error.Message}"));
        }

        if (!HasExited)
        {
            Terminate(new(TrainerFailure.Crash, "its run has ended"));
        }

        // Its other processes would keep the pipes open.
        Kill();
        if (!_ended.IsCancellationRequested)
        {
            _launch.Clear();
        }
    }

    private Termination? FindExcess(int[] members)
    {
        if (members.Length > _options.ProcessesMax)
        {
            return new(TrainerFailure.Processes,
                $"it had {members.Length} processes; the limit is {_options.ProcessesMax} (trainer.sandbox.processes-max)");
        }

        var usage = new GroupUsage(members, _launch.Folder);
        long? named = _launch.Sandbox is { } sandbox ? sandbox.Memory.Measure() : 0;
        long memory = usage.MemoryBytes(named ?? 0, _memoryBytesMax);
        return usage.Threads > _options.ThreadsMax ? new(TrainerFailure.Processes,
                $"it had {usage.Threads} threads; trainer.sandbox.processes-max allows {_options.ThreadsMax}")
            : usage.Descriptors > GroupUsage.DescriptorsMax
                ? new(TrainerFailure.Processes, $"its processes had more than {GroupUsage.DescriptorsMax} open files")
            : memory > _memoryBytesMax ? Termination.OfMemory(memory, _memoryBytesMax)
            : named is null || _launch.Folder.Measure() + usage.UnlinkedDiskBytes - _launch.CopiedBytes is not { } disk
                ? new(TrainerFailure.Disk,
                $"its scratch space had more than {ScratchFolder.EntriesMax} files, or folders that are unreadable or too deep")
            : disk > _options.DiskBytesMax ? new(TrainerFailure.Disk,
                $"it used {disk >> 20} MB of scratch space; the limit is {_options.DiskBytesMax >> 20} MB "
                + "(trainer.sandbox.disk-max)")
            : null;
    }
}
