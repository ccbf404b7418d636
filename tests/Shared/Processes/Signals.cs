using System.Runtime.InteropServices;

namespace Shared;

/// <summary>The values are those of Linux.</summary>
internal enum ProcessSignal
{
    Interrupt = 2,
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>Sends signals to processes.</summary>
internal static partial class Signals
{
    /// <returns>False if the process has exited.</returns>
    public static bool Send(int process, ProcessSignal signal) => SendNumber(process, FindNumber(signal)) == 0;

    /// <summary>Only for Linux.</summary>
    public static bool IsSuspended(int process) => File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1][0] == 'T';

    private static int FindNumber(ProcessSignal signal) => signal switch
    {
        ProcessSignal.Stop when OperatingSystem.IsMacOS() => 17,
        ProcessSignal.Continue when OperatingSystem.IsMacOS() => 19,
        _ => (int)signal,
    };

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendNumber(int process, int signal);
}
