using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace FedActors.Learning.Sandbox;

/// <summary>The node's end of one process's sandbox. It gives the launcher its rules, and then runs the broker.</summary>
internal sealed unsafe class BuiltInSandbox(Confinement needs, string address, string scratch, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan LaunchMax = TimeSpan.FromMinutes(2);

    private readonly SafeFileHandle _socket = UnixSocket.Create();
    private readonly LandlockRules _rules = new(needs.Options.LandlockVersion);
    private readonly CancellationTokenSource _ended = new();
    private Thread? _broker;

    /// <summary>The folder that the confined processes see as /dev/shm.</summary>
    public ScratchFolder Memory { get; } = new(ScratchFolder.MemoryRoot, time);

    public void Listen() => UnixSocket.Listen(_socket, address);

    /// <summary>Returns once every restriction is in force.</summary>
    /// <exception cref="IOException">A part of the sandbox is unavailable.</exception>
    public void Confine(Process launcher, ProcessGroup group, int sharedFile, long memoryBytesMax)
    {
        Await(_socket, launcher);
        using SafeFileHandle link = Linux.Own(Linux.Require("accept4", _socket.Number(), 0, 0, Linux.CloseOnExec));
        _socket.Dispose();
        using SafeFileHandle inspected = Linux.Open($"/proc/{launcher.Id}/mem", flags: 0)
            ?? throw new IOException("the node may not inspect its own child processes");
        _rules.Allow(needs, scratch, launcher.Id);
        SetLimits(launcher.Id, memoryBytesMax);
        UnixSocket.Send(link, SeccompFilter.For(launcher.Id, needs.Options.LandlockVersion), _rules.Handle.Number(), sharedFile);
        Await(link, launcher);
        SafeFileHandle listener = UnixSocket.Receive(link).Files is [var file] ? Linux.Own(file)
            : throw new IOException("the launcher failed");
        _broker = new Thread(() =>
        {
            using (listener)
            {
                new CallBroker(group, scratch, Memory).Serve(listener, _ended.Token);
            }
        }) { IsBackground = true, Name = "sandbox-broker" };
        _broker.Start();
    }

    public void Dispose()
    {
        _ended.Cancel();
        _broker?.Join();
        _socket.Dispose();
        _rules.Dispose();
        Memory.Dispose();
    }

    private static void Lower(int process, int resource, long most)
    {
        ulong* limits = stackalloc ulong[2];
        Linux.Require("prlimit64", process, resource, 0, (long)limits);
        (limits[0], limits[1]) = (Math.Min(limits[0], (ulong)most), Math.Min(limits[1], (ulong)most));
        Linux.Require("prlimit64", process, resource, (long)limits);
    }

    /// <summary>Bounds what the processes can take between two measurements, and keeps rows out of core dumps.</summary>
    private void SetLimits(int process, long memoryBytesMax)
    {
        const int FileSize = 1, CoreSize = 4, UserThreads = 6, OpenFiles = 7;
        long machineThreads = long.Parse(File.ReadAllText("/proc/loadavg").Split(' ', '/')[4], CultureInfo.InvariantCulture);
        Lower(process, FileSize, 2 * Math.Max(memoryBytesMax, needs.Options.DiskBytesMax));
        Lower(process, CoreSize, 0);
        Lower(process, UserThreads, machineThreads + (2L * needs.Options.ThreadsMax));
        Lower(process, OpenFiles, 1 << 16);

        // If the machine runs out of memory, Linux ends the trainer before the node.
        using SafeFileHandle? score = Linux.Open($"/proc/{process}/oom_score_adj", flags: 1);
        Linux.Check(score is null ? -Linux.Denied : Linux.At("write", score.Number(), Linux.Text("1000"), 4), "oom_score_adj");
    }

    private void Await(SafeFileHandle socket, Process launcher)
    {
        long began = time.GetTimestamp();
        while (UnixSocket.Wait(socket, milliseconds: 100) == 0)
        {
            if (launcher.HasExited || time.GetElapsedTime(began) > LaunchMax)
            {
                throw new IOException("the launcher did not answer");
            }
        }
    }
}
