using System.Diagnostics;
using System.IO.Pipes;

namespace FedActors.Learning.Processes;

/// <summary>The operating-system handle and standard streams of a trainer process that FedActors started.</summary>
internal class ChildProcess(Process process, Stream input, Stream output, StreamReader errors) : IDisposable
{
    private Termination? _termination;

    public ChildProcess(Process started)
        : this(started, started.StandardInput.BaseStream, started.StandardOutput.BaseStream, started.StandardError)
    {
    }

    public int Id { get; } = process.Id;

    public Stream Input => input;

    public Stream Output => output;

    public StreamReader Errors => errors;

    public virtual bool HasExited => process.HasExited;

    /// <summary>The exit code; 128 plus the signal number if a signal ended the process.</summary>
    public virtual int ExitCode => process.ExitCode;

    public virtual bool WaitForExit(TimeSpan timeout) => process.WaitForExit(timeout);

    /// <summary>The first reason for which the node killed the process; null if there was none.</summary>
    public Termination? Termination => Volatile.Read(ref _termination);

    public virtual void Kill() => process.Kill(entireProcessTree: true);

    public void Terminate(Termination why)
    {
        Interlocked.CompareExchange(ref _termination, why, null);
        Kill();
    }

    /// <summary>
    /// Returns the resident set size in bytes. On Linux, this reads /proc/PID/statm directly, because .NET would read one file
    /// per thread.
    /// </summary>
    public long MemoryHeld()
    {
        if (OperatingSystem.IsLinux())
        {
            return long.Parse(
                File.ReadAllText($"/proc/{Id}/statm").Split(' ')[1], CultureInfo.InvariantCulture) * Environment.SystemPageSize;
        }

        process.Refresh();
        return process.WorkingSet64;
    }

    /// <summary>Returns the size of the process's private resident memory in bytes, or 0 if the process has ended.</summary>
    public long MemoryOwned()
    {
        try
        {
            return !OperatingSystem.IsLinux() ? MemoryHeld() : File.ReadLines($"/proc/{Id}/smaps_rollup")
                .Where(line => line.StartsWith("Private_Dirty:", StringComparison.Ordinal))
                .Sum(line =>
                    long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) << 10);
        }
        catch (Exception error) when (error is IOException or InvalidOperationException)
        {
            return 0;
        }
    }

    public virtual void Dispose() => process.Dispose();
}

/// <summary>
/// A trainer process forked by another trainer, on Linux. The parent does not reap the process until FedActors no longer needs
/// its exit code.
/// </summary>
internal sealed class ForkedProcess(Process process, Stream input, Stream output, StreamReader errors, Action<int> released)
    : ChildProcess(process, input, output, errors)
{
    // WaitStatus is the index of the exit status in /proc/PID/stat, counting from the field after the process name; see
    // proc(5).
    private const int WaitStatus = 49, Killed = 9;

    public override bool HasExited => Status() is null or ["Z" or "X", ..];

    // If the process no longer exists, report it as killed, because a forked trainer is killed when its parent exits.
    public override int ExitCode => (Status() is { Length: > WaitStatus } fields
        ? int.Parse(fields[WaitStatus], CultureInfo.InvariantCulture) : Killed) is var status
        && (status & 0x7f) != 0 ? 128 + (status & 0x7f) : status >> 8;

    /// <param name="fork">
    /// Asks a trainer to fork, with the given files as the new process's standard input, output and error. Returns the ID of
    /// the new process.
    /// </param>
    /// <param name="released">Called with the process ID once the process's exit code is no longer needed.</param>
    public static ForkedProcess Start(Func<string[], int> fork, Action<int> released)
    {
        AnonymousPipeServerStream[] pipes = [new(PipeDirection.Out), new(PipeDirection.In), new(PipeDirection.In)];
        try
        {
            int id = fork([.. pipes.Select(pipe => $"/proc/{Environment.ProcessId}/fd/{pipe.ClientSafePipeHandle.DangerousGetHandle()}")]);
            return new ForkedProcess(Process.GetProcessById(id), pipes[0], pipes[1], new StreamReader(pipes[2]), released);
        }
        catch
        {
            Array.ForEach(pipes, pipe => pipe.Dispose());
            throw;
        }
        finally
        {
            Array.ForEach(pipes, pipe => pipe.DisposeLocalCopyOfClientHandle());
        }
    }

    public override bool WaitForExit(TimeSpan timeout) => SpinWait.SpinUntil(() => HasExited, timeout);

    public override void Dispose()
    {
        Output.Dispose();
        base.Dispose();
        released(Id);
    }

    private string[]? Status()
    {
        try
        {
            string line = File.ReadAllText($"/proc/{Id}/stat");
            return line[(line.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (Exception error) when (error is IOException or ArgumentOutOfRangeException)
        {
            return null;
        }
    }
}
