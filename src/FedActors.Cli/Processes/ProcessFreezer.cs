using System.ComponentModel;
using System.Diagnostics;

namespace FedActors.Cli.Processes;

/// <summary>Suspends and resumes a child process. Its connections stay open, as those of a machine that hangs.</summary>
internal static partial class ProcessFreezer
{
    private const int LinuxStop = 19, LinuxContinue = 18, BsdStop = 17, BsdContinue = 19;

    /// <summary>Whether a process that was suspended twice must be resumed twice.</summary>
    public static bool CountsSuspensions => OperatingSystem.IsWindows();

    public static void Freeze(Process child) => Send(child, OperatingSystem.IsLinux() ? LinuxStop : BsdStop, Suspend);

    public static void Thaw(Process child) => Send(child, OperatingSystem.IsLinux() ? LinuxContinue : BsdContinue, Resume);

    private static void Send(Process child, int signal, Func<nint, int> onWindows)
    {
        // The id of a process that has exited can belong to another one.
        if (child.HasExited)
        {
            return;
        }

        int status = OperatingSystem.IsWindows() ? onWindows(child.Handle) : Signal(child.Id, signal);
        if (status != 0 && !child.HasExited)
        {
            throw new Win32Exception($"the system has refused to suspend or resume process {child.Id}");
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Signal(int process, int signal);

    [LibraryImport("ntdll", EntryPoint = "NtSuspendProcess")]
    private static partial int Suspend(nint process);

    [LibraryImport("ntdll", EntryPoint = "NtResumeProcess")]
    private static partial int Resume(nint process);
}
